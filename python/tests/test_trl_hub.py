"""push_to_hub, with huggingface_hub's own client and a Hub on loopback."""

import base64
import json
import subprocess
import threading
from fnmatch import fnmatch
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
import waggle
from huggingface_hub import HfApi, ModelCard, constants
from transformers import AutoModelForCausalLM
from waggle.trl import SFTConfig, SFTTrainer, _hub

TINY = Path(__file__).parents[2] / "executor/src/test/resources/golden/models/llama-tied"
TOKEN = "hf_of_the_test"


class Hub(BaseHTTPRequestHandler):
    """Serves the repository me/tuned. Weights are uploaded by Git LFS."""

    def answer(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        is_allowed = self.command == "PUT" or self.headers.get("Authorization") == f"Bearer {TOKEN}"
        reply = json.dumps(self.reply(body) if is_allowed else {"error": "Invalid credentials"}).encode()
        self.send_response(200 if is_allowed else 401)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(reply)))
        self.end_headers()
        self.wfile.write(reply)

    do_GET = do_POST = do_PUT = answer  # noqa: N815 (the base class's names)

    def reply(self, body):
        hub, route = self.server, self.path.partition("?")[0].removeprefix("/api/models/me/tuned").split("/")[1:]
        match route:
            case ["api", "repos", "create"]:
                asked = json.loads(body)
                if hub.private is None:
                    hub.private = bool(asked.get("private")) or asked.get("visibility") == "private"
                return {"url": f"{hub.url}/me/{asked['name']}"}
            case ["tree", _]:
                return [{"type": "file", "path": name, "size": len(data), "oid": "0"} for name, data in hub.files.items()]
            case ["preupload", _]:
                modes = {True: "lfs", False: "regular"}
                asked = json.loads(body)
                ignored = [line.replace("**/", "*") + "*" for line in asked.get("gitIgnore", "").splitlines()]
                paths = [file["path"] for file in asked["files"]]
                files = [{"path": path, "shouldIgnore": any(fnmatch(f"/{path}", one) for one in ignored)} for path in paths]
                return {"files": [file | {"uploadMode": modes[file["path"].endswith("tensors")]} for file in files]}
            case [*_, "objects", "batch"]:
                objects = json.loads(body)["objects"]
                return {"objects": [one | {"actions": {"upload": {"href": f"{hub.url}/lfs/{one['oid']}"}}} for one in objects]}
            case ["lfs", oid]:
                hub.blobs[oid] = body
            case ["branch", branch]:
                hub.branches.add(branch)
            case ["commit", branch]:
                assert branch in hub.branches
                for line in map(json.loads, body.splitlines()):
                    self.commit(branch, line["key"], line["value"])
                return {"commitOid": "1" * 40, "commitUrl": f"{hub.url}/me/tuned/commit/{'1' * 40}"}
        return {"id": "me/tuned", "private": hub.private}

    def commit(self, branch, kind, value):
        hub = self.server
        if kind == "header":
            hub.commits.append((branch, value["summary"]))
        elif kind == "deletedFile":
            del hub.files[value["path"]]
        else:
            hub.files[value["path"]] = hub.blobs[value["oid"]] if kind == "lfsFile" else base64.b64decode(value["content"])


@pytest.fixture
def hub(monkeypatch):
    with ThreadingHTTPServer(("127.0.0.1", 0), Hub) as server:
        url = f"http://127.0.0.1:{server.server_port}"
        vars(server).update(url=url, private=None, files={}, blobs={}, branches={"main"}, commits=[])
        for name, value in {"ENDPOINT": url, "HF_HUB_OFFLINE": False, "HF_HUB_DISABLE_XET": True}.items():
            monkeypatch.setattr(constants, name, value)
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield server
        server.shutdown()


def trainer(folder, **fields):
    args = SFTConfig(str(folder / "tuned"), max_steps=1, bf16=False, push_to_hub=True, **{"hub_token": TOKEN} | fields)
    return SFTTrainer(str(TINY), args, train_dataset=[{"text": "a confidential row"}], peft_config={"r": 2})


