"""Writes train.jsonl and validation.jsonl for ifeval.yaml: prompts in IFEval's format, each with a demonstration.

The model drafts answers to plain requests. Rules then edit each draft to follow one to three instructions, and IFEval's
checkers verify it. So the demonstrations teach the instructions in the model's own words.
"""

import argparse
import json
import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import islice, permutations
from pathlib import Path
from random import Random
from typing import Any

import waggle
from edits import EDITS, LAYOUTS, WEIGHTS, WORDING, Arguments, Draft
from if_verifiable.ifeval.instructions_registry import INSTRUCTION_CONFLICTS
from rewards import check, is_substantial

REPEAT = "combination:repeat_prompt"
VALIDATION_TOPICS = WORDING["topics"][9::10]
MAX_WORDS = 55


def write_drafts(model: str, per_topic: int, rng: Random) -> list[Draft]:
    """Samples answers to `per_topic` requests about each topic, and returns those with enough complete sentences."""
    requests = [
        {"topic": topic, "prompt": request.format(topic)}
        for topic in WORDING["topics"]
        for request in rng.sample(WORDING["requests"], per_topic)
    ]
    waggle.session()
    rows = waggle.Model.load(model).transform(requests, answer="draft", temperature=0.5, max_tokens=88, precision="bfloat16")
    drafts = [Draft(row.topic, row.prompt, sentences(row.draft)) for row in rows.collect()]
    return [draft for draft in drafts if len(draft.parts) >= 2 and is_substantial(draft.text, distinct_words=20)]


def sentences(text: str) -> list[str]:
    """Returns up to five complete sentences, without markup, headings or list numbers."""
    plain = " ".join(re.sub(r'(?m)^.*:\s*$|^\s*(\d+\.|-)|[*#"]', "", text).split()[:MAX_WORDS])
    return [part for part in re.split(r"(?<=[.!?]) ", plain) if part.endswith((".", "!", "?"))][:5]


def draw_types(rng: Random) -> list[str]:
    """Draws up to three compatible instruction types, in the order of their edits."""
    count = rng.choice([1, 2, 2, 3])
    chosen: list[str] = []
    for candidate in rng.choices(list(EDITS), [WEIGHTS.get(name, 4) for name in EDITS], k=10):
        pairs = permutations([*chosen, candidate], 2)
        if len(chosen) < count and not any(a in INSTRUCTION_CONFLICTS[b] or {a, b} <= LAYOUTS.keys() for a, b in pairs):
            chosen.append(candidate)
    return [name for name in EDITS if name in chosen]


def describe(name: str, arguments: Arguments, validation: bool, rng: Random) -> str:
    """Puts an instruction into words."""
    fields = dict(arguments)
    for key, value in arguments.items():
        if isinstance(value, list):
            fields[key] = rng.choice([", ", " and "]).join(map(rng.choice(['"{}"', "'{}'", "{}"]).format, value))
        elif key.endswith("relation"):
            (number,) = (other for other in arguments.values() if isinstance(other, int))
            fields["amount"] = rng.choice(WORDING["relations"][value]).format(number)
    wordings: list[str] = WORDING["instructions"][name]
    return (wordings[-1] if validation else rng.choice(wordings[:-1])).format(**fields)


def example(draft: Draft, validation: bool, rng: Random) -> dict[str, Any]:
    """Returns an unverified row for a draft."""
    types = draw_types(rng)
    # With a fixed number of sentences, the model learns when to close a quote, sign off or stop.
    answer = replace(draft, parts=draft.parts[: None if LAYOUTS.keys() & types else 2])
    arguments = [EDITS[name](answer, rng) for name in types]
    described = {name: describe(name, own, validation, rng) for name, own in zip(types, arguments, strict=True)}
    pieces = [text for name, text in described.items() if name != REPEAT]
    rng.shuffle(pieces)
    pieces.insert(0 if rng.random() < 0.85 else 1, draft.request)
    prompt = rng.choice([" ", " ", " ", "\n", "\n\n"]).join(pieces)
    if REPEAT in types:
        # What has to be repeated includes the other instructions, which are worded only now.
        arguments[types.index(REPEAT)] = {"prompt_to_repeat": prompt}
        answer.text = f"{prompt}\n\n{answer.text}"
        prompt += rng.choice(["\n", "\n\n"]) + described[REPEAT]
    return {"prompt": prompt, "completion": answer.text, "instruction_id_list": types, "kwargs": arguments}


def examples(drafts: list[Draft], validation: bool, rng: Random) -> Iterator[dict[str, Any]]:
    """Yields distinct prompts of one split whose demonstrations pass the checkers, without end."""
    own = [draft for draft in drafts if (draft.topic in VALIDATION_TOPICS) == validation]
    if not own:
        raise SystemExit("The model wrote no usable draft for one of the splits. Raise --drafts, or use a chat model.")
    seen = set()
    while True:
        row = example(rng.choice(own), validation, rng)
        scores = check(row["prompt"], row["completion"], row["instruction_id_list"], row["kwargs"])
        if scores.binary_strict and is_substantial(row["completion"]) and row["prompt"] not in seen:
            seen.add(row["prompt"])
            yield row


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="where to write the two files")
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-135M-Instruct", help="the model that drafts the answers")
    parser.add_argument(
        "--drafts", type=int, default=7, choices=range(1, len(WORDING["requests"]) + 1), metavar="N", help="per topic"
    )
    parser.add_argument("--rows", type=int, default=4000, help="training rows; validation gets a twentieth as many")
    options = parser.parse_args()

    drafts = write_drafts(options.model, options.drafts, Random(1))
    print(f"{len(drafts)} drafts are usable")
    options.folder.mkdir(parents=True, exist_ok=True)
    for split, count in (("train", options.rows), ("validation", max(1, options.rows // 20))):
        rows = islice(examples(drafts, split == "validation", Random(split)), count)
        (options.folder / f"{split}.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")


if __name__ == "__main__":
    main()
