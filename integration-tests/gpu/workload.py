"""Drives the engine through Java for chosen lengths, and compares what it allocates with what the plan reserves."""

import json
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import NamedTuple

from py4j.java_gateway import JavaObject, get_java_class

from gpu.emulator.log import Counts
from gpu.machine import Machine
from gpu.models import SHAPES

GIB = 2**30
# The plan does not list a model's few constants, such as its rotary frequencies.
_CONSTANTS_BYTES = 2**14
# The length of each prompt, and those of its completions.
Mix = list[tuple[int, list[int]]]


class Bytes(NamedTuple):
    """What the allocator handed out at most, and the plan's bound on that."""

    used: int
    planned: float


@dataclass(frozen=True)
class Setup:
    """A model of shapes.json and its engine settings, which default to those of a recipe on a GPU."""

    shape: str
    layers: int | None = None
    lora: int = 0
    quantization: str = "none"
    offload: str = "none"
    precision: str = "bfloat16"
    checkpointing: bool = True
    micro_batch_tokens: int = 8192
    head_chunk_tokens: int = 1024
    gpu: int = 0
    context: int | None = None
    span: int = 1

    @property
    def config(self) -> dict[str, object]:
        config = SHAPES[self.shape] | ({"max_position_embeddings": self.context} if self.context else {})
        return config | {"n_layer" if "n_layer" in config else "num_hidden_layers": self.layers} if self.layers else config

    @contextmanager
    def open(self, machine: Machine) -> Iterator["Workload"]:
        """Loads the model on one of the machine's GPUs."""
        idle = _idle_bytes(machine)
        java = self.java(machine)
        try:
            yield Workload(self, machine, java, idle)
        finally:
            java.close()

    def java(self, machine: Machine) -> JavaObject:
        """Returns a `GpuWorkload`, which the caller closes."""
        _define_classes(machine)
        common, engine = machine.jvm.org.waggle.common, machine.jvm.org.waggle.executor.engine
        settings = engine.ComputeSettings(
            machine.jvm.java.util.Arrays.asList(machine.waggle.array(machine.jvm.Object, range(self.gpu, self.gpu + self.span))),
            1,
            1,
            self.head_chunk_tokens,
            engine.Activations.RECOMPUTED if self.checkpointing else engine.Activations.KEPT,
            common.data.Precision.valueOf(self.precision.upper()),
            common.recipe.Offload.valueOf(self.offload.upper()),
            True,
        )
        quantization = common.recipe.Quantization.valueOf(self.quantization.upper())
        return machine.jvm.org.waggle.driver.run.memory.estimate.GpuWorkload(
            json.dumps(self.config), self.lora, quantization, settings
        )


