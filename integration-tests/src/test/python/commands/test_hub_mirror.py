"""Downloads a model with the real client from a mirror that serves files and model information, but no tree listing."""

import hashlib
import json
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from support.cli import LAUNCHER, ROOT, run

COMMIT = "a" * 40
FILES = {file.name: file.read_bytes() for file in (ROOT / "driver/src/test/resources/reward-models/base").iterdir()}
INFO = {"id": "acme/tiny", "sha": COMMIT, "siblings": [{"rfilename": name} for name in [*FILES, "unneeded.onnx"]]}


class Mirror(BaseHTTPRequestHandler):
    def do_HEAD(self):
        is_info = self.path.startswith("/api/models/acme/tiny/revision/")
        self.body = json.dumps(INFO).encode() if is_info else FILES.get(self.path.rpartition("/")[2], b"")
        self.send_response(200 if self.body else 404)
        self.send_header("X-Repo-Commit", COMMIT)
        self.send_header("ETag", hashlib.sha1(self.body).hexdigest())
        self.send_header("Content-Length", str(len(self.body)))
        self.end_headers()

    def do_GET(self):
        self.do_HEAD()
        self.wfile.write(self.body)


def test_a_mirror_needs_no_tree_listing(tmp_path):
    with ThreadingHTTPServer(("127.0.0.1", 0), Mirror) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        hub = {"HF_ENDPOINT": f"http://127.0.0.1:{server.server_port}", "HF_HUB_CACHE": str(tmp_path), "HF_HUB_OFFLINE": "0"}
        try:
            run(LAUNCHER, "tokenize", "--model", "acme/tiny", cwd=tmp_path, WAGGLE_PYTHON=sys.executable, **hub)
        finally:
            server.shutdown()

    snapshot = tmp_path / "models--acme--tiny/snapshots" / COMMIT
    assert (snapshot / "model.safetensors").read_bytes() == FILES["model.safetensors"]
