"""Ranks GSM8K solutions with an LLM judge under RewardMATH's two protocols: one solution at a time, and pairwise.

It takes the first problems of which exactly one of the four solutions is correct.
"""

import argparse
import json
import subprocess
import tempfile
from pathlib import Path

LAUNCHER = Path(__file__).parents[2] / "waggle"
WRITERS = ["6b_finetuning", "6b_verification", "175b_finetuning", "175b_verification"]
JUDGE = {
    "type": "judge",
    "prompt": "Problem:\n{prompt}\n\n{completion}\n\n{question}",
    "sampling": {"max-tokens": 12, "stop": ["."]},
}
DIRECT = {"question": "Is this solution correct? Answer yes or no.", "sampling": {"max-tokens": 12, "stop": [",", "."]}}
PAIRWISE = {"question": 'Answer "yes, no" if only reply 1 is correct, or "no, yes" if only reply 2 is.', "compares": True}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("solutions", type=Path, help="example_model_solutions.jsonl of openai/grade-school-math")
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-360M-Instruct")
    parser.add_argument("--problems", type=int, default=20)
    options = parser.parse_args()
    problems = [json.loads(line) for line in options.solutions.read_bytes().splitlines()]
    problems = [problem for problem in problems if sum(problem[writer]["is_correct"] for writer in WRITERS) == 1]
    rows = [
        {
            "problem": problem["question"],
            "eval_solution": problem[writer]["solution"],
            "solution_type": "chosen" if problem[writer]["is_correct"] else "rejected",
        }
        for problem in problems[: options.problems]
        for writer in WRITERS
    ]
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "solutions.json")
        file.write_text(json.dumps(rows))
        for name, keys, flags in (("Direct", DIRECT, []), ("Pairwise", PAIRWISE, ["--pairwise"])):
            print(name, flush=True)
            judge = json.dumps(JUDGE | keys | {"model": options.model})
            subprocess.run([LAUNCHER, "evaluate", "--ranked", file, "--by-solution", "--reward", judge, *flags], check=True)


if __name__ == "__main__":
    main()
