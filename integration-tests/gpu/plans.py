"""Trains models of real size for three steps without values, to compare their memory plans with what they allocate."""

import json
import re
import shutil
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from gpu import models
from gpu.emulator.gpus import Gpus
from gpu.machine import Machine, Outcome
from support.cli import Row, to_jsonl

GIB = 1 << 30
STEPS = 3
THIN = {"num_hidden_layers": 2, "hidden_size": 64, "intermediate_size": 192}
# One process has a GPU of each size, so that all cases share a JVM.
SIZES_GIB = (22, 44, 79, 3, 4, 6, 8, 11, 16)

# A finished run would write a checkpoint of gigabytes, so the reward ends the run when it scores one step too many.
# A failed run would save its last step, so the reward first puts a file where the folder of checkpoints belongs.
_REWARD = f"""
from pathlib import Path


def reward(completions, trainer_state, **kwargs):
    if trainer_state.global_step == {STEPS}:
        Path({{checkpoints!r}}).write_text("")
        raise RuntimeError("enough steps")
    return [float(i % 2) for i in range(len(completions))]
"""
# cuBLAS takes 32 MiB for each thread and stream, out of the tenth of the GPU that a plan leaves free.
_WORKSPACES_BYTES = 128 << 20
_PLAN = re.compile(r"needs up to ([\d.]+) GiB of GPU memory")


def gpus(*, graphs: bool = False) -> Gpus:
    """Returns the GPUs of `SIZES_GIB`."""
    return Gpus(memory_mib=tuple(1024 * size for size in SIZES_GIB), context_mib=300, values=False, graphs=graphs)


def gpu_of(gib: int) -> int:
    """Returns the index of the GPU with this much memory."""
    return SIZES_GIB.index(gib)


def prompts(count: int, tokens: int) -> list[str]:
    """Returns distinct prompts, each at most three tokens short of a length."""
    return [f"{i}" + "~" * (tokens - 4) for i in range(count)]


@dataclass(frozen=True)
class Case:
    """A GRPO run whose slots, micro-batches and offloading Waggle chooses.

    Attributes:
        training: full, lora or qlora.
        max_tokens: the KV cache has room for them. Up to 16 are sampled; with more, completions end at once, to save time.
        reference: none, base for the model without its adapter, or initial for a copy.
        reward_model: the shape of one, or empty.
        settings: further recipe values, by path.
        thin: shrinks the model to two narrow layers. Its vocabulary and its KV heads, which fill the GPU, stay.
    """

    shape: str
    training: str
    gib: int
    prompt_tokens: int
    max_tokens: int
    problems: int
    group: int = 8
    reference: str = "none"
    reward_model: str = ""
    settings: Row = field(default_factory=dict)
    thin: bool = False

    def __str__(self) -> str:
        sizes = f"{self.gib}g-{self.problems}x{self.group}x{self.prompt_tokens}+{self.max_tokens}"
        extras = [f"{self.reference}-reference" * (self.reference != "none"), self.reward_model and f"{self.reward_model}-reward"]
        return "-".join(filter(None, [self.shape, self.training, sizes, *extras]))

    def model(self) -> Path:
        return models.real_size(self.shape, ends=self.max_tokens > 16, **(THIN if self.thin else {}))

    def recipe(self, folder: Path) -> Row:
        """Writes the data and the reward to a folder, and returns the recipe."""
        (folder / "reward.py").write_text(_REWARD.format(checkpoints=str(folder / "run/checkpoints")))
        (folder / "data.jsonl").write_text(to_jsonl({"prompt": text} for text in prompts(self.problems, self.prompt_tokens)))
        policy = {"path": self.model(), "prompts": "plain"} | ({} if self.training == "full" else {"adapter": "lora"})
        rewards: Row = {"varied": {"type": "trl", "file": folder / "reward.py", "function": "reward"}}
        if self.reward_model:
            rewards["model"] = {"type": "model", "model": models.real_size(self.reward_model, classifier=True)}
        phase = {"type": "grpo", "steps": STEPS + 1, "problems": self.problems, "evaluate-every": 0}
        return {
            "models": {"policy": policy | ({"quantization": "nf4"} if self.training == "qlora" else {})},
            "task": {"path": folder / "data.jsonl", "max-tokens": self.prompt_tokens, "held-out": 0},
            "rewards": rewards,
            "evaluators": {},
            "checkpoints": {"every": "never"},
            "phases": [phase],
        }

    def options(self) -> list[str]:
        values: Row = {"phases[0].sampler.settings.max-tokens": self.max_tokens, "phases[0].allocator.group-size": self.group}
        if self.reference != "none":
            values |= {"phases[0].reference": self.reference, "phases[0].objective.kl-coefficient": 0.04}
        return [f"--set={path}={json.dumps(value, default=str)}" for path, value in (values | self.settings).items()]


class Attempt(NamedTuple):
    """A run that took its steps or failed."""

    outcome: Outcome
    metrics: list[Row]
    recipe: str

    @property
    def text(self) -> str:
        return self.outcome.out + self.outcome.err

    @property
    def planned_bytes(self) -> float:
        """The plan, rounded up by the precision in which it is printed."""
        found = _PLAN.search(self.text)
        assert found, self.text
        return (float(found[1]) + 0.05) * GIB

    def engine(self, key: str) -> int:
        """Returns a number that Waggle chose for the recipe's engine section."""
        found = re.search(rf"(?m)^engine:[\s\S]*?\b{key}: (\d+)", self.recipe)
        assert found, self.recipe
        return int(found[1])

    @property
    def is_accepted(self) -> bool:
        """Whether Waggle said before the first step that the plan fits the GPU."""
        return not re.search("Cannot run .* GiB of GPU memory|memory may run out.* GiB of GPU memory", self.text)

    @property
    def peak_bytes(self) -> int:
        """The most that the run allocated, besides what earlier commands have left in the process."""
        calls = self.outcome.counts.calls
        start = min(range(len(calls)), key=lambda i: calls[i].allocated_bytes)
        return max(call.peak_bytes for call in calls[start + 1 :]) - calls[start].allocated_bytes

    def assert_ran_within_plan(self) -> None:
        assert self.is_accepted, self.text
        assert "enough steps" in self.text, self.text
        assert [row["updates"] for row in self.metrics] == list(range(1, STEPS + 1))
        assert self.peak_bytes <= self.planned_bytes + _WORKSPACES_BYTES


def train(machine: Machine, case: Case, gpu: str = "") -> Attempt:
    """Trains a case, by default on the GPU of its size."""
    folder = Path(tempfile.mkdtemp(prefix="plan-", dir=machine.folder))
    (folder / "recipe.yaml").write_text(json.dumps(case.recipe(folder), default=str))
    outcome = machine.on_spark(
        "train", folder / "recipe.yaml", "--run", folder / "run", *case.options(), gpu=gpu or gpu_of(case.gib)
    )
    metrics, recipe = (
        file.read_text() if file.exists() else "" for file in (folder / "run/metrics.jsonl", folder / "run/recipe.yaml")
    )
    shutil.rmtree(folder)
    return Attempt(outcome, [json.loads(line) for line in metrics.splitlines()], recipe)
