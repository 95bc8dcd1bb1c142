"""Runs that go on without the program that started them: listing them, and attaching to one."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from datetime import datetime, timezone
from typing import Any

from pyspark.sql import DataFrame

from waggle._jobs import Job
from waggle._params import PathLike, plain
from waggle._tables import any_session
from waggle._transport import call
from waggle.model import Model
from waggle.watching import new_screen, plain_interrupts

_SCHEMA = "id string, state string, step int, reward double, submitted timestamp, folder string, message string"


class Run:
    """A run that `submit` has started, or any run of a Spark Connect server.

    Attributes:
        id: What `waggle.attach` takes, in any client of the server.
        folder: The run folder, as a path of the server.
    """

    def __init__(self, run_id: PathLike, fitted: Callable[[Model], Model] = lambda model: model) -> None:
        self._fitted = fitted
        status = call(any_session(), "runs.status", plain(run_id))
        self.id: str = status["id"]
        self.folder: str = status["folder"]

    def __repr__(self) -> str:
        return f"waggle.attach({self.id!r})"

    @property
    def state(self) -> str:
        """One of preparing, queued, running, finished, failed, cancelled and stopped."""
        return str(call(any_session(), "runs.status", self.folder)["state"])

    @property
    def step(self) -> int:
        """The latest step that has ended, or 0."""
        return int(call(any_session(), "runs.status", self.folder)["step"])

    @property
    def metrics(self) -> DataFrame:
        """The metrics so far, with one row per step."""
        table: DataFrame = call(any_session(), "runs.metrics", self.folder)
        return table

    def report(self) -> str:
        """Returns the report so far as HTML; empty before the first step has ended."""
        return self._job().report()

    def wait(self, timeout: float | None = None) -> Model:
        """Shows the progress until the run ends, and returns its model. Ctrl-C ends only the waiting.

        Raises:
            waggle.Error: If the run has failed, or was cancelled or stopped.
            TimeoutError: If it has not ended after about `timeout` seconds. It goes on.
        """
        job = self._job()
        screen, deadline = new_screen(job.report), time.monotonic() + (math.inf if timeout is None else timeout)

        def show(text: str) -> None:
            screen.show(text)
            if time.monotonic() > deadline and not job.has_ended:
                raise TimeoutError(f"The run {self.id} has not ended after {timeout} s")

        with plain_interrupts():
            screen.end(job.result(show))
        return self._fitted(Model._of_training(job.connection.spark, self.folder))

    def cancel(self) -> None:
        """Stops the run, and waits until it has saved a checkpoint for `waggle.resume`. A run that has ended is left as it is."""
        job = self._job()
        job.call("cancel")
        while not job.has_ended:
            job.poll()

    def _job(self) -> Job:
        job = Job(any_session())
        job.attach(self.folder)
        return job


def attach(run_id: PathLike) -> Run:
    """Returns a run by its id or its folder, whichever client has started it. Raises Error if there is none."""
    return Run(run_id)


def runs() -> DataFrame:
    """Returns the server's runs, oldest first: id, state, latest step, its mean reward, time, folder, and any error."""
    spark = any_session()
    return spark.createDataFrame([_row(status) for status in call(spark, "runs.list")], _SCHEMA)


def _row(status: dict[str, Any]) -> tuple[Any, ...]:
    reward = None if status["reward"] is None else float(status["reward"])
    submitted = datetime.fromtimestamp(status["submitted"] // 1000, timezone.utc) if status["submitted"] else None
    return status["id"], status["state"], status["step"], reward, submitted, status["folder"], status["message"]
