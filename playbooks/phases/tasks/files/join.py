# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs at the first boot of an agent with `join: boot`: fetches its ticket from the boot service, and starts it."""

from __future__ import annotations

import http.client
import json
import os
import ssl
import subprocess
import sys
import time
import urllib.parse
from pathlib import Path

SETTINGS = Path("/etc/slipway-join.json")
PAUSE = 1


def ask(settings: dict) -> tuple[int, str]:
    """(status, text); 0 where nobody answers who has the certificate."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False  # this one certificate is trusted, under whatever address
    context.load_verify_locations(cadata=settings["certificate"])
    url = urllib.parse.urlsplit(settings["url"])
    connection = http.client.HTTPSConnection(url.netloc, timeout=60, context=context)
    try:
        connection.request("POST", url.path, urllib.parse.urlencode({"nonce": settings["nonce"]}))
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    except (OSError, http.client.HTTPException) as error:
        return 0, str(error)
    finally:
        connection.close()


def await_ticket(settings: dict) -> dict:
    """A spare waits for as long as nobody lets it join."""
    last = ""
    while True:
        status, text = ask(settings)
        if status == 200:
            return json.loads(text)
        if status == 409:
            sys.exit(f"{settings['url']}: {text.strip()}")
        if text != last:
            print(f"{settings['url']}: {text.strip()}", flush=True)
        last = text
        time.sleep(PAUSE)


def write_private(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    new = path.with_name(f".{path.name}.slipway")
    new.touch(mode=0o600)
    with new.open("w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    new.replace(path)


def main() -> None:
    ticket = json.loads(SETTINGS.read_text(encoding="utf-8"))
    if "files" not in ticket:
        ticket = await_ticket(ticket)
        # It is not handed out again, so a boot that is cut short goes on from this copy.
        write_private(SETTINGS, json.dumps(ticket))
    for path, text in ticket["files"].items():
        write_private(Path(path), text)
    subprocess.run(["systemctl", "enable", "--now", "--no-block", ticket["unit"]], check=True)
    os.sync()
    SETTINGS.unlink()


if __name__ == "__main__":
    main()
