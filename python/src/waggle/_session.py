"""Starts a Spark session with Waggle's jars."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Mapping
from pathlib import PurePath

from pyspark import SparkContext
from pyspark.sql import SparkSession

from waggle._jvm import add_to_driver, has_waggle, java
from waggle.command import memory, use_huge_pages
from waggle.jars import HERE, jars


def session(**conf: object) -> SparkSession:
    """Returns a Spark session that has Waggle's jars: the running one, or else a new one.

    Args:
        conf: Spark settings. A key with dots is used as it is; in any other, underscores stand for dots, as in
            spark_master="local[4]". Jars in spark.jars are added to Waggle's.
    """
    settings = {spark_key(key): str(value).lower() if isinstance(value, bool) else str(value) for key, value in conf.items()}
    extra = [jar for jar in settings.pop("spark.jars", "").split(",") if jar]
    is_new = SparkContext._active_spark_context is None
    os.environ.setdefault("PYSPARK_DRIVER_PYTHON", sys.executable)
    if is_new:
        use_huge_pages()
        settings = _with_defaults(settings, extra)
    elif extra:
        add_to_driver(SparkContext._jvm, extra)
    builder = SparkSession.builder
    for key, value in settings.items():
        builder = builder.config(key, value)
    spark = builder.getOrCreate()
    java(spark)
    if is_new and str(spark.sparkContext.master).startswith("local") and "PYSPARK_PYTHON" not in os.environ:
        # PySpark's default, python3 on the PATH, is another interpreter in a virtual environment that isn't activated.
        spark.sparkContext.pythonExec = sys.executable
    return spark


def spark_key(keyword: str) -> str:
    """Converts a keyword to a Spark key, keeping the underscores of environment variables and of spark_catalog."""
    if "." in keyword:
        return keyword
    if variable := re.fullmatch(r"(\w+?_(?:executor|appMaster|driver)Env)_(\w+)", keyword):
        return f"{variable[1].replace('_', '.')}.{variable[2]}"
    return keyword.replace("_", ".").replace(".catalog.spark.catalog", ".catalog.spark_catalog")


def is_one_process(settings: Mapping[str, str], environment: Mapping[str, str]) -> bool:
    """Returns whether a new session is certain to run in local mode, before Spark has read its own configuration."""
    if "spark.master" in settings:
        return settings["spark.master"].partition("[")[0] == "local"
    return environment.keys().isdisjoint(
        {"MASTER", "PYSPARK_GATEWAY_PORT", "PYSPARK_SUBMIT_ARGS", "SPARK_CONF_DIR", "SPARK_HOME"}
    )


def _with_defaults(settings: dict[str, str], extra: list[str]) -> dict[str, str]:
    # Spark refuses two jars of one name, so the caller's copy of Waggle's wins.
    all_jars = list({PurePath(jar).name: jar for jar in [*jars(), *extra]}.values())
    if (jvm := SparkContext._jvm) is not None:
        # The JVM of a stopped session lives on, and spark.jars no longer reaches its class path.
        add_to_driver(jvm, extra if has_waggle(jvm) else all_jars)
    options = f'"-Dlog4j2.configurationFile={HERE / "log4j2.properties"}" {settings.get("spark.driver.extraJavaOptions", "")}'
    return {
        "spark.app.name": "waggle",
        # Spark's progress bars and warnings would break up the lines of a run.
        "spark.ui.showConsoleProgress": "false",
        # Spark's default of 1 GB holds no model.
        "spark.driver.memory": memory(),
        # After Ctrl-Z or a laptop's sleep, Spark would expire the only executor and later exit the JVM.
        **({"spark.storage.blockManagerHeartbeatTimeoutMs": "365d"} if is_one_process(settings, os.environ) else {}),
        **settings,
        "spark.driver.extraJavaOptions": options.strip(),
        "spark.jars": ",".join(all_jars),
    }
