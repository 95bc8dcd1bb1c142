"""Callbacks steer a real run. The differential suite compares the order of their events with TRL's."""

import math
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import waggle
from waggle.trl import EarlyStoppingCallback, SFTConfig, SFTTrainer, TrainerCallback

TINY = str(Path(__file__).parents[2] / "executor/src/test/resources/golden/models/llama-tied")
ROWS = [{"text": f"{n} and {n + 1}"} for n in range(6)]

pytestmark = pytest.mark.usefixtures("spark")


def trainer_with(folder, *callbacks, **fields):
    shared = {"per_device_train_batch_size": 2, "max_steps": 5, "logging_steps": 1, "recipe_settings": {"engine.lanes": 1}}
    args = SFTConfig(str(folder), **(shared | fields))
    return SFTTrainer(TINY, args, train_dataset=ROWS, eval_dataset=ROWS[:2] if args.do_eval else None, callbacks=callbacks)


class At(TrainerCallback):
    """Calls a function with the keyword arguments of on_step_end at each of the given steps."""

    def __init__(self, actions):
        self.actions, self.seen = actions, []

    def on_step_end(self, args, state, control, **kwargs):
        self.seen.append(state.global_step)
        if state.global_step in self.actions:
            self.actions[state.global_step](kwargs)


def logged(trainer, name):
    return {entry["step"]: entry[name] for entry in trainer.state.log_history if name in entry}


@pytest.fixture
def other_job(spark, tmp_path_factory):
    """A job of the user's own, which runs throughout a test and must not be cancelled."""
    end = tmp_path_factory.mktemp("other") / "end"

    def wait(value):
        while not end.exists():
            time.sleep(0.1)
        return value

    with ThreadPoolExecutor(1) as pool:
        job = pool.submit(spark.sparkContext.parallelize([7], 1).map(wait).collect)
        yield
        end.touch()
        assert job.result() == [7]


@pytest.mark.usefixtures("other_job")
def test_history_has_each_step_once_after_an_error_an_interrupt_and_a_rollback(spark, tmp_path, capsys):
    cached = set(spark._jsc.getPersistentRDDs())

    def use_trainers(_):
        trainer.log({"own": math.inf})
        with pytest.raises(waggle.Error, match="with another trainer in a callback"):
            waggle.Sft(TINY).fit(ROWS)

    def lose_state(_):
        for key, rdd in spark._jsc.getPersistentRDDs().items():
            if key not in cached:
                rdd.unpersist(True)

    callback = At(
        {
            1: use_trainers,
            2: lambda kwargs: kwargs["optimizer"].step(),
            3: lambda _: signal.raise_signal(signal.SIGINT),
            4: lose_state,
        }
    )
    trainer = trainer_with(tmp_path, callback)
    with pytest.raises(waggle.Error, match=r"Cannot give At\.on_step_end the optimizer: .*on_log gets learning_rate"):
        trainer.train()
    assert "Stopped with a checkpoint after step 2" in capsys.readouterr().out
    with pytest.raises(KeyboardInterrupt):
        trainer_with(tmp_path, callback).train(resume_from_checkpoint=True)
    trainer = trainer_with(tmp_path, callback)
    trainer.train(resume_from_checkpoint=True)

    assert "restoring the checkpoint after step 3" in capsys.readouterr().out
    assert callback.seen == [1, 2, 3, 4, 5]
    assert [entry["step"] for entry in trainer.state.log_history] == [1, 1, 2, 3, 4, 5, 5]
    assert logged(trainer, "loss") == dict(trainer.spark_model.metrics.select("step", "loss").collect())
    assert logged(trainer, "own") == {1: math.inf}


def test_early_stopping_keeps_its_count_across_a_resume(tmp_path):
    fields = {"eval_strategy": "steps", "metric_for_best_model": "loss", "restore_callback_states_from_checkpoint": True}
    trainer_with(tmp_path, EarlyStoppingCallback(2, 100), max_steps=2, **fields).train()
    trainer = trainer_with(tmp_path, EarlyStoppingCallback(2, 100), **fields)

    assert trainer.train(resume_from_checkpoint=True).global_step == 3
    assert trainer.state.best_metric == min(logged(trainer, "eval_loss").values())
    assert max(path.name for path in (tmp_path / "run/checkpoints").iterdir()) == "step-000003"


def test_early_stopping_sees_the_evaluation_that_a_failing_callback_kept_from_it(tmp_path):
    fields = {"eval_strategy": "steps", "metric_for_best_model": "loss"}
    with pytest.raises(ZeroDivisionError):
        trainer_with(tmp_path, At({2: lambda _: 1 / 0}), EarlyStoppingCallback(1, 100), **fields).train()
    trainer = trainer_with(tmp_path, EarlyStoppingCallback(1, 100), **fields)

    assert trainer.train(resume_from_checkpoint=True).global_step == 2
    assert list(logged(trainer, "eval_loss")) == list(logged(trainer, "loss")) == [1, 2]


def test_callbacks_are_added_and_removed_by_instance_or_class(tmp_path):
    first, second = At({}), At({})
    trainer = trainer_with(tmp_path, first, EarlyStoppingCallback, second)

    assert isinstance(trainer.pop_callback(EarlyStoppingCallback), EarlyStoppingCallback)
    assert trainer.pop_callback(EarlyStoppingCallback) is None
    trainer.remove_callback(second)
    assert trainer.callback_handler.callbacks == [first]


def test_what_cannot_be_delivered_is_said_before_training(tmp_path):
    class Gradients(TrainerCallback):
        def on_pre_optimizer_step(self, args, state, control, **kwargs):
            pass

    class Timer(TrainerCallback):
        __module__ = "trl.trainer.callbacks"

        def on_optimizer_step(self, args, state, control, **kwargs):
            pass

    with pytest.raises(waggle.Error, match=r"Cannot call Gradients\.on_pre_optimizer_step"):
        trainer_with(tmp_path, Gradients)
    with pytest.warns(UserWarning, match="Own will not get on_optimizer_step"):
        trainer_with(tmp_path, type("Own", (Timer,), {}))
    with pytest.warns(UserWarning, match="Nothing is reported to trackio"):
        trainer_with(tmp_path, report_to="trackio")
    with pytest.raises(waggle.Error, match="Invalid callback: a function"):
        trainer_with(tmp_path, logged)
    with pytest.raises(waggle.Error, match=r"logging_steps=2.5: use a positive .*\n.*report_to=\['wand'\]: use"):
        trainer_with(tmp_path, logging_steps=2.5, report_to="wand")
