# SPDX-License-Identifier: GPL-3.0-or-later
"""AWX's REST API: log in, page through lists, and say errors in AWX's own words."""

from __future__ import annotations

import time
import traceback
import typing as t
from dataclasses import dataclass

from .._common.errors import SlipwayError
from .._common.tls import accept_private_ca

try:
    import requests

    IMPORT_ERROR = None
except ImportError:
    IMPORT_ERROR = traceback.format_exc()

PAGE = 200  # the most that AWX gives at once
READS = 4  # how often a question is asked when nobody answers, or only a proxy does
NOT_AWX = "check that controller_host names an AWX, with /api/controller/v2 behind a platform gateway"
AGAIN = "run this again: it goes on from what is there by then"
# Only a system administrator makes these.
GLOBAL = {"organizations": "an organization", "credential_types": "a credential type"}


class AwxError(SlipwayError):
    """Something that AWX refused, or that can't be asked of it."""

    def __init__(self, text: str, status: int = 0, hint: str = "") -> None:
        super().__init__(text, way_out=f"{hint[:1].upper()}{hint[1:]}." if hint else "")
        self.status = status


@dataclass(frozen=True)
class User:
    """Whose eyes these are: AWX leaves out of its lists what a user may not see, and doesn't say so."""

    name: str
    administers_all: bool = False
    sees_all: bool = False
    organizations: tuple[str, ...] = ()  # those that this user administers

    def __str__(self) -> str:
        if self.administers_all:
            return f"{self.name}, administrator of AWX"
        if self.sees_all:
            return f"{self.name}, auditor of AWX"
        if self.organizations:
            return f"{self.name}, admin of {' and '.join(self.organizations)}"
        return f"{self.name}, who administers no organization"


