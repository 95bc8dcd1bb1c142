"""Runs that go on without the program that started them: listing, following, cancelling and deleting them."""

from __future__ import annotations

import math
import time
from collections.abc import Callable, Iterator
from datetime import datetime, timezone
from typing import Any, cast

from pyspark.sql import DataFrame

from waggle._jobs import Job
from waggle._jvm import is_remote
from waggle._params import PathLike, plain
from waggle._tables import any_session
from waggle._transport import call
from waggle.errors import Error
from waggle.model import Model
from waggle.watching import new_screen, plain_interrupts

_SCHEMA = (
    "id string, state string, step int, reward double, submitted timestamp, folder string, message string, owner string, "
    "tags array<string>, priority int, model string, steps int, score double, metric string, warnings array<string>"
)
_LOG_POLL_SECONDS = 1


class Run:
    """A run that `submit` has started, or any run of a Spark Connect server. It can be the model of another.

    Attributes:
        id: What `waggle.attach` takes, in any client of the server.
        folder: The run folder, as a path of the server.
    """

    def __init__(self, run_id: PathLike, fitted: Callable[[Model], Model] = lambda model: model) -> None:
        self._fitted = fitted
        status = call(any_session(), "runs.status", plain(run_id))
        self.id: str = status["id"]
        self.folder: str = status["folder"]
        self._generation = status["generation"]

    def __repr__(self) -> str:
        return f"waggle.attach({self.id!r})"

    def __fspath__(self) -> str:
        return str(self._status()["folder"])

    @property
    def state(self) -> str:
        """One of preparing, queued, running, finished, failed, cancelled and stopped."""
        return str(self._status()["state"])

    @property
    def message(self) -> str:
        """What the run waits for, or why it has not finished; otherwise empty."""
        return str(self._status()["message"])

    @property
    def url(self) -> str | None:
        """The address of its live report, if `waggle serve` has one."""
        spark = any_session()
        return call(spark, "runs.page", cast(Any, spark).client.host, self.id) if is_remote(spark) else None

    @property
    def step(self) -> int:
        """The latest step that has ended, or 0."""
        return int(self._status()["step"])

    @property
    def metrics(self) -> DataFrame:
        """The metrics so far, with one row per step."""
        table: DataFrame = call(any_session(), "runs.metrics", plain(self))
        return table

    def report(self) -> str:
        """Returns the report so far as HTML; empty before the first step has ended."""
        return self._job().report()

    def log(self) -> str:
        """Returns what the run has printed so far, in all of its starts, with the time of each line."""
        return "".join(self._log(follows=False))

    def follow(self) -> Iterator[str]:
        """Yields the lines of the log from its start, without line breaks, until the run ends in any state."""
        for text in self._log(follows=True):
            yield from text.split("\n")[:-1]

    def _log(self, *, follows: bool) -> Iterator[str]:
        folder, offset = plain(self), 0
        while True:
            portion = call(any_session(), "runs.log", folder, offset)
            yield portion["text"]
            offset = portion["offset"]
            if portion["isLast"] or not (follows or portion["text"]):
                return
            time.sleep(0 if portion["text"] else _LOG_POLL_SECONDS)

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

    def delete(self) -> None:
        """Deletes the run's folder, with its models. Raises Error if it has not ended, or another run on the server needs it."""
        call(any_session(), "runs.delete", plain(self))

    def _status(self) -> dict[str, Any]:
        status: dict[str, Any] = call(any_session(), "runs.status", self.folder)
        if status["generation"] != self._generation:
            raise Error(f"Unknown run: {self.id} (it is gone, and its folder now has the run {status['id']})")
        return status

    def _job(self) -> Job:
        job = Job(any_session())
        job.attach(plain(self))
        return job


def attach(run_id: PathLike) -> Run:
    """Returns a run by its id or its folder, whichever client has started it. Raises Error if there is none."""
    return Run(run_id)


def runs() -> DataFrame:
    """Returns the server's runs, oldest first: state, progress, latest reward and held-out score, owner, tags and more."""
    spark = any_session()
    return spark.createDataFrame([_row(status) for status in call(spark, "runs.list")], _SCHEMA)


def _row(status: dict[str, Any]) -> tuple[Any, ...]:
    # NaN and infinity arrive as text.
    numbers = {name: float(status[name]) for name in ("reward", "score") if status[name] is not None}
    submitted = datetime.fromtimestamp(status["submitted"] // 1000, timezone.utc) if status["submitted"] else None
    values = status | numbers | {"submitted": submitted, "steps": status["steps"] or None}
    return tuple(values[column.split()[0]] for column in _SCHEMA.split(", "))
