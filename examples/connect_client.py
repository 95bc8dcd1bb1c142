"""Submits a run to `waggle serve`, waits for it and downloads the model. It needs neither Java nor the server's disk."""

import argparse

import waggle
from pyspark.sql import SparkSession


def concise(completions: list[str], **columns: object) -> list[float]:
    return [-len(completion) / 100 for completion in completions]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--server", default="sc://localhost:15002")
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-135M-Instruct")
    parser.add_argument("--steps", type=int, default=10)
    parser.add_argument("--output", default="models/connect-client")
    options = parser.parse_args()

    spark = SparkSession.builder.remote(options.server).getOrCreate()
    sums = spark.sql("SELECT concat('What is ', id, ' + 1?') AS question, string(id + 1) AS answer FROM range(100)")
    run = waggle.Grpo(options.model, ["math", concise], steps=options.steps, problems=4, max_completion_length=32).submit(sums)

    # The run now belongs to the server. Another client could do the rest, knowing only its id.
    waggle.runs().show()
    waggle.attach(run.id).wait().download(options.output)


if __name__ == "__main__":
    main()