class Client:
    """`options` are those of the module."""

    def __init__(self, options: t.Mapping[str, t.Any]) -> None:
        host = options["controller_host"]
        url = (host if "://" in host else f"https://{host}").rstrip("/")
        # A path of its own is kept, since platforms with a gateway have another one.
        self.base = url if "/api/" in url else f"{url}/api/v2"
        self.verify = (options["ca_path"] or True) if options["validate_certs"] else False
        self.timeout = options["request_timeout"]
        self.token = options["controller_oauthtoken"]
        self.calls = {"reads": 0, "writes": 0}
        self.user = User("")
        self.session = requests.Session()
        if options["validate_certs"] and options["ca_path"]:
            accept_private_ca(self.session)
        login = requests.auth.HTTPBasicAuth(options["controller_username"] or "", options["controller_password"] or "")
        # As a function, so that a ~/.netrc doesn't replace it.
        self.session.auth = self._send_token if self.token else login

    def _send_token(self, request: t.Any) -> t.Any:
        request.headers["Authorization"] = f"Bearer {self.token}"
        return request

    def learn_user(self) -> None:
        """Ask who this is, before anything else is asked."""
        try:
            found = self.get("me")["results"][0]
            administers, audits = found["is_superuser"], found["is_system_auditor"]
        except (KeyError, IndexError, TypeError) as error:
            raise AwxError(f"{self.base} answers, but not as AWX does", hint=NOT_AWX) from error
        sees = administers or audits
        places = [] if sees else self.pages(f"users/{found['id']}/admin_of_organizations")
        self.user = User(found["username"], administers, sees, tuple(each["name"] for each in places))

    def get(self, path: str, /, **query: t.Any) -> t.Any:
        for attempt in range(READS):
            try:
                return self._ask("GET", path, params=query)
            except AwxError as error:
                if attempt == READS - 1 or (error.status and error.status < 500):
                    raise
                time.sleep(0.5 * 2**attempt)
        raise AssertionError("not reached")

    def pages(self, path: str, /, **query: t.Any) -> list[dict[str, t.Any]]:
        """All entries of a list. Sorted, since pages of an unsorted list may overlap."""
        found: list[dict[str, t.Any]] = []
        page = 1
        while True:
            answer = self.get(path, order_by="id", page_size=PAGE, page=page, **query)
            found += answer["results"]
            if not answer["next"]:
                return found
            page += 1

    def post(self, path: str, body: t.Any) -> t.Any:
        return self._ask("POST", path, json=body)

    def patch(self, path: str, body: t.Any) -> t.Any:
        return self._ask("PATCH", path, json=body)

    def delete(self, path: str) -> None:
        self._ask("DELETE", path)

    def _ask(self, method: str, path: str, /, **options: t.Any) -> t.Any:
        self.calls["reads" if method == "GET" else "writes"] += 1
        url = f"{self.base}/{path.strip('/')}/"
        # Given with each request, since REQUESTS_CA_BUNDLE replaces what the session says.
        options.update(timeout=self.timeout, verify=self.verify, allow_redirects=False)
        try:
            answer = self.session.request(method, url, **options)
        # A CA file that isn't there is an OSError, and so are all errors of requests.
        except OSError as error:
            raise self._silence(method, error) from error
        if answer.is_redirect:
            place = answer.headers["Location"]
            if "/api/" in place:
                raise AwxError(f"{url} has moved to {place}", hint="set controller_host to match")
            hint = "set controller_host to an address without a login page"
            raise AwxError(f"{url} wants a login at {place}", hint=hint)
        if not answer.ok:
            said = _words(answer)
            hint = self._hint(method, path, answer.status_code, said)
            raise AwxError(f"{method} {path}: {answer.status_code} {said}".rstrip(" ."), answer.status_code, hint)
        try:
            return answer.json() if answer.content else None
        except ValueError as error:
            raise AwxError(f"{url} answers, but not as AWX does", hint=NOT_AWX) from error

    def _hint(self, method: str, path: str, status: int, said: str) -> str:
        """The way out of a refusal, where its words and who asks leave only one."""
        token, user = self.token, self.user
        if status == 401:
            if token:
                return "check controller_oauthtoken; it may have expired or been deleted"
            return "check controller_username and controller_password; where AWX takes none, set controller_oauthtoken"
        if status == 404:
            return AGAIN if user.name else NOT_AWX
        if status == 409 and "job" in said:
            return "wait for its jobs, or cancel them, and run this again"
        if status >= 500:
            look = "look into the log of AWX, or of the proxy before it"
            return look if method == "GET" else f"{look}, and {AGAIN}"
        if status == 400 and "already exists" in said and not user.sees_all:
            return f"rename yours, or ask an administrator of AWX: {user.name} may not see the other one"
        # It also says 403 when the thing itself is in the way, and then says so.
        if status != 403 or "permission" not in said:
            return ""
        if user.sees_all and not user.administers_all:
            return f"log in as an administrator: {user.name} is an auditor, who changes nothing"
        made = GLOBAL.get(path.partition("/")[0])
        if made and not user.administers_all:
            return f"{made} is made by an administrator of AWX, once; afterwards an admin of the organization is enough"
        if user.administers_all:
            return "take a token with the scope Write" if token else ""
        # An admin of an organization may be kept from making teams, too.
        scope = "take a token with the scope Write; if this is one, " if token else ""
        return f"{scope}have an administrator of AWX make this, or let {user.name} do so"

    def _silence(self, method: str, error: OSError) -> AwxError:
        """Why there was no answer, as far as the words of the libraries tell."""
        said, base = str(error), self.base
        if isinstance(error, requests.exceptions.SSLError):
            ways = {
                "WRONG_VERSION_NUMBER": "write http:// before controller_host, or its right port: nothing there speaks "
                "TLS",
                "expired": "renew it",
                "not valid for": "name it in controller_host as the certificate does",
            }
            hint = next((way for sign, way in ways.items() if sign in said), "set ca_path to the CA that signed it")
            return AwxError(f"the certificate of {base} can't be verified: {said}", hint=hint)
        if not isinstance(error, requests.exceptions.RequestException):
            return AwxError(f"{self.verify} can't be read: {said}", hint="set ca_path to a file with the CA")
        if isinstance(error, requests.exceptions.ReadTimeout):
            late = "" if method == "GET" else f". Whether it was done is not known; {AGAIN}"
            return AwxError(f"{base} took more than {self.timeout:g} s to answer{late}", hint="raise request_timeout")
        return AwxError(f"{base} doesn't answer: {said}", hint="check controller_host" if method == "GET" else AGAIN)


def _words(answer: t.Any) -> str:
    """{"name": ["This field is required."]} as a sentence."""
    try:
        body = answer.json()
    except ValueError:
        return answer.reason or ""
    if not isinstance(body, dict):
        return str(body)
    body.pop("active_jobs", None)
    plain = ("detail", "error", "conflict", "msg", "__all__", "non_field_errors")
    return " ".join(_flat(value) if key in plain else f"{key}: {_flat(value)}" for key, value in body.items())


def _flat(value: t.Any) -> str:
    if isinstance(value, dict):
        return " ".join(f"{key}: {_flat(each)}" for key, each in value.items())
    return " ".join(map(_flat, value)) if isinstance(value, list) else str(value)
