"""Submitted runs in a classic session. The suite `service` has those of a Spark Connect server."""

import pytest
import waggle
from test_manual import TINY_MODEL
from waggle._reward_process import check_submitted


def length(completions, **columns):
    return [len(completion) for completion in completions]


@pytest.mark.slice
def test_a_submitted_run_is_listed_and_trains_as_fit_does(spark, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    table = spark.sql("SELECT concat('Question ', id) AS prompt FROM range(4)").cache()
    trainer = waggle.Grpo(TINY_MODEL, length, steps=1, problems=2, num_generations=2, max_tokens=3, outputCol="reply")

    run = trainer.submit(table)
    trainer.fit(table)

    assert "reply" in run.wait().transform(table).columns
    assert [row[:3] for row in waggle.runs().collect()] == [("grpo", "finished", 1)]
    assert run.metrics.count() == 1
    assert "Spark DataFrame" in run.report()
    first, second = tmp_path.glob("runs/*/checkpoints/step-000001/policy/model.safetensors")
    assert first.read_bytes() == second.read_bytes()
    assert table.storageLevel.useMemory
    table.unpersist()


def test_deleting_a_run_in_the_folder_of_all_runs_keeps_the_used_ids(spark, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    table = spark.sql("SELECT concat('Question ', id) AS prompt FROM range(4)")
    run = waggle.Grpo(TINY_MODEL, length, steps=1, problems=2, num_generations=2, max_tokens=3).submit(table, "runs")
    run.wait()

    run.delete()

    assert sorted(entry.name for entry in (tmp_path / "runs").iterdir()) == [".ids", ".links"]
    with pytest.raises(waggle.Error, match="it was deleted"):
        waggle.attach(run.id)


def test_a_submitted_run_cannot_call_the_script():
    with pytest.raises(waggle.Error, match="does not wait for its script"):
        waggle.Grpo(TINY_MODEL, length, reward_process="script").submit([])


def test_a_submitted_reward_cannot_keep_state():
    seen = []

    def novel(completions, **_):
        seen.extend(completions)
        return [1 / seen.count(completion) for completion in completions]

    with pytest.raises(waggle.Error, match=r"Cannot submit the rewards novel: .* each executor has its own copy"):
        waggle.Grpo(TINY_MODEL, novel).submit([])


def test_a_submitted_reward_may_read_a_table_and_fill_its_own_list():
    weights = {"yes": 1.0}

    def weighted(completions, **_):
        scores = [0.0] * len(completions)
        for index, completion in enumerate(completions):
            scores[index] = weights.get(completion, 0.0)
        return scores

    check_submitted("auto", {"weighted": weighted}, [])
