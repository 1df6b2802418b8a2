# SPDX-License-Identifier: GPL-3.0-or-later
"""The boot service: gives machines their installers, once, and hears how far they are.

Standard library only. Its state is the folder of entries, so it may be killed and started again at any time.
"""

from __future__ import annotations

import http.server
import json
import re
import ssl
import sys
import threading
import time
import urllib.parse
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent))

from _netboot import boot, entry, fat, network, ticket  # noqa: E402
from _netboot.baked import Baked  # noqa: E402
from _netboot.store import NAME, Store  # noqa: E402

SEED = ("meta-data", "network-config", "user-data", "vendor-data")
LARGEST_BODY = 64 * 1024
# Of a disk that is sent: 64 MiB, which may grow a little when it is packed.
LARGEST_PART = 65 << 20
LENGTH = re.compile(r"[0-9]{1,15}")
NONCE = re.compile(r"[0-9a-f]{44}")
KEY = re.compile(r"(?:ssh-|ecdsa-|sk-)[a-z0-9@.-]+ [A-Za-z0-9+/=]+")
UNKNOWN = "there is no such installation (any more)"


class Gone(Exception):
    """Nothing lies there."""


class TooMuch(Exception):
    """The body of a request is too large."""


def host_keys(form: dict[str, str]) -> dict[str, str]:
    """cloud-init's phone_home and Combustion's script send pub_key_ed25519 and so on."""
    found = {}
    for name, value in form.items():
        match = KEY.match(value.strip())
        if name.startswith("pub_key_") and match:
            found[name[len("pub_key_") :]] = match.group()
    return found


def number(text: str) -> int:
    if not LENGTH.fullmatch(text):
        raise Gone
    return int(text)


