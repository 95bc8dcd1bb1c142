"""Runs a training in the JVM and shows its progress."""

from __future__ import annotations

import functools
import json
import threading
import uuid
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager

from pyspark.sql import SparkSession

from waggle import _rewards, _stored_code, _warnings
from waggle._jvm import JavaObject, hadoop_settings, java, translated
from waggle._messages import KEYWORD, Interface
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


class Stop:
    """Stops one thread's work, without cancelling the session's other jobs."""

    def __init__(self, spark: SparkSession) -> None:
        self._context = spark._jsc
        self._tag = f"waggle-{uuid.uuid4()}"
        self._signal = java(spark).org.waggle.driver.stage.StopSignal.of(self._context, self._tag)

    def for_this_thread(self) -> JavaObject:
        """Returns the StopSignal, which from now on cancels the Spark jobs of the calling thread."""
        self._context.addJobTag(self._tag)
        return self._signal

    def request(self) -> None:
        self._signal.request()


def resume(
    run: PathLike,
    *,
    num_train_epochs: float | None = None,
    max_steps: int | None = None,
    strict: bool | None = None,
    allow_warnings: str | Sequence[str] | None = None,
    reward: _rewards.Rewards | None = None,
) -> Model:
    """Resumes a run from its latest checkpoint, with the settings, data and code that it stored.

    It warns if the run's data files have changed, or if the script now defines one of the run's functions differently.

    Args:
        num_train_epochs, max_steps: A new total length for a run of one phase, which may have finished.
        strict, allow_warnings: Replace the run's own, as for an estimator.
        reward: The reward functions that ran in the script, in their order. By default they are looked up by name, and the
            executors call the stored copy of any that is missing.
    """
    spark = any_session()
    setting = java(spark).org.waggle.common.recipe.resolve.Setting
    changes = {"num_train_epochs": num_train_epochs, "max_steps": max_steps, "strict": strict, "allow_warnings": allow_warnings}
    overrides = [
        setting.named(keyword.replace("_", "-")).get().override(KEYWORD + keyword, json.dumps(plain(value)))
        for keyword, value in changes.items()
        if value is not None
    ]
    with _warnings.collected(_warnings.current()):
        folder = absolute(spark, run)
        stored = _stored_code.stored(spark, folder)
        given = _rewards.functions(reward)
        if unknown := given.keys() - {one["channel"] for one in stored}:
            raise Error(f"Invalid reward: {', '.join(sorted(unknown))} (must be a function that {folder} ran in the script)")
        now = _stored_code.given(reward, None, None) + _stored_code.redefined(
            one for one in stored if one["channel"] not in given
        )
        _stored_code.warn_of_changes(folder, stored, now, "fit a trainer in another run folder")
        others = {channel: one for channel, one in _stored_code.in_script(stored).items() if channel not in given}
        return resumed(run, Script(functions=given | others), overrides)


def resumed(
    run: PathLike, script: Script, overrides: Sequence[str] = (), follow: Follow | None = None, interface: Interface = COMMON
) -> Model:
    """Resumes a run, with overrides of the recipe keys that may change."""
    spark = any_session()
    folder = absolute(spark, run)
    start = functools.partial(
        java(spark).org.waggle.driver.table.TableTraining.resume, spark._jsparkSession, folder, [*overrides]
    )
    with exclusive():
        return train(spark, folder, start, follow, interface, script)


def train(
    spark: SparkSession,
    folder: str,
    start: Callable[[JavaObject, JavaObject, JavaObject], str],
    follow: Follow | None,
    interface: Interface,
    script: Script,
) -> Model:
    """Calls start with a RunConsole, a StopSignal and a StepListener, and returns the model of the run that it wrote.

    The run gets the warnings that this thread has collected, and those that it raises until the run ends.

    Args:
        folder: The run folder as the JVM reads it: a relative path starts at the JVM's working directory.
        follow: Steers the run from this thread. If it raises, the run stops with a checkpoint.
        interface: The names that the run's warnings use.
        script: Has the reward functions that the run calls on this thread. If one raises, the run stops as for follow.
    """
    jvm = java(spark)
    stop = Stop(spark)
    storage = jvm.org.waggle.common.storage.Storage(hadoop_settings(spark))
    collector = _warnings.current()
    with translated():
        written = storage.qualified(folder)

    def logged(file: str) -> str:
        with closing(channel), closing(jvm.java.io.PrintStream(file, "UTF-8")) as out, translated():
            console = jvm.org.waggle.driver.table.PythonWording.console(out, interface.to_json())
            with collector.forwarding(functools.partial(record, console)):
                return start(console, stop.for_this_thread(), channel)

    def record(console: JavaObject, warning: _warnings.RunWarning) -> None:
        # Python has shown it already.
        with translated():
            console.record(jvm.org.waggle.common.warning.Warning(warning.name, warning.message), 0)

    def interrupt() -> None:
        with closing(channel), closing(script.channel):
            stop.request()

    def page() -> str:
        return str(jvm.org.waggle.driver.table.TableTraining.page(spark._jsparkSession, folder))

    def ask(request: str) -> str:
        if script.is_calling:
            raise Error("Cannot evaluate or save in a reward function: the step has not ended (do so in a callback)")
        return reply(request)

    with script.serving(spark) as is_done:
        channel = jvm.org.waggle.driver.table.StepChannel(script.channel)
        with watched(logged, interrupt, page, channel.ask, is_done) as reply:
            if follow:
                follow(Steps(ask, jvm, storage, jvm.org.waggle.common.checkpoint.RunFolder(written)))
            channel.close()
    model = Model(
        written.toUri().getPath() if written.toUri().getScheme() == "file" and ":" not in folder else written.toString()
    )
    model._use_environment_of_run(spark)
    return model
