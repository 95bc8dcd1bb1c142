"""W&B's own client logs offline, and the tests read its files back."""

import json
import os
import socket
import struct
import subprocess
import sys
import venv
from pathlib import Path

import pytest
import waggle
from test_manual import TINY_MODEL, example
from test_trl_callbacks import TINY, trainer_with
from test_waggle import SHORT, SMALL
from waggle.trl import GRPOConfig, GRPOTrainer

SUMS = [{"question": f"{a}+1=", "answer": str(a + 1)} for a in range(8)]
SECRET = "0123456789" * 4
BLOCK_BYTES, HEADER_BYTES = 32768, 7


@pytest.fixture(autouse=True)
def wandb(spark, tmp_path, monkeypatch):
    for name in [name for name in os.environ if name.startswith("WANDB_")]:
        monkeypatch.delenv(name)
    for name in ("WANDB_DIR", "WANDB_CONFIG_DIR", "WANDB_CACHE_DIR", "WANDB_DATA_DIR"):
        monkeypatch.setenv(name, str(tmp_path))
    monkeypatch.setenv("NETRC", str(tmp_path / "netrc"))
    monkeypatch.setenv("WANDB_MODE", "offline")
    monkeypatch.setenv("WANDB_ERROR_REPORTING", "false")
    import wandb

    yield wandb
    wandb.teardown()


def records(folder, kind):
    """Yields the records of all offline runs. Their files are LevelDB logs of protocol buffers."""
    from wandb.proto.wandb_internal_pb2 import Record

    for file in sorted(folder.glob("wandb/offline-run-*/*.wandb")):
        data, at, pending = file.read_bytes(), HEADER_BYTES, b""
        while at < len(data):
            _, length, part = struct.unpack_from("<IHB", data, at)
            at += HEADER_BYTES + length
            pending += data[at - length : at]
            if part in (1, 4):  # A whole record, or its last part.
                record, pending = Record.FromString(pending), b""
                if record.HasField(kind):
                    yield getattr(record, kind)
            if -at % BLOCK_BYTES < HEADER_BYTES:
                at += -at % BLOCK_BYTES


def values(items):
    return {item.key or ".".join(item.nested_key): json.loads(item.value_json) for item in items}


def curve(folder, x, y):
    return [(row[x], row[y]) for record in records(folder, "history") if y in (row := values(record.item))]


def config(folder):
    return values(item for record in records(folder, "config") for item in record.update)


def tables(folder):
    return [json.loads(file.read_bytes()) for file in folder.glob("wandb/offline-run-*/files/media/table/*")]


def models(folder):
    return [artifact for artifact in records(folder, "artifact") if artifact.type == "model"]


def holds_secret(folder):
    return any(SECRET.encode() in file.read_bytes() for file in folder.rglob("*") if file.is_file())


def fit(folder, report_to="wandb"):
    settings = {key: value for key, value in SHORT.items() if "evaluators" not in key} | {"task.held-out": 0}
    trainer = waggle.Grpo(SMALL, "exact-match", settings, steps=2, problems=2, report_to=report_to)
    return trainer.fit(SUMS, folder / "sums")


def test_the_tracker_logs_each_step_once_to_one_run(tmp_path, monkeypatch):
    monkeypatch.setenv("WANDB_API_KEY", SECRET)
    monkeypatch.setenv("WANDB_TAGS", "nightly")
    model = fit(tmp_path, [{"type": "wandb", "project": "hive", "samples": True}])
    waggle.resume(model.path)

    first, resumed = records(tmp_path, "run")
    assert (first.project, first.display_name, list(first.tags)) == ("hive", "sums", ["nightly"])
    assert resumed.run_id == first.run_id
    assert curve(tmp_path, "step", "time/step") == sorted(model.metrics.select("step", "time/step").collect())
    assert config(tmp_path)["phases.grpo.steps"] == 2
    assert sorted(table["data"][0][0] for table in tables(tmp_path)) == [1, 2]
    assert [end.exit_code for end in records(tmp_path, "exit")] == [0, 0]
    assert not holds_secret(tmp_path)


def test_the_tracker_joins_the_run_that_the_script_opened(wandb, tmp_path):
    with wandb.init(name="mine") as run:
        fit(tmp_path)
        run.log({"step": 3, "reward/mean": 1})

    assert [run.display_name for run in records(tmp_path, "run")] == ["mine"]
    assert tables(tmp_path) == []
    assert [step for step, _ in curve(tmp_path, "step", "reward/mean")] == [1, 2, 3]


def test_a_missing_login_or_package_prevents_the_run(tmp_path, monkeypatch):
    with socket.create_server(("127.0.0.1", 0)) as server, monkeypatch.context() as online:
        online.setenv("WANDB_BASE_URL", f"http://127.0.0.1:{server.getsockname()[1]}")
        online.delenv("WANDB_MODE")
        with pytest.raises(waggle.Error, match=r"Cannot report to W&B: not logged in \(run wandb login"):
            fit(tmp_path)
        with pytest.raises(waggle.Error, match=r"Cannot report to W&B: .*\(run wandb login"):
            trainer_with(tmp_path / "out", report_to="wandb").train()
        assert not list(tmp_path.glob("out/run/checkpoints/*"))
    venv.create(tmp_path / "bare", symlinks=True)
    monkeypatch.setattr(sys, "executable", str(tmp_path / "bare/bin/python"))
    monkeypatch.setenv("PATH", str(tmp_path / "bare/bin"))
    monkeypatch.delenv("PYSPARK_PYTHON", raising=False)
    with pytest.raises(waggle.Error, match=r"Cannot report to W&B: .*bare/bin/python -m pip install wandb"):
        fit(tmp_path)
    assert not (tmp_path / "sums").exists()


