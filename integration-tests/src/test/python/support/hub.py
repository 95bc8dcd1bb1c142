"""The part of the Hugging Face Hub's protocol that the tests' mirrors share."""

import hashlib
from abc import ABC, abstractmethod
from http.server import BaseHTTPRequestHandler


class HubHandler(BaseHTTPRequestHandler, ABC):
    """Serves the files of one commit."""

    commit: str

    @abstractmethod
    def respond(self) -> bytes:
        """Sends the status and any headers of the mirror's own, and returns the body."""

    def do_HEAD(self) -> None:
        self.body = self.respond()
        self.send_header("X-Repo-Commit", self.commit)
        self.send_header("ETag", hashlib.sha1(self.body).hexdigest())
        self.send_header("Content-Length", str(len(self.body)))
        self.end_headers()

    def do_GET(self) -> None:
        self.do_HEAD()
        self.wfile.write(self.body)
