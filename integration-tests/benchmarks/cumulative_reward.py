"""Prints a Markdown table of a swarm comparison: mean ± standard error over seeds.

Cumulative reward is SAPO's measure (arXiv:2509.08721, §5): a node's mean reward in a round, summed over nodes and rounds.
The arms need a pass-at-k evaluator named held-out.
"""

import argparse
import json
from collections import defaultdict
from pathlib import Path

from reward_against_kl import cell


def totals(metrics: Path) -> tuple[float, float, float]:
    """Returns a run's final pass@1, and its cumulative reward without and with external groups."""
    lines = [json.loads(line) for line in metrics.read_text().splitlines()]
    rounds = [line for line in lines if "reward/mean" in line]
    nodes = len({key.split("/")[1] for line in rounds for key in line if key.startswith("node/")}) or 1
    own = sum(line["reward/mean"] for line in rounds)
    trained = sum(line.get("exchange/training_reward", line["reward/mean"]) for line in rounds)
    return lines[-1]["eval/held-out/pass@1"], nodes * own, nodes * trained


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("comparison", type=Path, help="the output folder of waggle compare")
    arms = defaultdict(list)
    for file in sorted(parser.parse_args().comparison.glob("*-seed-*/metrics.jsonl"), reverse=True):
        try:
            arms[file.parent.name.rpartition("-seed-")[0]].append(totals(file))
        except LookupError:
            parser.error(f"{file.parent} does not end with held-out/pass@1; let the comparison finish")
    if not arms:
        parser.error("the folder has no runs")
    print("| Arm | Held-out pass@1 | Cumulative reward, own groups | With external groups |\n|---|--:|--:|--:|")
    for arm, seeds in arms.items():
        accuracy, own, trained = map(list, zip(*seeds, strict=True))
        print(f"| {arm} | {cell(accuracy, 3)} | {cell(own, 1)} | {cell(trained, 1)} |")


if __name__ == "__main__":
    main()
