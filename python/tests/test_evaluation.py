"""Named evaluation datasets, and the limits that a fitted model inherits from its training."""

import pytest
import waggle
from waggle.trl import _logs

SMALL = {"type": "random-llama", "alphabet": "0123456789+=", "max-positions": 16, "hidden-size": 32, "init-std": 0.3}
ROWS = [{"question": f"{a}+{b}=", "answer": str(a + b)} for a in range(6) for b in range(6)]
STOP = ["1", "2"]


@pytest.fixture(scope="module")
def model(spark, tmp_path_factory):
    settings = {"phases.grpo.sampler.settings.stop": STOP}
    trainer = waggle.Grpo(model=SMALL, reward="exact-match", steps=1, problems=2, max_completion_length=3, settings=settings)
    return trainer.fit(ROWS[4:], tmp_path_factory.mktemp("runs") / "run", eval_dataset={"easy": ROWS[:2], "so hard": ROWS[2:4]})


def completions(model, **settings):
    return [row.prediction for row in model.transform(ROWS, temperature=1, **settings).collect()]


def test_the_datasets_of_a_dict_have_metrics_of_their_own(model):
    assert {"eval/held-out/set/easy/pass@1", "eval/held-out/set/so_hard/pass@1"} < set(model.metrics.columns)


def test_transform_ends_completions_where_training_did_also_after_saving(model, tmp_path):
    unstopped = completions(model, stop=[])
    model.save(tmp_path / "saved")

    assert max(map(len, unstopped)) == 3
    assert completions(model) == [text.split("1")[0].split("2")[0] for text in unstopped] != unstopped
    assert completions(waggle.Model.load(tmp_path / "saved")) == completions(model)


def test_the_stop_param_is_saved(model, tmp_path):
    model.copy().setParams(stop=["3", "4"]).save(tmp_path / "saved")

    assert waggle.Model.load(tmp_path / "saved").getOrDefault("stop") == ["3", "4"]


def test_keys_that_would_share_a_name_are_refused(spark):
    with pytest.raises(waggle.Error, match="must have keys that differ"):
        waggle.Sft(model=SMALL).fit(ROWS, eval_dataset={"a b": ROWS, "a/b": ROWS})


def test_the_rewards_of_a_dict_are_logged_with_and_without_the_name_of_their_dataset():
    sets = {"a b": "a_b", "c": "c"}
    line = {"eval/held-out/mean-score": 2, "eval/held-out/set/a_b/mean-score": 1, "eval/held-out/set/c/mean-score": 3}

    assert _logs.evaluations("grpo", line, sets) == [
        {"eval_a b_reward": 1, "eval_reward": 1},
        {"eval_c_reward": 3, "eval_reward": 3},
    ]
    assert _logs.metric("grpo", "eval_a b_reward", sets) == "held-out/set/a_b/mean-score"
    assert _logs.metric("grpo", "reward", sets) == "held-out/set/c/mean-score"
    with pytest.raises(ValueError, match="no metric loss; use one of eval_a b_loss, "):
        _logs.metric("sft", "loss", sets)
