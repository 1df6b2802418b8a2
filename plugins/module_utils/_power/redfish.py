# SPDX-License-Identifier: GPL-3.0-or-later
"""A management controller that speaks Redfish."""

from __future__ import annotations

import contextlib
import time
import traceback
import typing as t
from urllib.parse import urlsplit

from .._common.errors import Refused
from .._common.formats import url_host
from .._common.tls import accept_private_ca
from .engine import LOST_AFTER, CannotAsk, PowerError, Silent, Switch

IMPORT_ERROR: str | None = None
try:
    import requests
except ImportError:
    IMPORT_ERROR = traceback.format_exc()
    requests = None  # type: ignore[assignment]

ROOT = "/redfish/v1/"
TIMEOUT = (5.0, 60.0)
RESET = "#ComputerSystem.Reset"
# What to ask for, the best first; a controller offers some of them.
START = ("On", "ForceOn")
ASK = ("GracefulShutdown", "PushPowerButton")
CUT = ("ForceOff",)
POWER = {"On": "on", "Off": "off", "Paused": "on"}
MODES = {"uefi": "UEFI", "legacy": "Legacy"}
# Controllers take a new boot device over at once, or after a few seconds.
BOOT_SECONDS = 15.0

Json = dict[str, t.Any]


class Denied(PowerError):
    """Not with these credentials, or not without any."""


class Outdated(PowerError):
    """The resource has changed since it was read."""


def words_of(status: int, body: t.Any) -> str:
    """The controller's own words: the extended messages say more than the error around them."""
    error = body.get("error") if isinstance(body, dict) else None
    if not isinstance(error, dict):
        return f"status {status} without a message"
    extended = error.get("@Message.ExtendedInfo") or []
    entries = [extended] if isinstance(extended, dict) else extended
    said = [str(each["Message"]) for each in entries if isinstance(each, dict) and each.get("Message")]
    return " ".join(dict.fromkeys(said)) or str(error.get("message") or f"status {status}")


def link(reference: t.Any) -> str | None:
    return reference.get("@odata.id") if isinstance(reference, dict) else None


def first_offered(wanted: t.Iterable[str], offered: t.Collection[str]) -> str | None:
    """The best of the wanted values that the controller takes; one that doesn't tell is taken to know them all."""
    return next((value for value in wanted if not offered or value in offered), None)


