"""Runs a training in the JVM and shows its progress."""

from __future__ import annotations

import os
from collections.abc import Callable

from pyspark.sql import SparkSession

from waggle._jvm import JavaObject, java, translated
from waggle._params import PathLike
from waggle._tables import any_session
from waggle.model import Model
from waggle.watching import watched


def resume(run: PathLike) -> Model:
    """Resumes a run from its latest checkpoint, with the settings, data and code that it stored."""
    spark, folder = any_session(), os.fspath(run)
    training = java(spark).org.waggle.driver.table.TableTraining
    return train(spark, folder, lambda out, stop: training.resume(spark._jsparkSession, folder, out, stop))


def train(spark: SparkSession, folder: str, start: Callable[[JavaObject, JavaObject], str]) -> Model:
    """Calls start with a PrintStream and a StopSignal, and returns the model of the run that it wrote."""
    jvm = java(spark)
    stop = jvm.org.waggle.driver.stage.StopSignal.of(spark._jsc)

    def logged(file: str) -> str:
        out = jvm.java.io.PrintStream(file, "UTF-8")
        try:
            with translated():
                return start(out, stop)
        finally:
            out.close()

    watched(logged, stop.request, lambda: str(jvm.org.waggle.driver.table.TableTraining.page(spark._jsparkSession, folder)))
    model = Model(folder)
    model._trained_run = model.path
    return model