class Service:
    """What each request means; knows nothing of HTTP."""

    def __init__(self, config: dict) -> None:
        self.urls = {"boot": config["boot_url"], "files": config["files_url"]}
        self.lease_file = config.get("lease_file")
        self.entries = Store(config["entries"], config.get("grub"))
        self.tickets = Store(self.entries.folder / ticket.FOLDER)
        self.ports = [each["listen"] for each in (config, config.get("join")) if each]
        self.baked = Baked(config.get("baked"))

    def script(self, name: str, address: str) -> str:
        """The installer's script, while it is due and for the machine's own address only; else that of the disk."""

        def offered(old: dict | None) -> dict | None:
            if old is None:
                raise entry.No("nobody has armed it")
            seen = network.owner(address, self.lease_file)
            if seen != old["mac"].lower():
                raise entry.No(f"{address} belongs to {seen or 'nobody known'}")
            if entry.repeats(old, time.time()):
                old = entry.rearm(old, self.baked.profiles().get(old["profile"], {}), self.urls["files"], time.time())
            return entry.offer(old, address, time.time())

        try:
            machine = self.entries.change(name, offered)
        except entry.No as why:
            say(f"{name} at {address} starts from its disk: {why}")
            return boot.local(self.urls)
        say(f"{name} at {address} gets the installer of {machine['name']}")
        return boot.install(machine, self.urls)

    def file(self, nonce: str, kind: str) -> str:
        """Where the kernel or the initrd lies; that it is fetched says how far the machine is."""
        self._with(nonce, lambda old: entry.progress(old, kind, time.time()))
        return f"{self.urls['files']}/{entry.ENVIRONMENT[kind]}"

    def answers(self, nonce: str) -> dict[str, str]:
        machine = entry.current(self._entry(nonce), time.time())
        return machine["answers"] if machine["state"] in entry.OPEN else {}

    def answer(self, nonce: str, name: str) -> str:
        found = self.answers(nonce)
        if name not in found:
            raise Gone
        return found[name]

    def seed(self, nonce: str) -> bytes:
        """What the first boot reads, as the content of a partition: Combustion's script, or cloud-init's files."""
        found = self.answers(nonce)
        if "script" in found:
            return fat.image({"script": found["script"]}, "COMBUSTION", "combustion")
        return fat.image({name: self.answer(nonce, name) for name in SEED})

    def go(self, nonce: str, form: dict[str, str]) -> str:
        machine = self._with(nonce, lambda old: entry.go(old, form.get("boot", "")[:80], time.time()))
        say(f"{machine['name']} may write to its disk")
        return "yes\n"

    def progress(self, nonce: str, form: dict[str, str]) -> str:
        stage, text = form.get("stage", "")[:40], form.get("text", "")[:500]
        percent = int(form["percent"]) if LENGTH.fullmatch(form.get("percent", "")) else None
        self._with(nonce, lambda old: entry.progress(old, stage, time.time(), percent, text))
        return "ok\n"

    def failed(self, nonce: str, form: dict[str, str]) -> str:
        machine = self._with(nonce, lambda old: entry.fail(old, form.get("text", "")[:500], time.time()))
        say(f"{machine['name']} failed: {machine['why']}")
        return "ok\n"

    def home(self, nonce: str, form: dict[str, str]) -> str:
        name = form.get("hostname", "")[:253]
        machine = self._with(nonce, lambda old: entry.home(old, host_keys(form), name, time.time()))
        say(f"{machine['name']} is installed")
        return "ok\n"

    def wiped(self, nonce: str, form: dict[str, str]) -> str:
        say(f"{self._with(nonce, lambda old: entry.wiped(old, time.time()))['name']} is wiped")
        return "ok\n"

    def captures(self, nonce: str) -> str:
        return entry.captured_name(self._entry(nonce))

    def captured(self, nonce: str, form: dict[str, str]) -> str:
        def finish(old: dict) -> dict:
            if old["state"] == "done" and old.get("captures"):  # its answer was lost
                return old
            others = filter(None, map(self.entries.read, self.entries.names()))
            needed = [each.get("image") for each in others if each["state"] in entry.OPEN]
            sizes = (number(form.get(key, "")) for key in ("size", "raw_size"))
            self.baked.finish(entry.captured_name(old), *sizes, needed)
            return entry.close(old, "done", time.time())

        say(f"the disk of {self._with(nonce, finish)['name']} is kept as an image")
        return "ok\n"

    def join(self, nonce: str, address: str) -> str:
        """The ticket that a nonce opens, once."""
        name, answers = self._ticket_name(nonce), []

        def redeem(old: dict | None) -> dict:
            if old is None:
                raise Gone
            if ticket.is_spent(old, nonce):
                return ticket.refuse(old, address)
            after, answer = ticket.redeem(old, nonce, address, time.time(), self.ports)
            answers.append(answer)
            return after

        found = self.tickets.change(name, redeem)
        if not answers:
            say(f"refused: {address} asks for the token of {found['name']}, which {found['used_by']} has fetched")
            raise entry.No(f"{found['used_by']} has fetched this token already")
        say(f"{found['name']} at {address} has fetched its token")
        return json.dumps(answers[0])

    def _ticket_name(self, nonce: str) -> str:
        if NONCE.fullmatch(nonce) and entry.fits(self.tickets.read(entry.owner(nonce)) or {}, nonce):
            return entry.owner(nonce)
        machine = self._entry(nonce)
        if machine["state"] not in ("installing", "done"):
            raise Gone
        return ticket.file_name(machine["tags"].get("cluster", ""), machine["name"])

    def _entry(self, nonce: str) -> dict:
        machine = self.entries.read(entry.owner(nonce)) if NONCE.fullmatch(nonce) else None
        if machine is None or not entry.fits(machine, nonce):
            raise Gone
        return machine

    def _with(self, nonce: str, function) -> dict:
        self._entry(nonce)

        def checked(old: dict | None) -> dict:
            if old is None or not entry.fits(old, nonce):
                raise Gone
            return function(old)

        return self.entries.change(entry.owner(nonce), checked)


