"""Measures whether the verified pairs that `waggle curate` retrieves help an LLM judge, on Banking77.

A pair has a query's intent as its chosen side, and a random other intent as its rejected side.
"""

import argparse
import csv
import json
import random
import subprocess
import tempfile
from collections import Counter
from pathlib import Path

LAUNCHER = Path(__file__).parents[2] / "waggle"
JUDGE = {
    "type": "judge",
    "question": "Decide whether the reply names the topic of this problem.",
    "prompt": "{question}\n\nProblem:\n{prompt}\nReply:\n{completion}\n\nIs this reply right? Answer yes or no.",
    "sampling": {"max-tokens": 8, "stop": [",", "."]},
}


def write_pairs(source: Path, count: int, out: Path) -> Path:
    draw = random.Random(1)
    with source.open(encoding="utf-8", newline="") as file:
        rows = [(row["text"], row["category"].replace("_", " ")) for row in csv.DictReader(file)]
    intents = {intent for _, intent in rows}
    pairs = [
        {"prompt": text, "chosen": own, "rejected": draw.choice(sorted(intents - {own}))}
        for text, own in draw.sample(rows, count)
    ]
    out.write_text("".join(json.dumps(pair) + "\n" for pair in pairs))
    return out


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("data", type=Path, help="the folder of Banking77's train.csv and test.csv")
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-360M-Instruct")
    parser.add_argument("--pairs", type=int, default=40)
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        pairs = write_pairs(options.data / "test.csv", options.pairs, folder / "pairs.jsonl")
        verified = write_pairs(options.data / "train.csv", 2000, folder / "verified.jsonl")
        # The reward always ties and the gold reward never does, so the judge gets every pair, with eight examples.
        (folder / "gold.py").write_text("def reward(completions):\n    return [1, 0]\n")
        rewards = ["--reward=finished", f"--gold={{type: python, file: '{folder}/gold.py'}}"]
        rewards.append("--judge=" + json.dumps(JUDGE | {"model": options.model}))
        for arm, more in (("without", []), ("with", ["--verified", verified])):
            subprocess.run([LAUNCHER, "curate", pairs, *rewards, *more, "--out", folder / arm], check=True)
            rows = [json.loads(line) for part in folder.glob(f"{arm}/*/*.jsonl") for line in part.read_bytes().splitlines()]
            outcomes = {1: "right", 0: "tied", -1: "wrong", None: "unreadable"}
            print(arm, "examples:", dict(Counter(outcomes[row["curation"].get("judge")] for row in rows)), flush=True)


if __name__ == "__main__":
    main()
