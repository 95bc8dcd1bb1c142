"""A JVM with emulated GPUs and a Spark session, which many commands share."""

import json
import os
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import NamedTuple
from unittest import mock

from gpu.emulator.gpus import Gpus
from gpu.emulator.log import Counts, Log
from support.cli import Row, SharedJvm, from_jsonl, shared_jvm, to_jsonl

CPU = "none"


class Outcome(NamedTuple):
    """What a command returned and printed, and what it did on the GPUs."""

    code: int
    out: str
    err: str
    counts: Counts

    def succeeded(self) -> "Outcome":
        assert self.code == 0, f"exit code {self.code}\n{self.out}{self.err}"
        return self


class Trained(NamedTuple):
    """A finished run."""

    folder: Path
    outcome: Outcome

    @property
    def metrics(self) -> list[Row]:
        return from_jsonl((self.folder / "metrics.jsonl").read_text())


class Machine:
    """Runs commands one after another. Relative paths start at `folder`."""

    def __init__(self, waggle: SharedJvm, folder: Path, master: str) -> None:
        self.waggle = waggle
        self.jvm = waggle.jvm
        self.folder = folder
        self.master = master
        self.log = Log(folder / "log")
        settings = self.jvm.java.util.Collections.singletonMap("spark.ui.enabled", "false")
        context = self.jvm.org.waggle.driver.spark.SparkSessions.open("gpu", master, settings).sc()
        self.spark = self.jvm.org.apache.spark.sql.SparkSession.builder().sparkContext(context).getOrCreate()

    def select(self, gpu: int | str) -> None:
        """Sets the session's GPU, or `CPU`. A command shares the session only if its `--gpu` is the same."""
        self.spark.sparkContext().conf().set("spark.waggle.gpu", str(gpu))

    def execute(self, *arguments: object, rows: Iterable[Row] = ()) -> Outcome:
        """Runs `waggle ARGUMENTS` with rows on its standard input."""
        self.log.take()
        code, out, err = self.waggle.execute([str(argument) for argument in arguments], to_jsonl(rows).encode())
        return Outcome(code, out, err, self.log.take())

    def on_spark(self, *arguments: object, gpu: int | str = 0, rows: Iterable[Row] = ()) -> Outcome:
        """Runs a command that takes `--master` and `--gpu` in the shared session."""
        self.select(gpu)
        return self.execute(*arguments, "--master", self.master, "--gpu", gpu, rows=rows)

    def train(self, recipe: Row, *options: object, gpu: int | str = 0) -> Trained:
        """Trains a recipe in a new run folder, and asserts exit code 0."""
        descriptor, file = tempfile.mkstemp(".yaml", "recipe-", self.folder)
        with open(descriptor, "w") as stream:
            json.dump(recipe, stream, default=str)
        run = Path(file).with_suffix(".run")
        return Trained(run, self.on_spark("train", file, "--run", run, *options, gpu=gpu).succeeded())


@contextmanager
def machine(gpus: Gpus, folder: Path, master: str = "local[1]") -> Iterator[Machine]:
    """Starts a machine that works and logs in a folder."""
    with ExitStack() as stack:
        with mock.patch.dict(os.environ, gpus.environment(folder / "log")):
            waggle = stack.enter_context(shared_jvm(folder))
        yield Machine(waggle, folder, master)
