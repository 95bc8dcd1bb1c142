"""Scores a model on prompts in IFEval's format, with greedy decoding.

Prints IFEval's four accuracies and their mean in percent, and the length and repetition of the answers.
"""

import argparse
import json
from pathlib import Path
from statistics import fmean, median
from typing import Any

import waggle
from rewards import MAX_REPETITION, check, repetition, words


def summary(rows: list[dict[str, Any]]) -> dict[str, float]:
    """Returns the figures for rows in IFEval's format that also have a `response`."""
    scores = [check(row["prompt"], row["response"], row["instruction_id_list"], row["kwargs"]) for row in rows]
    instructions = [len(row["instruction_id_list"]) for row in rows]
    accuracies = {
        "prompt_strict": 100 * fmean(score.binary_strict for score in scores),
        "instruction_strict": 100 * fmean([score.partial_strict for score in scores], instructions),
        "prompt_loose": 100 * fmean(score.binary_loose for score in scores),
        "instruction_loose": 100 * fmean([score.partial_loose for score in scores], instructions),
    }
    return {
        "prompts": len(rows),
        **accuracies,
        "mean": fmean(accuracies.values()),
        "median_words": median(len(words(row["response"])) for row in rows),
        "percent_repetitive": 100 * fmean(repetition(row["response"]) > MAX_REPETITION for row in rows),
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("model", help="a run, a model folder or a Hub id")
    parser.add_argument("prompts", type=argparse.FileType(encoding="utf-8-sig"), help="such as IFEval's input_data.jsonl")
    parser.add_argument("--answers", type=Path, help="also write the rows with their responses to this JSONL file")
    parser.add_argument("--max-tokens", type=int, default=512)
    options = parser.parse_args()

    rows = [json.loads(line) for line in options.prompts if line.strip()]
    waggle.session()
    prompts = [{"number": number, "prompt": row["prompt"]} for number, row in enumerate(rows)]
    model = waggle.Model.load(options.model)
    for result in model.transform(prompts, answer="response", max_tokens=options.max_tokens, precision="bfloat16").collect():
        if result.response is None:
            raise SystemExit(f"Prompt {result.number + 1} of {options.prompts.name} got no answer: {result.response_reason}")
        rows[result.number]["response"] = result.response
    if options.answers:
        options.answers.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")
    print(json.dumps({name: round(value, 1) for name, value in summary(rows).items()}))


if __name__ == "__main__":
    main()