class Handler(http.server.BaseHTTPRequestHandler):
    service: Service
    protocol_version = "HTTP/1.1"
    timeout = 30

    def do_GET(self) -> None:
        self.answer(self.read)

    def do_POST(self) -> None:
        self.answer(self.write)

    def read(self, parts: list[str]) -> None:
        if parts == ["healthy"]:
            self.send("ok\n")
        elif parts == ["boot.ipxe"]:
            self.send(boot.start(self.service.urls))
        elif len(parts) == 2 and parts[0] == "boot" and NAME.fullmatch(parts[1]):
            self.send(self.service.script(parts[1], self.client_address[0]))
        elif len(parts) == 3 and parts[0] == "n" and parts[2] in entry.ENVIRONMENT:
            self.send("", 302, Location=self.service.file(parts[1], parts[2]))
        elif len(parts) == 3 and parts[0] == "n" and parts[2] == "seed":
            self.send(self.service.seed(parts[1]))
        elif len(parts) == 4 and parts[0] == "n" and parts[2] == "answer":
            self.send(self.service.answer(parts[1], parts[3]))
        else:
            raise Gone

    def body(self, largest: int) -> bytes:
        said = self.headers.get("Content-Length") or "0"
        if not LENGTH.fullmatch(said) or int(said) > largest:
            raise TooMuch
        return self.rfile.read(int(said))

    def form(self) -> dict[str, str]:
        return dict(urllib.parse.parse_qsl(self.body(LARGEST_BODY).decode(errors="replace"), keep_blank_values=True))

    def write(self, parts: list[str]) -> None:
        if len(parts) == 5 and parts[0] == "n" and parts[2] == "part":
            self.close_connection = True  # a stranger's part is not read
            name = self.service.captures(parts[1])
            self.service.baked.add_part(name, number(parts[3]), self.body(LARGEST_PART), parts[4])
            self.send("ok\n")
            return
        form = self.form()
        if len(parts) == 2 and parts[0] == "go":
            self.send(self.service.go(parts[1], form))
        elif len(parts) == 3 and parts[0] == "n" and parts[2] in ("progress", "failed", "home", "wiped", "captured"):
            self.send(getattr(self.service, parts[2])(parts[1], form))
        else:
            raise Gone

    def answer(self, work) -> None:
        try:
            work([part for part in urllib.parse.urlsplit(self.path).path.split("/") if part])
        except Gone:
            self.send(UNKNOWN + "\n", 404)
        except entry.No as why:
            self.send(f"no: {why}\n", 409)
        except TooMuch:
            self.close_connection = True
            self.send("too much\n", 413)
        except ticket.NotYet:
            self.send("there is no token yet: site or join_host leaves one\n", 503)

    def send(self, text: str | bytes, code: int = 200, **headers: str) -> None:
        body = text if isinstance(text, bytes) else text.encode()
        self.send_response(code)
        for name, value in {"Content-Type": "text/plain; charset=utf-8", **headers}.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        """Requests carry nonces, which have no place in a log; what matters is said by the service."""


class JoinHandler(Handler):
    """Tokens are handed out here alone, where there is TLS."""

    def read(self, parts: list[str]) -> None:
        raise Gone

    def write(self, parts: list[str]) -> None:
        form = self.form()
        if parts != ["join"]:
            raise Gone
        self.send(self.service.join(form.get("nonce", ""), self.client_address[0]))


class Server(http.server.ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 128

    def __init__(self, listen: str, handler: type[Handler]) -> None:
        address, _colon, port = listen.rpartition(":")
        super().__init__((address, int(port)), handler)

    def handle_error(self, request, client_address) -> None:
        error = sys.exc_info()[1]
        if isinstance(error, OSError):  # such as a full disk, or a machine that was given another certificate
            say(f"a request of {client_address[0]} has failed: {error}")
        else:
            super().handle_error(request, client_address)


def serve_tickets(settings: dict) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(settings["certificate"], settings["key"])
    server = Server(settings["listen"], JoinHandler)
    # The handshake is left to each request's own thread, or a silent client would hold all others up.
    server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever, daemon=True).start()


def say(text: str) -> None:
    print(text, flush=True)


def keep_grub_told(entries: Store) -> None:
    """Whether a machine is due changes with time, too."""
    while True:
        time.sleep(60)
        entries.tell_grub()


def main(arguments: list[str]) -> None:
    config = json.loads(Path(arguments[0]).read_text())
    Handler.service = Service(config)
    Handler.service.entries.tell_grub()
    server = Server(config["listen"], Handler)
    if "join" in config:
        serve_tickets(config["join"])
    threading.Thread(target=keep_grub_told, args=[Handler.service.entries], daemon=True).start()
    say(f"listening on {config['listen']}")
    server.serve_forever()


if __name__ == "__main__":
    main(sys.argv[1:])
