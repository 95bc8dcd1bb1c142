"""Steers a run in the JVM one step at a time."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from waggle._jvm import JavaObject, translated


@dataclass(frozen=True)
class Steps:
    """A run that waits after each step. Every method raises the run's error if it has failed.

    Attributes:
        ask: Sends a request of StepChannel and returns the reply, which is empty if the run has ended.
        folder: The JVM's RunFolder, and storage its Storage.
    """

    ask: Callable[[str], str]
    jvm: JavaObject
    storage: JavaObject
    folder: JavaObject

    def start(self) -> dict[str, Any]:
        """Waits until the run is ready to train, and returns its plan. Must be called first."""
        return dict(json.loads(self.ask("NEXT")))

    def train(self) -> dict[str, Any] | None:
        """Trains one step and returns its metrics, as in metrics.jsonl; None if the run has ended instead."""
        reply = self.ask("NEXT")
        return _metrics(reply) if reply else None

    def evaluate(self) -> dict[str, Any]:
        """Returns the metrics of the latest step, with those of its evaluation."""
        return _metrics(self.ask("EVALUATE"))

    def save(self) -> None:
        """Writes a checkpoint of the latest step."""
        self.ask("SAVE")

    def finish(self) -> None:
        """Makes the latest step the last."""
        self.ask("FINISH")

    def path(self, name: str) -> JavaObject:
        """Returns the Hadoop path of a file in the run folder."""
        return self.jvm.org.apache.hadoop.fs.Path(self.folder.root(), name)

    def read(self, name: str) -> str:
        """Returns a text file of the run folder; empty if there is none."""
        path = self.path(name)
        with translated():
            return bytes(self.storage.read(path)).decode() if self.storage.exists(path) else ""

    def write(self, name: str, text: str) -> None:
        """Replaces a text file of the run folder."""
        with translated():
            self.storage.replace(self.path(name), text.encode())

    def samples(self, step: int) -> list[dict[str, Any]]:
        """Returns the completions of a step, with the fields of StoredSample."""
        store = self.jvm.org.waggle.driver.store
        with translated():
            rows = store.RolloutReader(store.RolloutTable(self.storage, self.folder.rollouts())).samples(step, 2**31 - 1)
        return list(json.loads(self.jvm.com.fasterxml.jackson.databind.ObjectMapper().writeValueAsString(rows)))


def _metrics(reply: str) -> dict[str, Any]:
    parsed = json.loads(reply)
    return {name: float(value) for name, value in parsed["numbers"].items()} | {"step": parsed["step"]}