class Workload:
    """An open model. `resident` covers its weights and gradient, and all other sizes exclude them."""

    def __init__(self, setup: Setup, machine: Machine, java: JavaObject, idle_bytes: int) -> None:
        self._setup, self._machine, self._java = setup, machine, java
        self._resting_bytes = self._counts(java.rest).calls[-1].allocated_bytes
        self.resident = Bytes(self._resting_bytes - idle_bytes, java.residentBytes() + _CONSTANTS_BYTES)

    def micro_batches(self, mix: Mix) -> list[JavaObject]:
        groups = "\n".join(" ".join(map(str, [prompt, *lengths])) for prompt, lengths in mix)
        return list(self._java.microBatches(groups, self._setup.micro_batch_tokens))

    def training(self, mix: Mix) -> Bytes:
        """Trains and scores each micro-batch of a mix."""
        # Its sizes and its number of scored tokens identify a batch well enough to skip its repetitions.
        batches = {(*batch.sizes(), batch.scored()): batch for batch in self.micro_batches(mix)}.values()
        counts = self._counts(lambda: [call(batch) for batch in batches for call in (self._java.train, self._java.score)])
        longest = max(prompt + max(lengths) for prompt, lengths in mix)
        return Bytes(counts.peak_bytes - self._resting_bytes, self._java.trainingBytes(self._setup.micro_batch_tokens, longest))

    def scoring(self, mix: Mix) -> Bytes:
        """Only scores each micro-batch of a mix, as a reference does."""
        batches = {(*batch.sizes(), batch.scored()): batch for batch in self.micro_batches(mix)}.values()
        counts = self._counts(lambda: [self._java.scoreOnly(batch) for batch in batches])
        longest = max(prompt + max(lengths) for prompt, lengths in mix)
        return Bytes(counts.peak_bytes - self._resting_bytes, self._java.scoringBytes(self._setup.micro_batch_tokens, longest))

    def gradient(self, mix: Mix) -> Counts:
        """Returns the counts of the forward and backward passes over a mix."""
        return self._counts(lambda: [self._java.train(batch) for batch in self.micro_batches(mix)])

    def decoding(self, slots: int, prompt: int, longest: int) -> Bytes:
        """Makes every call of a decoding session at its largest size. Includes the KV cache."""
        counts = self._counts(lambda: self._java.decode(slots, prompt, longest))
        return Bytes(counts.peak_bytes - self._resting_bytes, self._java.decodingBytes(slots, prompt, longest))

    def rollout(self, slots: int, prompt: int, longest: int, cache_mib: int) -> Counts:
        """Decodes as `decoding` does, with a limit on the cache, and without the gradient, which a run frees between updates."""
        return self._counts(lambda: self._java.decodeWithoutGradient(slots, prompt, longest, cache_mib))

    def sample(self, slots: int, cached_tokens: int, prompt: int, lengths: list[int]) -> tuple[JavaObject, Counts]:
        """Samples completions of these lengths by continuous batching, in groups of eight. Returns the mean batch sizes too."""
        self._machine.log.take()
        return self._java.sample(slots, cached_tokens, prompt, " ".join(map(str, lengths))), self._machine.log.take()

    def steps(self, count: int, slots: int, sampling: JavaObject) -> list[Counts]:
        """Returns the counts of each of a session's first steps."""
        session = self._java.session(slots, 9, 64)
        try:
            return [self._counts(lambda: self._java.step(session, sampling)) for _ in range(count)]
        finally:
            session.close()

    def _counts(self, action: Callable[[], object]) -> Counts:
        # A row's peak starts at what the previous row left allocated, which Java may have freed since.
        self._java.rest()
        self._machine.log.take()
        action()
        return self._machine.log.take()


def _idle_bytes(machine: Machine) -> int:
    """Returns the bytes that are allocated without a model, after a tiny one has made cuBLAS take its workspaces."""
    tiny = Setup("tiny", layers=1)
    java = tiny.java(machine)
    try:
        workload = Workload(tiny, machine, java, 0)
        workload.training([(2, [2])])
        workload.decoding(1, 2, 8)
        return Workload(tiny, machine, java, 0).resident.used - round(java.residentBytes())
    finally:
        java.close()


@cache
def _define_classes(machine: Machine) -> None:
    """Defines this folder's classes in the JVM's own class loader, where they can use what is private to a package."""
    jvm, out = machine.jvm, machine.folder / "classes"
    javac = Path(jvm.System.getProperty("java.home"), "bin/javac")
    options = ["-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", jvm.System.getProperty("java.class.path"), "-d", out]
    subprocess.run([javac, *options, *Path(__file__).parent.glob("*.java")], check=True)
    handles = jvm.java.lang.invoke.MethodHandles
    waggle = jvm.org.waggle
    neighbours = {
        "estimate": waggle.driver.run.memory.estimate.MemoryPlan,
        "gradient": waggle.executor.learn.gradient.MicroBatches,
    }
    for file in out.rglob("*.class"):
        handles.privateLookupIn(get_java_class(neighbours[file.parent.name]), handles.lookup()).defineClass(file.read_bytes())
