"""`tune` chooses among settings, and gives a model like any other."""

import json
from pathlib import Path

import pytest
import waggle

MODEL = Path(__file__).parents[2] / "driver/src/test/resources/reward-models/base"
ROWS = [{"prompt": f"{n}+1"} for n in range(40)]


def short(completions, **columns):
    return [-len(text) for text in completions]


def trainer(reward=short, **keywords):
    return waggle.Grpo(MODEL, reward, steps=5, problems=2, num_generations=2, max_completion_length=3, **keywords)


def trials(model):
    return json.loads(Path(model.path, "tuning.json").read_text())["trials"]


@pytest.mark.slice
def test_a_tuned_fit_tries_five_rates_and_returns_a_model_with_all_steps(spark, tmp_path, capsys):
    model = trainer(learning_rate=1e-4, tune=True).fit(ROWS, tmp_path / "run")

    assert sorted(float(trial["settings"].partition("=")[2]) for trial in trials(model)) == [1e-5, 3e-5, 1e-4, 3e-4, 1e-3]
    assert sorted(row.step for row in model.metrics.collect()) == [1, 2, 3, 4, 5]
    assert model.rollouts.count() == 5 * 2 * 2
    assert model.transform(ROWS[:2]).count() == 2
    assert "The held-out rows were used to choose it" in capsys.readouterr().out


def test_a_saved_trainer_keeps_the_values_to_try(spark, tmp_path):
    trainer(tune=[{"top_k": 2}, {"beta": 0.1, "objective.clip_high": [0.3]}]).save(tmp_path / "trainer")

    model = waggle.Grpo.load(tmp_path / "trainer").fit(ROWS, tmp_path / "run")

    assert [trial["settings"] for trial in trials(model)] == ["top-k=2", "objective.clip-high=0.3, beta=0.1"]


def test_a_reward_in_the_script_scores_for_the_trials_too(spark, tmp_path):
    steps = []

    def counted(completions, trainer_state, **columns):
        steps.append(trainer_state.global_step)
        return short(completions)

    trainer(counted, tune={"learning_rate": [1e-4, 1e-3]}, reward_process="script").fit(ROWS, tmp_path / "run")

    assert steps.count(1) == 2


def test_a_trial_that_samples_from_weights_that_are_not_finite_is_dropped(spark, tmp_path):
    model = trainer(tune={"learning_rate": [1e30, 1e-4]}).fit(ROWS, tmp_path / "run")

    assert ["log-probability NaN" in trial["failure"] for trial in trials(model)] == [True, False]
    assert model.metrics.count() == 5


def test_a_setting_that_trials_share_is_refused_before_there_is_a_run(spark, tmp_path):
    with pytest.raises(waggle.Error, match="Cannot tune seed"):
        trainer(tune={"seed": [1, 2]}).fit(ROWS, tmp_path / "run")

    assert not (tmp_path / "run").exists()


def vowels(completions, **columns):
    return [sum(letter in "aeiou" for letter in text) / (1 + len(text)) for text in completions]


def outcome(run):
    (weights,) = Path(run).glob("checkpoints/step-000005/policy/*.safetensors")
    tuning = json.loads(Path(run, "tuning.json").read_text())
    return tuning["chosen"], tuning["trials"], weights.read_bytes()


def fit_two(reward, run):
    rows = [row | {"held": n < 3} for n, row in enumerate(ROWS)]
    return trainer(reward, tune={"learning_rate": [1e-9, 1e-2]}).fit(rows[3:], run, eval_dataset=rows[:3])


def test_an_outage_in_each_trials_evaluation_changes_neither_the_choice_nor_the_weights(spark, tmp_path):
    down, run = tmp_path / "down", tmp_path / "run"

    def graded(completions, held, trainer_state, **columns):
        newest = max((trial.name for trial in run.glob("trials/trial-*")), default="")
        if held[0] and trainer_state.global_step > 0 and down.exists() and down.read_text() == newest:
            raise ConnectionError("the grader is down")
        return vowels(completions)

    fit_two(graded, tmp_path / "calm")
    down.write_text("trial-1")
    with pytest.raises(waggle.Error, match="the grader is down"):
        fit_two(graded, run)
    for failing in ("trial-1", "trial-2"):
        down.write_text(failing)
        with pytest.raises(waggle.Error, match="the grader is down"):
            waggle.resume(run)
    down.unlink()
    waggle.resume(run)

    assert outcome(run) == outcome(tmp_path / "calm")


def test_trials_begin_again_with_a_corrected_reward_but_not_with_a_longer_timeout(spark, tmp_path, capsys):
    run = tmp_path / "run"

    def inflated(completions, **columns):
        if (run / "trials/trial-2").exists():
            raise ValueError("cannot parse the reply")
        return [1 + 9 * score for score in vowels(completions)]

    fit_two(vowels, tmp_path / "calm")
    with pytest.raises(waggle.Error, match="cannot parse"):
        fit_two(inflated, run)
    with pytest.raises(waggle.Error, match="cannot parse"):
        waggle.resume(run, reward={"inflated": {"timeout_seconds": 901}})
    assert "begin again" not in capsys.readouterr().out
    waggle.resume(run, reward=vowels)

    assert outcome(run) == outcome(tmp_path / "calm")
    assert json.loads((run / "initial-metrics.jsonl").read_text())["eval/held-out/mean-score"] < 1
