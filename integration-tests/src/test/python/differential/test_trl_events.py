"""Callbacks of transformers get the same events, states and controls from `trl` and from `waggle.trl`."""

import os
from dataclasses import astuple
from functools import partial

import pytest
import trl
import waggle.trl
from datasets import Dataset
from transformers import EarlyStoppingCallback, TrainerCallback

from support.tool_models import TINY

pytestmark = pytest.mark.usefixtures("spark")

EVENTS = "init_end train_begin epoch_begin step_begin step_end log evaluate save epoch_end train_end"
STATE = "global_step max_steps num_train_epochs logging_steps eval_steps save_steps train_batch_size best_global_step"


class Recorder(TrainerCallback):
    """Records every event, and sets flags of the control at the given events and steps."""

    def __init__(self, flags):
        self.flags, self.events = flags, []
        for event in EVENTS.split():
            setattr(self, f"on_{event}", partial(self.record, event))

    def record(self, event, args, state, control, logs=(), **_):
        place = [getattr(state, name) for name in STATE.split()], round(state.epoch, 6), len(state.log_history)
        losses = [name for name in ("loss", "eval_loss", "train_loss") if name in logs]
        self.events.append((event, *place, os.path.basename(state.best_model_checkpoint or ""), astuple(control), losses))
        for flag in self.flags.get((event, state.global_step), ()):
            setattr(control, f"should_{flag}", True)


def events(library, folder, fields, flags, callbacks=(), resume=None):
    """Trains for two epochs of three steps. The rows are equal, so that their order does not matter."""
    rows, recorder = Dataset.from_list([{"text": "the bees dance"}] * 5), Recorder(flags)
    shared = {"per_device_train_batch_size": 2, "num_train_epochs": 2, "learning_rate": 1e-3, "use_cpu": True, "bf16": False}
    args = library.SFTConfig(str(folder / library.__name__), **shared, **fields)
    trainer = library.SFTTrainer(str(TINY), args, train_dataset=rows, eval_dataset=rows, callbacks=[*callbacks, recorder])
    trainer.train(resume_from_checkpoint=resume)
    return recorder.events


@pytest.mark.parametrize(
    "fields",
    [
        {"logging_steps": 0.3, "logging_first_step": True, "eval_strategy": "steps", "eval_steps": 4, "save_strategy": "epoch"},
        {"logging_strategy": "epoch", "eval_strategy": "epoch", "eval_on_start": True, "save_steps": 3},
    ],
)
def test_scheduled_events_agree(fields, tmp_path):
    assert events(waggle.trl, tmp_path, fields, {}) == events(trl, tmp_path, fields, {})


def test_requested_events_agree_also_after_resuming(tmp_path):
    flags = {
        ("step_end", 1): ["log"],
        ("log", 1): ["evaluate"],
        ("step_begin", 1): ["save"],
        ("save", 2): ["training_stop"],
        ("step_end", 4): ["epoch_stop"],
    }
    for resume in (None, True):
        ours, theirs = (events(library, tmp_path, {}, flags, resume=resume) for library in (waggle.trl, trl))
        assert ours == theirs


def test_early_stopping_agrees(tmp_path):
    fields = {"eval_strategy": "steps", "eval_steps": 1, "eval_delay": 2, "save_strategy": "best"}
    fields |= {"metric_for_best_model": "loss", "greater_is_better": True, "load_best_model_at_end": True}
    ours, theirs = (events(library, tmp_path, fields, {}, [EarlyStoppingCallback(2)]) for library in (waggle.trl, trl))

    assert ours == theirs
    assert sum(event == "step_end" for event, *_ in ours) == 4
