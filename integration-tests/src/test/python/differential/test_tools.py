"""Generated tools, calls, results and reasoning give GRPOTrainer's observations, tokens and reward arguments."""

import asyncio
import datetime
import json
import re
from decimal import Decimal
from pathlib import Path
from runpy import run_path
from typing import Any

import pyarrow.parquet as pq
import pytest
from datasets import Dataset
from hypothesis import given
from trl import GRPOConfig, GRPOTrainer

from differential import tools_cases
from differential.batches import batches, multiplier
from differential.tools_cases import Case
from support.cli import SPARK, Row, SharedJvm, to_jsonl
from support.differences import intended
from support.tool_models import save_scripted_model

CASES = 40
MAX_TOKENS = 2000
# One training run each, which plays half of CASES.
TEMPLATES = ["qwen2_5", "qwen3"] * multiplier()


@pytest.fixture(scope="module")
def cases() -> list[Case]:
    """One training step plays many cases, so they are drawn first."""
    drawn: list[Case] = []

    @batches(4 * CASES)
    @given(tools_cases.cases())
    def draw(case: Case) -> None:
        drawn.append(case)

    draw()
    return drawn[::4]  # Neighbours are often variations of each other.


class ScriptedTrainer(GRPOTrainer):
    """Takes the turns of the scripted model without running it."""

    scripts: dict[str, list[str]]

    def _generate_single_turn(self, prompt_ids: list[list[int]], *others: Any, **keywords: Any) -> tuple[Any, None, None]:
        tokenizer, turns = self.processing_class, []
        for text in tokenizer.batch_decode(prompt_ids):
            script = next(script for word, script in self.scripts.items() if word in text)
            turn = script[text.count("<|im_start|>assistant") - 1]
            turns.append([tokenizer.convert_tokens_to_ids(turn), tokenizer.eos_token_id])
        return turns, None, None


def played_by_trl(policy: Path, scripts: dict[str, list[str]], file: Path, rows: list[Row]) -> list[Row]:
    code = run_path(str(file))
    sizes = {"num_generations": 2, "per_device_train_batch_size": 2 * len(rows), "max_completion_length": MAX_TOKENS}
    config = GRPOConfig(str(file.parent), use_cpu=True, bf16=False, report_to=[], **sizes)
    trainer = ScriptedTrainer(str(policy), code["parsed"], config, Dataset.from_list(rows), environment_factory=code["factories"])
    trainer.scripts = scripts
    loop = asyncio.new_event_loop()
    asyncio.set_event_loop(loop)  # As in a new process, whatever other tests have done.
    batch = trainer._generate_and_score_completions([row for row in rows for _ in range(2)])
    loop.close()
    asyncio.set_event_loop(None)
    kept, prompted = batch["completion_mask"].bool(), batch["prompt_mask"].bool()
    return [
        {
            "prompt_tokens": batch["prompt_ids"][i][prompted[i]].tolist(),
            "completion_tokens": batch["completion_ids"][i][kept[i]].tolist(),
            "trained": batch["tool_mask"][i][kept[i]].bool().tolist(),
            "reward": trainer._logs["rewards"]["parsed"][i],
            "parsed": trainer._logs["extra"]["parsed"][i],
        }
        for i in range(0, 2 * len(rows), 2)
    ]


def played_by_waggle(waggle: SharedJvm, policy: Path, file: Path, rows: list[Row]) -> list[Row]:
    folder, code = file.parent, {"type": "trl", "file": str(file)}
    (folder / "rows.jsonl").write_text(to_jsonl(rows))
    with intended("async-tool-order"):
        keys = {
            "environment": code | {"factory": "factories", "async-calls": "last", "workers": 6},
            "rewards": {"parsed": code | {"function": "parsed"}, "as_text": code | {"function": "as_text", "messages": "text"}},
            "episodes": {"max-prompt-tokens": MAX_TOKENS},
        }
    phase = {"type": "grpo", "steps": 1, "problems": len(rows), "allocator": {"group-size": 2}}
    keys |= {
        "models": str(policy),
        "task": {"path": str(folder / "rows.jsonl"), "held-out": 0},
        "engine": {"lanes": 1, "rollout-lanes": 1, "slots": 12, "precision": "float32"},
        "phases": [phase | {"sampler": {"settings": {"max-tokens": MAX_TOKENS}}}],
    }
    (folder / "recipe.yaml").write_text(json.dumps(keys))
    status, out, err = waggle.execute(["train", str(folder / "recipe.yaml"), "--run", str(folder / "run"), *SPARK], b"")
    assert status == 0, out + err
    return pq.read_table(folder / "run/rollouts").to_pylist(maps_as_pydicts="strict")


def evaluated(text: str) -> Any:
    return eval(text, {"datetime": datetime, "Decimal": Decimal})


def typed(messages: list[Row]) -> str:
    """Python takes 1, 1.0 and True for equal. The order of a message's keys does not matter."""
    return repr([sorted(message.items()) for message in messages])


def renders_as_text(result: Any, template: str) -> bool:
    """Qwen3's template drops a list. Qwen2.5's prints text blocks with their keys, and a date or bytes as a placeholder."""
    return isinstance(result, str) or (template == "qwen2_5" and not re.search(r"'type': 'text'|\bb['\"]|\w\(", str(result)))


def compare(sample: Row, expected: Row, script: list[str], template: str) -> None:
    prompt, messages, state = evaluated(sample["extra"]["parsed"])
    their_prompt, their_messages, their_state = evaluated(expected["parsed"])
    assert typed(messages) == typed(their_messages)
    assert (prompt, state, sample["reward"]) == (their_prompt, their_state, expected["reward"])
    assert sample["prompt_tokens"] == expected["prompt_tokens"]
    results = [message["content"] for message in their_messages if message["role"] == "tool"]
    with intended("tool-list-observations"):
        compared = ["completion_tokens", "trained"] if all(renders_as_text(result, template) for result in results) else []
    for key in compared:
        assert repr(sample[key]) == repr(expected[key]), their_messages
    as_text = evaluated(sample["extra"]["as_text"])
    assert all(isinstance(message["content"], str) for message in as_text)
    assert as_text[-1] == {"role": "assistant", "content": script[-1]}


@pytest.mark.parametrize(("part", "template"), list(enumerate(TEMPLATES)))
def test_episodes_equal_those_of_grpo_trainer(
    waggle: SharedJvm, tmp_path: Path, cases: list[Case], part: int, template: str
) -> None:
    own = cases[part :: len(TEMPLATES)]
    scripts = {f"#{n}#": [turn.text(f"{n}.{k}") for k, turn in enumerate(case.turns)] for n, case in enumerate(own)}
    rows = [{"prompt": [{"role": "user", "content": word}], "environment": str(n), "case": n} for n, word in enumerate(scripts)]
    policy = save_scripted_model(tmp_path / "policy", scripts, template)
    file = tmp_path / "generated.py"
    file.write_text(tools_cases.module_source(own), encoding="utf-8")

    samples = played_by_waggle(waggle, policy, file, rows)
    expected = played_by_trl(policy, scripts, file, rows)

    assert len(samples) == 2 * len(own)
    for sample in samples:
        word = evaluated(sample["extra"]["parsed"])[0][0]["content"]
        compare(sample, expected[list(scripts).index(word)], scripts[word], template)
