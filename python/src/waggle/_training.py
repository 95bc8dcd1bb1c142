"""Runs a training in the JVM and shows its progress."""

from __future__ import annotations

import functools
import tempfile
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any

from waggle import _rewards, _warnings
from waggle._corrections import Corrections
from waggle._environments import Environment, Factory, Tools
from waggle._jobs import Job, Order
from waggle._keys import common_override
from waggle._messages import Interface
from waggle._params import PathLike, absolute, plain
from waggle._script import Script
from waggle._settings import CommonSettings
from waggle._steps import Steps
from waggle._tables import any_session
from waggle.errors import Error
from waggle.model import Model
from waggle.watching import watched

Follow = Callable[[Steps], None]

# The keywords that all estimators have.
COMMON = Interface([name for name in vars(CommonSettings) if not name.startswith("_")])

_FITTING = threading.Lock()
_THREAD = threading.local()


@contextmanager
def exclusive() -> Iterator[None]:
    """A run plans with all of the cluster's memory, so the fits of a parallel CrossValidator take turns."""
    if getattr(_THREAD, "is_fitting", False):
        raise Error("Cannot train or evaluate with another trainer in a callback (do so after train() has returned)")
    with _FITTING:
        _THREAD.is_fitting = True
        try:
            yield
        finally:
            _THREAD.is_fitting = False


def resume(
    run: PathLike,
    *,
    num_train_epochs: float | None = None,
    max_steps: int | None = None,
    strict: bool | None = None,
    allow_warnings: str | Sequence[str] | None = None,
    reward: _rewards.Rewards | None = None,
    tools: Tools | None = None,
    environment_factory: Factory | None = None,
    environment: PathLike | Mapping[str, Any] | None = None,
) -> Model:
    """Resumes a run from its latest checkpoint, with the settings, data and code that it stored.

    It warns if the run's data files have changed. If code that the executors run has changed, it stops until you pass the new
    code, or keep the stored code with allow_warnings="changed-code-ignored".
    Corrected code is checked as for a new run, and then replaces the stored code, also for later resumes.

    Args:
        run: Its folder, its id, or a Run.
        num_train_epochs, max_steps: A new total length for a run of one phase, which may have finished.
        strict, allow_warnings: Replace the run's own, as for an estimator.
        reward: Corrected functions or .py files. Each replaces the run's reward of its name, or else the only one left. A
            dict names the channels, and may also give keys: {"judge": fixed}, {"judge": {"timeout_seconds": 900}}. Other
            functions that ran in the script are looked up by name, and the executors call the copy of any that is missing.
        tools, environment_factory: Corrected code. Pass all of the run's, with the rewards that ran beside them.
        environment: The corrected .py file of the run's environment, or some of its keys.
    """
    spark = any_session()
    changes = {"num_train_epochs": num_train_epochs, "max_steps": max_steps, "strict": strict, "allow_warnings": allow_warnings}
    overrides = [common_override(spark, keyword, plain(value)) for keyword, value in changes.items() if value is not None]
    agent = Environment.checked(tools, environment_factory, environment)
    with _warnings.collected(_warnings.current()), tempfile.TemporaryDirectory() as scratch:
        corrections = Corrections(spark, run, scratch)
        corrections.give(reward, agent)
        return resumed(corrections.folder, Script(functions=corrections.in_script), overrides + corrections.overrides)


def resumed(
    run: PathLike, script: Script, overrides: Sequence[str] = (), follow: Follow | None = None, interface: Interface = COMMON
) -> Model:
    """Resumes a run, with overrides of the recipe keys that may change."""
    spark = any_session()
    with exclusive():
        return train(Order(spark, "RESUME", absolute(spark, run), [*overrides]), follow, interface, script)


def train(order: Order, follow: Follow | None, interface: Interface, script: Script) -> Model:
    """Has the JVM carry out an order, and returns the model of the run that it wrote.

    The run gets the warnings that this thread has collected, and those that it raises until the run ends.

    Args:
        follow: Steers the run from this thread. If it raises, the run stops with a checkpoint.
        interface: The names that the run's warnings use.
        script: Has the reward functions that the run calls on this thread. If one raises, the run stops as for follow.
    """
    job, collector = Job(order.spark), _warnings.current()

    def logged(file: str) -> str:
        with open(file, "w", encoding="utf-8", errors="replace", buffering=1) as out:
            return job.result(out.write)

    def ask(request: str) -> str:
        if script.is_calling:
            raise Error("Cannot evaluate or save in a reward function: the step has not ended (do so in a callback)")
        return reply(request)

    start = functools.partial(job.start, order, "STEERS" if follow else "WAITS", script.functions, interface, collector.raised)
    with (
        script.serving(job, start) as is_done,
        collector.forwarding(job.warn),
        watched(logged, job.abandon, job.report, functools.partial(job.call, "ask"), is_done) as reply,
    ):
        if follow:
            follow(Steps(ask, order.spark, job.folder))
            job.call("release")
    is_uri = order.folder.startswith("file:") and not order.is_numbered
    return Model._of_training(order.spark, f"file:{job.folder.removeprefix('file:')}" if is_uri else job.folder)
