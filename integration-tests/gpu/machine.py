"""A JVM with emulated GPUs and a Spark session, which many commands share."""

import json
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple

from gpu.emulator.gpus import REAL, Gpus
from gpu.emulator.log import Counts, Log
from gpu.users import GPU_EXECUTORS, options
from support.cli import LAUNCHER, QUICK_START, ROOT, Row, SharedJvm, from_jsonl, shared_jvm, to_jsonl

CPU = "none"
FULL_FLOAT32 = Gpus(tf32=False)


class Outcome(NamedTuple):
    """What a command returned and printed, and what it did on the GPUs."""

    code: int
    out: str
    err: str
    counts: Counts

    def succeeded(self) -> "Outcome":
        assert self.code == 0, f"exit code {self.code}\n{self.out}{self.err}"
        return self

    def on_gpu(self) -> "Outcome":
        """Asserts that the command succeeded and, on the emulator, that it launched a kernel."""
        assert self.succeeded().counts.launches > 0 or REAL
        return self


class Trained(NamedTuple):
    """A finished run."""

    folder: Path
    outcome: Outcome

    @property
    def metrics(self) -> list[Row]:
        return from_jsonl((self.folder / "metrics.jsonl").read_text())

    @property
    def weights(self) -> list[bytes]:
        """The files of the last checkpoint's model."""
        files = sorted(max(self.folder.glob("checkpoints/step-*")).glob("policy/*.safetensors"))
        assert files, f"{self.folder} has no weights"
        return [file.read_bytes() for file in files]


class Machine:
    """Runs commands one after another. The GPUs log in `folder`."""

    def __init__(self, waggle: SharedJvm, folder: Path, master: str, settings: Mapping[str, str]) -> None:
        self.waggle = waggle
        self.jvm = waggle.jvm
        self.folder = folder
        self.master = master
        self.log = Log(folder / "log")
        self.settings = {"spark.ui.enabled": "false", **settings}
        conf = self.jvm.java.util.HashMap()
        conf.update(self.settings)
        context = self.jvm.org.waggle.driver.spark.SparkSessions.open("gpu", master, conf).sc()
        self.spark = self.jvm.org.apache.spark.sql.SparkSession.builder().sparkContext(context).getOrCreate()

    def select(self, gpu: int | str) -> None:
        """Sets the session's GPU, or `CPU`. A command shares the session only if its `--gpu` is the same."""
        self.spark.sparkContext().conf().set("spark.waggle.gpu", str(gpu))

    @contextmanager
    def limited_to(self, gpu_memory: str) -> Iterator[None]:
        """Makes the runs of the shared session plan for smaller GPUs, such as `200m`."""
        self.spark.sparkContext().conf().set("spark.waggle.gpuMemory", gpu_memory)
        try:
            yield
        finally:
            self.spark.sparkContext().conf().remove("spark.waggle.gpuMemory")

    def execute(self, *arguments: object, rows: Iterable[Row] = ()) -> Outcome:
        """Runs `waggle ARGUMENTS` with rows on its standard input."""
        self.log.take()
        code, out, err = self.waggle.execute([str(argument) for argument in arguments], to_jsonl(rows).encode())
        return Outcome(code, out, err, self.log.take())

    def on_spark(self, *arguments: object, gpu: int | str = 0, rows: Iterable[Row] = ()) -> Outcome:
        """Runs a command that takes `--master` and `--gpu` in the shared session. A cluster assigns its own GPUs."""
        if self.master.startswith("local-cluster"):
            # Spark extends the Java options, after which they would not match the session's.
            shared = {key: value for key, value in self.settings.items() if not key.endswith("JavaOptions")}
            return self.execute(*arguments, "--master", self.master, *options(shared), rows=rows)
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
    with shared_jvm(folder, **gpus.environment(folder / "log")) as waggle:
        yield Machine(waggle, folder, master, {})


@contextmanager
def cluster(
    driver: SharedJvm,
    executors: int,
    gpus_each: int,
    folder: Path,
    settings: Mapping[str, str] | None = None,
    *,
    gpus: Gpus = FULL_FLOAT32,
) -> Iterator[Machine]:
    """Starts executors with a core for each of their GPUs, which are like the one given. Each logs to a file of its own."""
    variables = replace(gpus, memory_mib=gpus.memory_mib * gpus_each).environment(folder / "log")
    # The workers are threads of the driver, so they would discover its GPUs.
    discovery = folder / "gpus.sh"
    discovery.write_text(f"#!/bin/sh\nCUDA_EMULATOR_GPUS={gpus_each} exec '{ROOT}/deploy/gpus.sh'\n")
    discovery.chmod(0o755)
    # These executors have the launcher's class path, so they can share its archive of loaded classes.
    archive = f"'-XX:SharedArchiveFile={LAUNCHER.parent}/.waggle/classes.jsa' -Xlog:cds*=off"
    own = {
        "spark.worker.resource.gpu.discoveryScript": str(discovery),
        "spark.executor.extraJavaOptions": f"{QUICK_START} {archive}",
        **{f"spark.{owner}.resource.gpu.amount": str(gpus_each) for owner in ("worker", "executor")},
        **{f"spark.executorEnv.{name}": value for name, value in variables.items()},
    }
    started = Machine(driver, folder, f"local-cluster[{executors},{gpus_each},1024]", GPU_EXECUTORS | own | dict(settings or {}))
    try:
        yield started
    finally:
        started.spark.stop()