def test_a_trl_trainer_logs_under_trls_names_and_resumes_its_run(wandb, tmp_path):
    def length(completions, **_):
        return [len(text) for text in completions]

    sizes = {"per_device_train_batch_size": 2, "num_generations": 2, "max_completion_length": 3, "num_iterations": 2}
    logging = {"report_to": "wandb", "run_name": "named", "logging_steps": 2, "log_completions": True}
    for steps in (2, 4):
        args = GRPOConfig(str(tmp_path / "out"), max_steps=steps, hub_token=SECRET, **sizes, **logging)
        trainer = GRPOTrainer(TINY, length, args, [{"prompt": row["question"]} for row in SUMS])
        trainer.train(resume_from_checkpoint=steps == 4)
        wandb.finish()

    first, resumed = records(tmp_path, "run")
    assert (first.project, first.display_name, first.run_id) == ("huggingface", "named", resumed.run_id)
    rewards = [entry["reward"] for entry in trainer.state.log_history[:2]]
    assert curve(tmp_path, "train/global_step", "train/rewards/length/mean") == list(zip((2, 4), rewards, strict=True))
    assert config(tmp_path)["num_generations"] == 2
    assert [table["columns"] for table in tables(tmp_path)] == [["step", "prompt", "completion", "length", "advantage"]] * 2
    assert models(tmp_path) == []
    assert not holds_secret(tmp_path)


def test_a_trl_trainer_sends_its_last_completions_with_its_totals(wandb, tmp_path):
    sizes = {"per_device_train_batch_size": 2, "num_generations": 2, "max_completion_length": 3}
    args = GRPOConfig(str(tmp_path / "out"), max_steps=2, report_to="wandb", log_completions=True, **sizes)

    GRPOTrainer(TINY, lambda completions, **_: [1] * len(completions), args, [{"prompt": "1+1="}, {"prompt": "2+2="}]).train()
    wandb.finish()

    assert [[row[0] for row in table["data"]] for table in tables(tmp_path)] == [[2, 2]]


@pytest.mark.parametrize(("value", "steps"), [("end", []), ("checkpoint", [1, 2])])
def test_a_trl_trainer_uploads_the_models_that_the_variable_asks_for(wandb, tmp_path, monkeypatch, value, steps):
    monkeypatch.setenv("WANDB_LOG_MODEL", value)

    trainer_with(tmp_path / "out", report_to="wandb", run_name="named", max_steps=2, save_steps=1).train()
    assert wandb.run.settings.console == "off"
    wandb.finish()

    aliases = [alias for model in models(tmp_path) for alias in model.aliases if alias.startswith(("checkpoint", "final"))]
    assert aliases == [*(f"checkpoint_global_step_{step}" for step in steps), "final_model"]
    final = models(tmp_path)[-1]
    files = {entry.path: Path(entry.local_path) for entry in final.manifest.contents}
    assert final.name == "model-named"
    assert files["model.safetensors"].read_bytes() == (tmp_path / "out/checkpoint-2/model.safetensors").read_bytes()
    assert not any("/" in name for name in files)


def test_the_run_of_a_script_captures_its_own_output_but_not_waggles(tmp_path):
    # W&B hooks the streams that it finds on import, which pytest has replaced since.
    script = """if True:
        import wandb
        from waggle._warnings import RunWarning, hint, warn
        from waggle.watching import Terminal

        with wandb.init():
            Terminal().show("Patient 1\\n")
            hint(RunWarning("padding-trained", "Patient 2"))
            warn(RunWarning("padding-trained", "Patient 3"))
            print("of the script")
    """

    shown = subprocess.run([sys.executable, "-"], input=script, capture_output=True, text=True, check=True, cwd=tmp_path)

    assert all(f"Patient {number}" in shown.stdout + shown.stderr for number in (1, 2, 3))
    sent = b"".join(file.read_bytes() for file in tmp_path.glob("wandb/offline-run-*/**/*") if file.is_file())
    assert b"of the script" in sent and b"Patient" not in sent


def test_the_readme_runs_a_trl_script(spark, wandb, tmp_path, monkeypatch):
    def concise(completions, **kwargs):
        return [-len(completion) for completion in completions]

    monkeypatch.chdir(tmp_path)
    code = example("README.md", "waggle.trl").replace("HuggingFaceTB/SmolLM2-135M-Instruct", str(TINY_MODEL))
    names = {"chats": spark.createDataFrame(SUMS[:1]).withColumnRenamed("question", "prompt"), "concise": concise}
    exec(code.replace("GRPOConfig(", "GRPOConfig(max_completion_length=8, logging_steps=1, "), names)
    wandb.finish()

    assert curve(tmp_path, "train/global_step", "train/reward") == [(1, names["trainer"].state.log_history[0]["reward"])]
    assert json.loads((tmp_path / "out/adapter_config.json").read_text())["r"] == 16