class Redfish(Switch):
    repeat = LOST_AFTER

    def __init__(self, settings: t.Mapping[str, t.Any], warn: t.Callable[[str], None] = lambda text: None) -> None:
        self.warn = warn
        self.url = f"https://{url_host(settings['address'])}:{settings.get('port') or 443}"
        self.user, self.password = settings["user"], settings["password"]
        self.wanted_system = settings.get("system")
        self.mode = MODES.get(settings.get("firmware") or "")
        self.basic = settings.get("auth") == "basic"
        self.web = requests.Session()
        # Neither a proxy nor a .netrc of whoever runs this belongs between us and a management controller.
        self.web.trust_env = False
        check = settings.get("validate_certs") is not False
        self.web.verify = (settings.get("ca_path") or True) if check else False
        if check and settings.get("ca_path"):
            accept_private_ca(self.web)
        self._session = ""
        self._system = ""

    # -- the switch

    def power(self) -> str | None:
        return POWER.get(self._read().get("PowerState", ""))

    def start(self) -> None:
        self._reset(START)

    def ask_to_stop(self) -> None:
        self._reset(ASK, CannotAsk)

    def cut(self) -> None:
        self._reset(CUT)

    def choose_network(self) -> None:
        system = self._read()
        boot = system.get("Boot") or {}
        offered = boot.get("BootSourceOverrideTarget@Redfish.AllowableValues") or []
        if not first_offered(["Pxe"], offered):
            raise Refused(
                f"the controller can't boot it from the network once, only from {', '.join(offered)}",
                way_out="Enable network boot in the machine's firmware.",
            )
        wish = {"BootSourceOverrideTarget": "Pxe", "BootSourceOverrideEnabled": "Once"}
        if self.mode:
            wish["BootSourceOverrideMode"] = self.mode
        path = self._boot_settings(system)
        self._patch(path, {"Boot": wish})
        deadline = time.monotonic() + BOOT_SECONDS
        while not self._is_chosen(boot := self._get(path).get("Boot") or {}):
            if time.monotonic() > deadline:
                raise PowerError(
                    "the controller took the wish to boot from the network, but does not show it",
                    way_out="Update its firmware, or put the network first there and set boot to prefer_network.",
                )
            time.sleep(0.5)
        if boot.get("BootSourceOverrideEnabled") != "Once":
            self.warn(f"{self.url} was asked to boot the machine from the network once, but will do so each time.")

    def _boot_settings(self, system: Json) -> str:
        """Where the wish goes: AMI's controllers take what is meant for the next start in a resource of its own."""
        path = link((system.get("@Redfish.Settings") or {}).get("SettingsObject"))
        boot = (self._get(path).get("Boot") or {}) if path else {}
        return path if path and "BootSourceOverrideTarget" in boot else self._system

    def _is_chosen(self, boot: Json) -> bool:
        return (
            boot.get("BootSourceOverrideTarget") == "Pxe"
            and boot.get("BootSourceOverrideEnabled") != "Disabled"
            and self.mode in (None, boot.get("BootSourceOverrideMode"))
        )

    def close(self) -> None:
        """Controllers have few sessions, and keep forgotten ones for half an hour."""
        if self._session:
            with contextlib.suppress(PowerError):
                self._send("DELETE", self._session)
        self.web.close()

    # -- the system

    def _read(self) -> Json:
        if not self._system:
            self._log_in()
            self._system = self._find_system()
        return self._get(self._system)

    def _find_system(self) -> str:
        systems = link(self._get(ROOT).get("Systems"))
        paths = [link(member) for member in (self._get(systems).get("Members") or [] if systems else [])]
        found = {path.rstrip("/").rsplit("/", 1)[-1]: path for path in paths if path}
        wanted = self.wanted_system or (next(iter(found)) if len(found) == 1 else None)
        if wanted not in found:
            said = f"there is no system {wanted}" if wanted else f"the controller has {len(found)} systems"
            raise Refused(said, way_out=f"Set power.system to one of {', '.join(sorted(found)) or 'none'}.")
        return found[wanted]

    def _reset(self, wanted: t.Sequence[str], error: type[PowerError] = PowerError) -> None:
        action = (self._read().get("Actions") or {}).get(RESET) or {}
        offered = action.get("ResetType@Redfish.AllowableValues") or self._action_info(action)
        kind = first_offered(wanted, offered)
        if not kind or "target" not in action:
            raise error(
                f"the controller does not offer {' or '.join(wanted)}, only {', '.join(offered) or 'nothing'}",
                way_out="Check the rights of power.user.",
            )
        self._send("POST", action["target"], {"ResetType": kind})

    def _action_info(self, action: Json) -> list[str]:
        """Newer controllers describe the values in a resource of its own."""
        path = action.get("@Redfish.ActionInfo")
        parameters = self._get(path).get("Parameters", []) if path else []
        return next((each.get("AllowableValues", []) for each in parameters if each.get("Name") == "ResetType"), [])

    # -- requests

    def _log_in(self) -> None:
        sessions = None if self.basic else self._sessions()
        if not sessions:
            self.web.auth = (self.user, self.password)
            return
        answer = self._send("POST", sessions, {"UserName": self.user, "Password": self.password})
        self.web.headers["X-Auth-Token"] = answer.headers.get("X-Auth-Token", "")
        self._session = answer.headers.get("Location", "")

    def _sessions(self) -> str | None:
        """Where to log in. The root can be read by anybody, unless something before it wants a password each time."""
        try:
            links = self._get(ROOT).get("Links") or {}
        except Denied:
            return None
        return link(links.get("Sessions"))

    def _get(self, path: str) -> Json:
        try:
            found = self._send("GET", path).json()
        except ValueError:
            found = None
        if not isinstance(found, dict):
            raise PowerError(f"{self.url}{path} is no Redfish service", way_out="Check power.address and power.port.")
        return found

    def _patch(self, path: str, body: Json) -> None:
        """Many controllers want to hear which version of it is meant; some don't know their own words again."""
        for attempt in range(3):
            found = self._send("GET", path)
            tag = found.headers.get("ETag") or found.json().get("@odata.etag") or ""
            known = (tag, tag.removeprefix("W/"), "")[attempt]
            try:
                self._send("PATCH", path, body, {"If-Match": known} if known else {})
                return
            except Outdated:
                if attempt == 2:
                    raise

    def _send(
        self, method: str, path: str, body: Json | None = None, headers: t.Mapping[str, str] | None = None
    ) -> t.Any:
        # A link may be a whole address; our credentials stay with the host that was named.
        url = self.url + urlsplit(path).path
        try:
            answer = self.web.request(
                method, url, json=body, headers=headers, timeout=TIMEOUT, verify=self.web.verify, allow_redirects=False
            )
        except requests.exceptions.SSLError as exc:
            raise PowerError(
                f"the certificate of {self.url} is not trusted: {exc}",
                way_out="Set power.ca_path to the CA that signed it, or give the controller a proper certificate.",
            ) from exc
        except requests.exceptions.RequestException as exc:
            raise Silent(f"no answer from {self.url}: {exc}", way_out="Check power.address and power.port.") from exc
        if answer.status_code < 300:
            return answer
        raise self._error(method, url, answer)

    def _error(self, method: str, url: str, answer: t.Any) -> PowerError:
        status = answer.status_code
        try:
            words = words_of(status, answer.json())
        except ValueError:
            words = f"status {status} {answer.reason}"
        if status in (401, 403) or (status == 400 and "Sessions" in url):
            return Denied(words, way_out="Check power.user, power.password and the user's rights.")
        if status == 412:
            return Outdated(words, way_out="Somebody else changed it at the same moment; run again.")
        if status in (429, 502, 503, 504):
            return Silent(words, way_out="The controller is busy; run again.")
        way_out = "The controller's own log may say more."
        return PowerError(f"{words} ({method} {urlsplit(url).path}, status {status})", way_out=way_out)
