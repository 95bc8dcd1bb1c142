"""Runs that depend on each other, give way to each other, and are deleted."""

import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import waggle
from waggle.trl import GRPOConfig, GRPOTrainer

from service.server import listed, wait_for
from service.training import ROWS, gated, trainer, weights


def test_a_run_on_an_unfinished_run_starts_from_its_final_model(spark, gate):
    first = trainer(gated(str(gate), step=1), steps=2, save_steps=1).submit(ROWS)
    wait_for(Path(first.folder, "checkpoints/step-000001/manifest.json").exists)
    second = trainer(model=first).submit(ROWS)
    wait_for(lambda: second.state != "preparing")
    assert second.message == f"Waiting for the final model of the run {first.id}"

    gate.touch()

    assert weights(second.wait().path) == weights(trainer(model=first.wait()).fit(ROWS).path)


def test_a_run_fails_if_the_run_of_its_model_does_not_finish(spark, gate):
    first = trainer(gated(str(gate), step=1), steps=2).submit(ROWS)
    waiting = trainer(model=first.folder).submit(ROWS)
    wait_for(lambda: first.step == 1 and waiting.state == "queued")

    first.cancel()

    for run in (waiting, trainer(model=first.folder).submit(ROWS)):
        with pytest.raises(waggle.Error, match=f"the run {first.id} as a model: it was cancelled"):
            run.wait()
    with pytest.raises(waggle.Error, match="submit it again"):
        waggle.resume(waiting)
    again = trainer(model=f"{first.folder}/checkpoints/step-000001/policy").submit(ROWS, waiting.folder)
    assert (again.id, again.wait().metrics.count()) == (f"{waiting.id}@2", 1)
    assert "cancelled" not in again.log()


@pytest.mark.slice
def test_a_run_gives_way_to_one_of_higher_priority_and_ends_with_undisturbed_weights(spark, gate):
    held = trainer(gated(str(gate), step=1), steps=3)
    long, undisturbed = held.submit(ROWS), held.submit(ROWS)
    wait_for(lambda: long.step == 1)

    trainer().submit(ROWS, priority=1).wait()

    assert Path(long.folder, "checkpoints/step-000001/manifest.json").exists()
    assert undisturbed.state == "queued"
    gate.touch()
    assert weights(long.wait().path) == weights(undisturbed.wait().path)
    assert "gave way" in long.log()
    assert long.log().count("step 1/3") == 1
    assert not [name for name in long.metrics.columns if name.startswith("time/") and " at " in name]


def test_a_trl_script_gives_way_too_and_sees_each_step_once(spark, server, gate):
    def train(name):
        args = GRPOConfig(
            f"runs/{name}",
            max_steps=3,
            logging_steps=1,
            per_device_train_batch_size=4,
            num_generations=4,
            max_completion_length=3,
        )
        script = GRPOTrainer("tiny", gated(str(gate), step=1), args, train_dataset=ROWS)
        script.train()
        steps = [entry["step"] for entry in script.state.log_history if "reward" in entry]
        return steps, (server.folder / f"runs/{name}/checkpoint-3/model.safetensors").read_bytes()

    def interrupt():
        try:
            wait_for(lambda: any("steered" in row.id and row.step == 1 for row in listed().values()))
            trainer().submit(ROWS, priority=1).wait()
        finally:
            gate.touch()

    with ThreadPoolExecutor(1) as pool:
        urgent = pool.submit(interrupt)
        interrupted = train("steered")
        urgent.result()

    assert interrupted[0] == [1, 2, 3]
    assert interrupted == train("alone")


def test_a_run_is_deleted_only_once_it_has_ended_and_no_other_needs_it(spark, gate):
    base = trainer(gated(str(gate))).submit(ROWS)
    adapter, whole = (trainer(model=base, **keys).submit(ROWS) for keys in ({"lora": 2}, {}))
    with pytest.raises(waggle.Error, match="it has not ended"):
        base.delete()
    gate.touch()
    adapter.wait(), whole.wait()
    with pytest.raises(waggle.Error, match=rf"needed by {adapter.id} \("):
        base.delete()

    adapter.delete()
    base.delete()

    assert not Path(base.folder).exists()
    assert listed().keys() & {base.id, adapter.id, whole.id} == {whole.id}
    assert whole.wait().transform(ROWS[:1], max_tokens=1).count() == 1
    with pytest.raises(waggle.Error, match="it was deleted"):
        base.wait()


def test_a_run_whose_deletion_was_interrupted_is_not_finished(spark, server):
    run = trainer().submit(ROWS)
    run.wait()
    # Not even root can delete a mount point.
    stuck = Path(run.folder, "stuck")
    stuck.mkdir()
    inside = ["nsenter", f"--target={server.mounts.pid}", "-U", "-m", "--preserve-credentials"]
    subprocess.run([*inside, "mount", "-t", "tmpfs", "none", stuck], check=True)
    with pytest.raises(waggle.Error, match="Cannot"):
        run.delete()

    assert run.state == "failed"
    with pytest.raises(waggle.Error, match="delete it again"):
        run.wait()

    subprocess.run([*inside, "umount", stuck], check=True)
    run.delete()
    assert not Path(run.folder).exists()


@pytest.mark.parametrize("text", ["the grader answered 507: Disk quota exceeded", "java.io.IOException: No space left on device"])
def test_a_reward_that_speaks_of_a_full_disk_fails_only_its_own_run(spark, text):
    def graded(completions, trainer_state, **columns):
        if trainer_state.global_step:
            raise RuntimeError(text)
        return [len(completion) for completion in completions]

    first, second = trainer(graded, steps=2).submit(ROWS), trainer().submit(ROWS)
    wait_for(lambda: first.state == "failed" or "paused" in first.message)

    assert (first.state, text in first.message) == ("failed", True)
    assert second.wait().metrics.count() == 1


def test_deleting_a_run_that_was_refused_its_folder_leaves_the_files_there(spark, server):
    before = sorted((server.folder / "tiny").iterdir())
    run = trainer().submit(ROWS, "tiny")
    with pytest.raises(waggle.Error, match="not empty"):
        run.wait()

    run.delete()

    assert sorted((server.folder / "tiny").iterdir()) == before


def test_a_removed_run_passes_on_neither_its_id_nor_its_adapters(spark):
    base = trainer().submit(ROWS, "runs/nightly")
    adapter = trainer(model=base, lora=2).submit(ROWS)
    adapter.wait()
    shutil.rmtree(base.folder)

    numbered, named = trainer(output_dir="runs/nightly").submit(ROWS), trainer(seed=7).submit(ROWS, "runs/nightly")

    assert (numbered.id, named.id) == ("nightly-2", "nightly@2")
    assert waggle.attach(named.id).wait().path == base.folder
    for stale in (base.cancel, base.delete, lambda: waggle.attach(base.id), lambda: waggle.resume(base.id)):
        with pytest.raises(waggle.Error, match="its folder now has the run nightly@2"):
            stale()
    with pytest.raises(waggle.Error, match=r"base.*other weights"):
        waggle.Model.load(adapter.folder).download("merged")


def test_the_working_folder_of_the_server_is_refused_as_a_run_folder(spark, server):
    with pytest.raises(waggle.Error, match="it is the server's working folder"):
        trainer().submit(ROWS, ".")

    assert not (server.folder / ".submission.json").exists()
