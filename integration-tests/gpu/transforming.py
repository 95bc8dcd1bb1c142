"""Prints a line of JSON with what `transform` adds on the GPU, and one for the CPU: JARS MODEL REWARD_MODEL LOG."""

import json
import sys
from pathlib import Path

import waggle
from pyspark.sql import SparkSession

from gpu.emulator.log import Log

jars, model, reward_model, log_folder = sys.argv[1:]
reward = {"type": "model", "model": reward_model}
log = Log(Path(log_folder))
for gpu in ("0", "none"):
    settings = {"spark.driver.extraClassPath": jars, "spark.ui.enabled": "false", "spark.waggle.gpu": gpu}
    spark = SparkSession.builder.master("local[2]").config(map=settings).getOrCreate()
    rows = spark.range(0, 8, 1, 2).selectExpr("concat('What is ', id, ' + 1?') AS prompt", "string(id) AS completion")
    prompts, writer = rows.drop("completion"), waggle.Model.load(model)
    tables = {
        "greedy": writer.transform(prompts, max_tokens=6),
        "sampled": writer.transform(prompts, max_tokens=6, temperature=1, top_k=3, n=2),
        "labels": writer.transform(prompts, labels=["yes", "no", "dog"]),
        "searched": writer.transform(prompts, max_tokens=4, top_k=3, sampler={"type": "best-of-n", "n": 2}, reward=reward),
        "scores": writer.score(rows, "prompt", "completion"),
    }
    result = {"launches": {}}
    for name, table in tables.items():
        result[name] = [row["score" if name == "scores" else "answer"] for row in table.collect()]
        result["launches"][name] = log.take().launches
    print(json.dumps(result))
    spark.stop()
