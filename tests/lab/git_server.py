# SPDX-License-Identifier: GPL-3.0-or-later
"""Git's smart HTTP for the bare repositories in a folder; those called private*.git want a token.

python -m tests.lab.git_server FOLDER ADDRESS PORT
"""

from __future__ import annotations

import base64
import os
import subprocess
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

USER, TOKEN = "git", "lab-token-4f1c9a7e"


def make_server(folder: Path, address: str, port: int) -> ThreadingHTTPServer:
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            path, _mark, query = self.path.partition("?")
            given = self.headers.get("Authorization", "").removeprefix("Basic ")
            if path.startswith("/private") and base64.b64decode(given).decode() != f"{USER}:{TOKEN}":
                answer = b'Status: 401\r\nWWW-Authenticate: Basic realm="git"\r\n\r\n'
            else:
                about = {
                    "GIT_PROJECT_ROOT": str(folder), "GIT_HTTP_EXPORT_ALL": "1", "PATH_INFO": path,
                    "QUERY_STRING": query, "REQUEST_METHOD": self.command, "PATH": os.environ["PATH"],
                    "CONTENT_TYPE": self.headers.get("Content-Type", ""),
                    "HTTP_CONTENT_ENCODING": self.headers.get("Content-Encoding", ""),
                }  # fmt: skip
                sent = self.rfile.read(int(self.headers.get("Content-Length") or 0))
                answer = subprocess.run(["git", "http-backend"], input=sent, env=about, capture_output=True).stdout
            head, _blank, body = answer.partition(b"\r\n\r\n")
            headers = dict(line.split(": ", 1) for line in head.decode().splitlines())
            self.send_response(int(headers.pop("Status", "200").split()[0]))
            for name, value in {**headers, "Content-Length": str(len(body))}.items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

        do_POST = do_GET

    return ThreadingHTTPServer((address, port), Handler)


def push(work: Path, *repositories: Path) -> str:
    """Commit all of a folder, push it to bare repositories that are made where they are missing; the commit."""

    def git(*arguments: str) -> str:
        who = ("-c", "user.name=Lab", "-c", "user.email=lab@example.com", "-c", "init.defaultBranch=main")
        return subprocess.run(["git", *who, *arguments], cwd=work, capture_output=True, text=True, check=True).stdout

    git("init", "--quiet")
    git("add", "--all")
    if git("status", "--porcelain"):
        git("commit", "--quiet", "--message=A change")
    for each in repositories:
        git("init", "--quiet", "--bare", str(each))
        git("push", "--quiet", "--force", str(each), "main")
    return git("rev-parse", "HEAD").strip()


if __name__ == "__main__":
    make_server(Path(sys.argv[1]), sys.argv[2], int(sys.argv[3])).serve_forever()
