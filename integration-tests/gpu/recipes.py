"""Recipes of two steps on tiny models."""

from pathlib import Path

from gpu import image_models
from gpu.cache import cached
from gpu.models import reference
from support.cli import Row, to_jsonl

LORA: Row = {"adapter": "lora"}
QLORA: Row = LORA | {"quantization": "nf4"}
KL: Row = {"objective": {"kl-coefficient": 0.1}}
SHORT: Row = {"max-tokens": 4}
FILTERS: Row = {"settings": SHORT | {"top-k": 50, "top-p": 0.9, "min-p": 0.01, "min-tokens": 3}}
SUMS: Row = {"type": "addition", "min-operand": 1, "max-operand": 30, "max-sum": 60, "prompt": "{a}+{b}="}
ENGINE: Row = {"precision": "float32", "component-timeout-seconds": 300}
ENGINE |= {"lanes": 1, "rollout-lanes": 1, "threads-per-lane": 1, "threads-per-rollout-lane": 1, "shards": 1}
# Large enough for a wrong update to show in the second step.
OPTIMIZER: Row = {"learning-rate": 1e-3, "schedule": {"warm-up": 0}}
# Its weights dwarf the tokens and scores of a step.
WIDE: Row = {
    "type": "random-llama",
    "alphabet": "0123456789+=",
    "max-positions": 32,
    "hidden-size": 128,
    "intermediate-size": 512,
}


def recipe(
    phase: Row, model: str | Path = "llama", *, policy: Row | None = None, engine: Row | None = None, **top: object
) -> Row:
    """Returns a recipe for a folder or a model of architectures/catalog.py. `top` replaces top-level keys."""
    return {
        "models": {"policy": {"path": reference(model) if isinstance(model, str) else model, **(policy or {})}},
        "task": SUMS,
        "rewards": {"luck": "random"},
        "evaluators": {},
        "engine": ENGINE | (engine or {}),
        "phases": [{"steps": 2, "evaluate-every": 0, "optimizer": OPTIMIZER, **phase}],
        **top,
    }


def rl(method: str = "grpo", *, sampler: Row | None = None, phase: Row | None = None, **options: object) -> Row:
    sampling = {"problems": 3, "allocator": 4, "sampler": {"settings": SHORT, **(sampler or {})}}
    return recipe({"type": method, **sampling, **(phase or {})}, **options)


def wide(phase: Row | None = None, **engine: object) -> Row:
    """Returns three steps of GRPO on WIDE, with as many lanes as the default gives."""
    keys = {"problems": 8, "steps": 3, **(phase or {})}
    automatic = {key: value for key, value in ENGINE.items() if not key.endswith("lanes")}
    sizes = {"shards": 6, "slots": 8, "micro-batch-tokens": 64}
    return rl(phase=keys, models={"policy": WIDE}, checkpoints={"every": "never"}) | {"engine": automatic | sizes | engine}


def supervised(method: str, *, phase: Row | None = None, **options: object) -> Row:
    return recipe({"type": method, "batch-size": 6, **(phase or {})}, **options)


def distillation(model: str | Path, teacher: str | Path, beta: float = 1, **options: object) -> Row:
    folder = reference(teacher) if isinstance(teacher, str) else teacher
    keys = {"allocator": 1, "problems": 6, "objective": {"beta": beta}, "reference": {"model": str(folder)}}
    validation = {"loss": "always", "examples": 4}
    return rl("distillation", phase=keys, model=model, rewards={}, validation=validation, **options)


def episodes(**options: object) -> Row:
    turns = {"max-turns": 3, "max-turn-tokens": 3}
    return rl(sampler={"settings": {"max-tokens": 128}}, task="maze", environment="maze", episodes=turns, **options)


def images(pipeline: str, method: str = "", *, phase: Row | None = None, **options: object) -> Row:
    keys = {"type": method or image_models.PIPELINES[pipeline], "problems": 2, "allocator": 2, "sampler": {"steps": 3}}
    defaults = {"task": {"type": "prompts", "prompts": ["a red cat", "a dog"]}, "rewards": {"light": "brightness"}}
    return recipe(keys | {"mini-batches": 1} | (phase or {}), image_models.pipeline(pipeline), **defaults | options)


def dataset(rows: list[Row]) -> Path:
    text = to_jsonl(rows)
    return cached("rows", [text], lambda out: (out / "rows.jsonl").write_text(text)) / "rows.jsonl"


def reward_model(name: str) -> Row:
    return {"type": "model", "model": str(reference(name))}
