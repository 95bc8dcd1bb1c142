"""Tools have transformers' schemas, and an episode has GRPOTrainer's tokens, loss mask and reward arguments."""

import datetime
import enum
import json
import random
import sys
import typing
from runpy import run_path
from typing import Any, Literal

import pyarrow.parquet as pq
import pytest
from datasets import Dataset
from transformers.utils import DocstringParsingException, TypeHintParsingException, get_json_schema
from trl import GRPOConfig, GRPOTrainer

from support.cli import ROOT, SPARK, to_jsonl
from support.tool_models import save_tool_model

with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(ROOT / "executor/src/main/resources/org/waggle/executor/call/python")
    # A new file under src/main would make the launcher run Maven, perhaps while another suite does.
    patch.setattr(sys, "dont_write_bytecode", True)
    from waggle_worker.errors import UsageError
    from waggle_worker.results import as_json, decoded
    from waggle_worker.schemas import tool_schema


class Unit(enum.Enum):
    METRE = "m"
    DOZEN = 12


# The aliases of typing are other objects than the built-in types.
LIST, TUPLE, DICT, UNION = (getattr(typing, name) for name in ("List", "Tuple", "Dict", "Union"))
LEAVES = [int, float, str, bool, list, dict, tuple, Any, Unit, Literal["a", "b"], Literal[1, "x", None], LIST, DICT, TUPLE]
UNSUPPORTED = [bytes, set[int], tuple[int], tuple[int, ...]]
SUMMARIES = ["Does it.", "Does it.\n\nAt length:\n    with é and (brackets).", "\n    Does it.  "]
ENTRIES = [
    "{name}: A value.",
    "{name} (list[int], optional): A value: any.",
    "{name}:\n        On the next line,\n\n        note: and a third.",
    "{name}: Wrapped\n    without indentation.",
    '{name}: A drink (choices: [" tea", "coffee"])',
    "{name}: A size\n        (Choices: [1, 2])",
]
ENDINGS = [
    "",
    "\nReturns:\n    The result,\n    on two lines.",
    "Returns:\n    It.\nRaises:\n    KeyError: If.",
    "Raises: Never.",
]


def random_hint(draw: random.Random, depth: int = 2) -> Any:
    if depth == 0 or draw.random() < 0.4:
        return draw.choice(UNSUPPORTED if draw.random() < 0.02 else LEAVES)
    a, b = random_hint(draw, depth - 1), random_hint(draw, depth - 1)
    return draw.choice([list[a], LIST[a], dict[str, a], tuple[a, b], UNION[a, b], UNION[a, None], UNION[a, b, None], int | None])


def random_tool(draw: random.Random) -> Any:
    names = [f"p{number}" for number in range(draw.randrange(4))]
    required = draw.randint(0, len(names))
    scope = {}
    exec(f"def tool({', '.join(['self', *names[:required], *(name + '=1' for name in names[required:])])}): pass", scope)
    tool = scope["tool"]
    tool.__annotations__ = {name: random_hint(draw) for name in [*names, "return"] if draw.random() > 0.03}
    entries = "".join(f"    {draw.choice(ENTRIES).format(name=name)}\n" for name in names if draw.random() > 0.03)
    tool.__doc__ = draw.choice(SUMMARIES) + ("\n\nArgs:\n" + entries if entries else "\n") + draw.choice(ENDINGS)
    return draw.choice([tool, tool.__get__(object())])


def test_schemas_equal_those_of_transformers_including_the_order_of_keys():
    draw, refused = random.Random(1), 0
    for _ in range(2000):
        tool = random_tool(draw)
        try:
            expected = json.dumps(get_json_schema(tool))
        except (DocstringParsingException, TypeHintParsingException):
            refused += 1
            with pytest.raises(UsageError):
                tool_schema(tool)
        else:
            assert json.dumps(tool_schema(tool)) == expected, tool.__doc__
    assert 100 < refused < 500


SHOP = '''
def convert(amount: float, currency: str = "EUR") -> float:
    """Converts dollars.

    Args:
        amount: The amount.
        currency: The target (choices: ["EUR", "JPY"])
    """

class Shop:
    def reset(self, stock, **row):
        self.stock = stock
        return f" We have {stock + 1} kinds."

    def take(self, item: str) -> dict:
        """Takes an item from the shelf.

        Args:
            item: Its name.

        Returns:
            What is left.
        """
        self.stock -= 1
        if self.stock < 0:
            raise KeyError(item)
        return {"left": self.stock, "of": "thé"}

    async def close(self):
        """Leaves the shop."""

    def get_reward(self):
        return self.stock

def seen(prompts, completions, environments, log_extra, **columns):
    log_extra("seen", [repr([*row[:2], row[2].stock]) for row in zip(prompts, completions, environments)])
    return [len(completion) for completion in completions]
'''


def test_an_episode_equals_that_of_grpo_trainer(waggle, tmp_path):
    policy = save_tool_model(tmp_path / "policy", {"name": "take", "arguments": {"item": "tea"}}, words=2)
    row = {"prompt": [{"role": "user", "content": "Buy tea."}], "stock": 1}
    file = tmp_path / "shop.py"
    file.write_text(SHOP, encoding="utf-8")
    (tmp_path / "rows.jsonl").write_text(to_jsonl([row]))
    keys = {
        "models": str(policy),
        "task": {"path": str(tmp_path / "rows.jsonl"), "held-out": 0},
        "environment": {
            "type": "trl",
            "file": str(file),
            "tools": ["convert"],
            "factory": "Shop",
            "max-tool-calling-iterations": 2,
        },
        "rewards": {"seen": {"type": "trl", "file": str(file), "function": "seen"}, "Shop": "environment"},
        "engine": {"lanes": 1, "rollout-lanes": 1, "slots": 4},
        "phases": [{"type": "grpo", "steps": 1, "problems": 1, "allocator": {"group-size": 2}}],
    }
    (tmp_path / "recipe.yaml").write_text(json.dumps(keys))

    waggle("train", tmp_path / "recipe.yaml", "--run", tmp_path / "run", *SPARK)

    code = run_path(str(file))
    settings = GRPOConfig(str(tmp_path), use_cpu=True, bf16=False, report_to=[], num_generations=2, max_tool_calling_iterations=2)
    trainer = GRPOTrainer(
        str(policy), code["seen"], settings, Dataset.from_list([row]), tools=[code["convert"]], environment_factory=code["Shop"]
    )
    expected = trainer._generate_and_score_completions([row, row])
    sample = pq.read_table(tmp_path / "run/rollouts").to_pylist(maps_as_pydicts="strict")[0]
    assert sample["prompt_tokens"] == expected["prompt_ids"][0].tolist()
    assert sample["completion_tokens"] == expected["completion_ids"][0].tolist()
    assert sample["trained"] == expected["tool_mask"][0].bool().tolist()
    assert sum(sample["trained"]) == 3 * 4
    assert sample["rewards"] == {name: values[0] for name, values in trainer._logs["rewards"].items()} == {"seen": 5, "Shop": -1}
    assert eval(sample["extra"]["seen"]) == eval(trainer._logs["extra"]["seen"][0])


def test_a_returned_time_keeps_its_pass_through_a_repeated_hour():
    times = [datetime.datetime(2026, 10, 25, 2, 30, fold=1), datetime.time(2, 30, fold=1), datetime.time(2, 30)]

    assert repr(decoded(json.loads(as_json(times)))) == repr(times)
