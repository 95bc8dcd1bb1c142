"""Fits and applies a model on all GPUs from Python, and prints the GPUs that computed as JSON: JARS MODEL LOG."""

import json
import sys
from pathlib import Path

import waggle
from pyspark.sql import SparkSession

from gpu.emulator.log import Log

jars, model, log_folder = sys.argv[1:]
log = Log(Path(log_folder))
settings = {"spark.driver.extraClassPath": jars, "spark.ui.enabled": "false"}
SparkSession.builder.master("local[3]").config(map=settings).getOrCreate()

spark = waggle.session(gpu="all")
rows = spark.range(0, 12, 1, 3).selectExpr("concat(id, ' + 1 =') AS prompt", "string(id + 1) AS completion")
fitted = waggle.Sft(model, steps=1, batch_size=6, settings={"task.held-out": 0}).fit(rows, "run")
trained = log.take().of("forward_pass").gpus

waggle.session(gpu=[0, 2])
fitted.transform(rows.select("prompt"), max_tokens=2).collect()
print(json.dumps({"fit": sorted(trained), "transform": sorted(log.take().of("step").gpus)}))
