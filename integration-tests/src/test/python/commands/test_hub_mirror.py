"""Downloads a model with the real client from a mirror that serves files and model information, but no tree listing."""

import json
import os
import subprocess
import sys
import threading
from http.server import ThreadingHTTPServer

import pytest

from support.cli import LAUNCHER, ROOT, run
from support.hub import HubHandler

COMMIT = "a" * 40
FILES = {file.name: file.read_bytes() for file in (ROOT / "driver/src/test/resources/reward-models/base").iterdir()}
INFO = {"id": "acme/tiny", "sha": "b" * 40, "siblings": [{"rfilename": name} for name in [*FILES, "unneeded.onnx"]]}


class Mirror(HubHandler):
    commit = COMMIT

    def respond(self):
        is_info = self.path.startswith("/api/models/acme/tiny/revision/")
        body = json.dumps(INFO).encode() if is_info else FILES.get(self.path.rpartition("/")[2], b"")
        self.send_response(200 if body else 404)
        return body


@pytest.fixture
def hub(tmp_path):
    with ThreadingHTTPServer(("127.0.0.1", 0), Mirror) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield {"HF_ENDPOINT": f"http://127.0.0.1:{server.server_port}", "HF_HUB_CACHE": str(tmp_path), "HF_HUB_OFFLINE": "0"}
        server.shutdown()


def test_a_mirror_needs_no_tree_listing(hub, tmp_path):
    run(LAUNCHER, "tokenize", "--model", "acme/tiny", cwd=tmp_path, WAGGLE_PYTHON=sys.executable, **hub)

    snapshot = tmp_path / "models--acme--tiny/snapshots" / COMMIT
    assert (snapshot / "model.safetensors").read_bytes() == FILES["model.safetensors"]


def test_trainers_download_from_it_and_then_work_offline(hub, tmp_path):
    script = "from waggle.trl import _models, _templates; print(_templates._folder('acme/tiny'), _models._download('acme/tiny'))"
    snapshot = tmp_path / "models--acme--tiny/snapshots" / COMMIT

    for offline in "01":
        variables = os.environ | hub | {"HF_HUB_OFFLINE": offline}
        printed = subprocess.check_output([sys.executable, "-c", script], env=variables, text=True)

        assert printed == f"{snapshot} {snapshot}\n"
        assert all((snapshot / name).read_bytes() == FILES[name] for name in ("model.safetensors", "tokenizer.json"))
