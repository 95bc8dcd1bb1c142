"""Prints a line of JSON with what fits a GPU of 22.5 GiB in Python, and the errors of what does not: JARS MODEL THIN_MODEL."""

import json
import sys
from collections.abc import Callable

import waggle
from pyspark.sql import DataFrame, SparkSession

jars, model, thin_model = sys.argv[1:]
settings = {"spark.driver.extraClassPath": jars, "spark.ui.enabled": "false", "spark.driver.memory": "2g"}
spark = SparkSession.builder.master("local[8]").config(map=settings).getOrCreate()


def rows(tasks: int) -> DataFrame:
    return spark.range(0, 256, 1, tasks).selectExpr("concat('What is ', id, ' + 1?') AS prompt")


def error(work: Callable[[], object]) -> str:
    try:
        work()
    except waggle.Error as failure:
        return str(failure)
    return ""


large, thin = waggle.Model.load(model), waggle.Model.load(thin_model)
crowded = waggle.Grpo(thin_model, "finished", steps=1, problems=32, max_tokens=20000, settings={"engine.slots": 256})
result = {
    "one task": len(large.transform(rows(1), max_tokens=512).collect()),
    "eight tasks": len(large.transform(rows(8), max_tokens=2048).collect()),
    "many slots in turns": len(large.transform(rows(8), max_tokens=2048, slots=32).collect()),
    "transform": error(thin.transform(rows(1), max_tokens=20000, slots=256).collect),
    "fit": error(lambda: crowded.fit(rows(1), "run")),
}
print(json.dumps(result))