@pytest.mark.usefixtures("spark")
def test_the_model_and_its_card_replace_an_earlier_upload(hub, tmp_path):
    hub.files |= {"model.safetensors": b"its base", "adapter_model.safetensors": b"earlier weights", "LICENSE": b"kept"}
    tuning = trainer(tmp_path, hub_private_repo=True)
    tuning.train()

    commit = tuning.push_to_hub(revision="v2", dataset_name="me/rows", tags="mine")

    assert commit.oid == "1" * 40 and hub.private
    assert hub.commits == [("main", "Training in progress, step 1"), ("v2", "End of training")]
    assert (hub.files.pop("LICENSE"), hub.files.pop("model.safetensors")) == (b"kept", b"its base")
    assert {"adapter_config.json", "adapter_model.safetensors", "tokenizer.json", "README.md"} <= set(hub.files)
    assert hub.files == {name: (tmp_path / "tuned" / name).read_bytes() for name in hub.files if "/" not in name}
    card = ModelCard(hub.files["README.md"].decode()).data
    assert (card.library_name, card.base_model, card.datasets) == ("peft", None, ["me/rows"])
    assert card.tags == ["waggle", "sft", "mine"]
    assert not [file for file in tmp_path.rglob("*") if file.is_file() and TOKEN.encode() in file.read_bytes()]


def test_full_weights_replace_earlier_shards_and_adapters_but_no_subfolder(hub, tmp_path):
    earlier = ["model-00001-of-00002.safetensors", "model.safetensors.index.json", "adapter_config.json"]
    hub.files |= dict.fromkeys([*earlier, "model-v1/model.safetensors"], b"earlier")
    (tmp_path / "model.safetensors").write_bytes(b"new")

    _hub.push(str(tmp_path), "me/tuned", token=TOKEN, private=None, revision=None, commit_message=None)

    assert hub.files == {"model.safetensors": b"new", "model-v1/model.safetensors": b"earlier"}


@pytest.mark.usefixtures("spark")
def test_an_upload_or_a_commit_of_output_dir_leaves_out_the_runs(hub, tmp_path):
    (output := tmp_path / "tuned").mkdir()
    (output / ".gitignore").write_text("*.log")
    trainer(tmp_path, hub_strategy="end").train()
    # As if an earlier release had left it.
    (output / "run").rename(output / "run-2")
    trainer(tmp_path, hub_strategy="end").train()

    HfApi(token=TOKEN).upload_folder(repo_id="me/tuned", folder_path=output)
    subprocess.run(["git", "init", "-q"], cwd=output, check=True)
    added = subprocess.check_output(["git", "ls-files", "--others", "--exclude-standard"], cwd=output, text=True).split()

    assert (
        output / ".gitignore"
    ).read_text() == "*.log\n/inputs/from-memory-*/\n/**/replaced-????????/\n/run/\n/run-2/\n/run-3/\n"
    assert {path.partition("/")[0] for path in [*hub.files, *added]} == {".gitignore", "checkpoint-1"}
    assert "checkpoint-1/adapter_model.safetensors" in hub.files
    assert (output / "checkpoint-1/.cache/huggingface/waggle_origin.txt").read_text() == f"file:{output}/run-3"
    assert not [path for path in [*hub.files, *added] if ".cache" in path]


@pytest.mark.usefixtures("spark")
def test_an_upload_or_a_commit_leaves_out_changed_and_replaced_models(hub, tmp_path):
    base, rows = AutoModelForCausalLM.from_pretrained(TINY), [{"text": "a confidential row"}]
    base.model.norm.weight.data += 0.01
    tuning = SFTTrainer(base, SFTConfig(str(tmp_path), bf16=False), train_dataset=rows, peft_config={"r": 2})
    (tmp_path / "final").mkdir()
    (tmp_path / "final/model.safetensors").write_bytes(b"earlier weights")
    tuning.evaluate(rows)
    tuning.save_model(tmp_path / "final")

    HfApi(token=TOKEN).upload_folder(repo_id="me/tuned", folder_path=tmp_path)
    subprocess.run(["git", "init", "-q"], cwd=tmp_path, check=True)
    added = subprocess.check_output(["git", "ls-files", "--others", "--exclude-standard"], cwd=tmp_path, text=True).split()

    assert len([*tmp_path.glob("inputs/*/model.safetensors"), *tmp_path.glob("final/replaced-*/model.safetensors")]) == 2
    assert {path for path in [*hub.files, *added] if path.endswith("tensors")} == {"final/adapter_model.safetensors"}


@pytest.mark.usefixtures("spark")
@pytest.mark.parametrize(
    ("fields", "message"),
    [({"hub_token": "hf_wrong"}, "Invalid credentials .*hf auth login"), ({"hub_private_repo": True}, "exists and is public")],
)
def test_a_push_that_cannot_work_is_refused_before_training(hub, fields, message, tmp_path):
    hub.private = False

    with pytest.raises(waggle.Error, match=message):
        trainer(tmp_path, **fields).train()

    assert not (tmp_path / "tuned/run").exists()
