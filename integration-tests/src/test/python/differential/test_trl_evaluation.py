"""`trainer.evaluate()` returns TRL's numbers, over batches of unequal size."""

import pytest
import trl
import waggle.trl

from differential import trl_script as script

pytestmark = pytest.mark.usefixtures("spark")

NOT_LOGGED = ("_per_second", "logits/chosen", "logits/rejected", "min_reward", "max_reward", "preparation_time")


@pytest.fixture(scope="module")
def model(tmp_path_factory):
    return str(script.save_model(tmp_path_factory.mktemp("evaluation")))


def assert_same(ours, theirs):
    expected = {name: value for name, value in theirs.items() if not name.endswith((*NOT_LOGGED, "runtime"))}
    assert {name: ours.get(name) for name in expected} == pytest.approx(expected, rel=1e-3, abs=1e-4)


def test_every_metric_agrees_during_and_after_training(model, tmp_path):
    fields = {"logging_steps": 2, "eval_strategy": "steps", "max_steps": 2, "save_strategy": "no"}
    # TRL averages token metrics over micro-batches, whose rows each library shuffles differently.
    fields |= {"per_device_train_batch_size": script.PROMPTS, "gradient_accumulation_steps": 1}
    ours, theirs = (script.offline(library, "DPO", model, tmp_path, fields) for library in (waggle.trl, trl))
    ours.train()
    theirs.train()
    other = script.table("DPO", [4, 0, 0])

    for actual, expected in zip(ours.state.log_history[:-1], theirs.state.log_history[:-1], strict=True):
        assert_same(actual, expected)
    assert_same(ours.evaluate(other), theirs.evaluate(other))


def test_rewards_are_weighted_and_averaged_over_all_prompts(model, tmp_path):
    def number(index, **_):
        return [float(one) for one in index]

    def odd(index, **_):
        return [1.0 if one % 2 else None for one in index]

    fields = {"num_generations": 2, "max_completion_length": 2, "reward_weights": [1, 10]}
    trainer = script.trainer(waggle.trl, "GRPO", tmp_path, fields, model=model, reward_funcs=[number, odd])

    result = trainer.evaluate([{"prompt": f"Say {n}:", "index": n} for n in range(120)])

    assert [result[f"eval_{name}"] for name in ("rewards/number/mean", "rewards/odd/mean", "reward")] == [59.5, 1, 64.5]


def test_a_dict_of_datasets_is_logged_by_the_same_names(model, tmp_path):
    fields = {"eval_strategy": "steps", "eval_steps": 1, "save_steps": 1, "max_steps": 1, "eval_on_start": True}
    fields |= {"per_device_train_batch_size": script.PROMPTS, "metric_for_best_model": "eval_other set_loss"}
    sets = {"first": script.table("DPO", [4, 5]), "other set": script.table("DPO", [5, 0, 1])}
    ours, theirs = (
        script.trainer(library, "DPO", tmp_path, fields, model=model, eval_dataset=sets) for library in (waggle.trl, trl)
    )
    ours.train()
    theirs.train()

    for actual, expected in zip(ours.state.log_history[:-1], theirs.state.log_history[:-1], strict=True):
        assert_same(actual, expected)
    assert ours.state.best_metric == pytest.approx(theirs.state.best_metric, rel=1e-3)
    assert_same(ours.evaluate(), theirs.evaluate())
