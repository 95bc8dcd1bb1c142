"""Starts a Spark session with Waggle's jars."""

from __future__ import annotations

import os
import re
import sys
from collections.abc import Sequence

import pyspark
from pyspark.sql import SparkSession

from waggle._driver_memory import memory, use_huge_pages
from waggle._jvm import JavaObject, add_to_driver, has_waggle, java, load_waggle, remote_session, translated
from waggle._launch import start_jvm
from waggle._spark_conf import distinct_jars, spark_defaults
from waggle._transport import call
from waggle.errors import Error
from waggle.jars import HERE, jars
from waggle.versions import is_submitted


def session(*, gpu: int | str | Sequence[int] | None = None, **conf: object) -> SparkSession:
    """Returns a Spark session that has Waggle's jars: the running one, or else a new one.

    With the setting spark.remote or the variable SPARK_REMOTE, it is a session of that Spark Connect server.

    Args:
        gpu: The GPUs of a local session from now on: "all", an index, a list of indices, or "none" for the CPU. By
            default, a new session uses the first.
        conf: Spark settings. A key with dots is used as it is; in any other, underscores stand for dots, as in
            spark_master="local[4]". Jars in spark.jars are added to Waggle's.
    """
    settings = {spark_key(key): str(value).lower() if isinstance(value, bool) else str(value) for key, value in conf.items()}
    extra = [jar for jar in settings.pop("spark.jars", "").split(",") if jar]
    if "spark.remote" in settings or "SPARK_REMOTE" in os.environ or remote_session():
        if gpu is not None or extra:
            raise Error("Cannot set gpu or spark.jars in a Spark Connect session (pass --gpu or --jars to `waggle serve`)")
        return _connected(settings)
    if not hasattr(pyspark, "SparkContext"):
        raise Error("Cannot start Spark with pyspark-client (set SPARK_REMOTE to a server, such as sc://localhost:15002)")
    is_new = pyspark.SparkContext._active_spark_context is None
    if is_new and gpu == "none":
        # A cluster's executors read it only when they start.
        settings["spark.waggle.gpu"] = "none"
    os.environ.setdefault("PYSPARK_DRIVER_PYTHON", sys.executable)
    if is_new:
        use_huge_pages()
        _start_context(_with_launch_settings(settings, extra))
    elif extra:
        add_to_driver(pyspark.SparkContext._jvm, extra)
    spark = SparkSession.builder.config(map={} if is_new else {**settings}).getOrCreate()
    java(spark)
    if is_new and str(spark.sparkContext.master).startswith("local") and "PYSPARK_PYTHON" not in os.environ:
        # PySpark's default, python3 on the PATH, is another interpreter in a virtual environment that isn't activated.
        spark.sparkContext.pythonExec = sys.executable
    call(spark, "files.isLocalByDefault")  # The first call keeps the session's secrets out of Spark's event log.
    if gpu is not None:
        _select_gpus(spark, gpu)
    return spark


def _connected(settings: dict[str, str]) -> SparkSession:
    url = settings.pop("spark.remote", os.environ.get("SPARK_REMOTE"))
    if spark := remote_session():
        try:
            call(spark, "files.home")
        except Error:
            # Its server may have moved, or have another token now.
            if not url:
                raise
            spark.stop()
            spark = None
    if spark is None:
        spark = SparkSession.builder.remote(str(url)).getOrCreate()
        call(spark, "files.home")  # A wrong token or version is reported here.
    for key, value in settings.items():
        if re.match(r"spark\.(master|driver\.|executor|task\.)", key):
            raise Error(f"Cannot set {key} in a Spark Connect session (pass it to `waggle serve` with --conf)")
        spark.conf.set(key, value)
    return spark


def _select_gpus(spark: SparkSession, gpu: int | str | Sequence[int]) -> None:
    text = ",".join(map(str, gpu)) if isinstance(gpu, Sequence) and not isinstance(gpu, str) else str(gpu)
    with translated():
        java(spark).org.waggle.driver.spark.TaskGpus.select(spark._jsc.sc(), text or "[]")


def spark_key(keyword: str) -> str:
    """Converts a keyword to a Spark key, keeping the underscores of environment variables and of spark_catalog."""
    if "." in keyword:
        return keyword
    if variable := re.fullmatch(r"(\w+?_(?:executor|appMaster|driver)Env|spark_waggle_env)_(\w+)", keyword):
        return f"{variable[1].replace('_', '.')}.{variable[2]}"
    return keyword.replace("_", ".").replace(".catalog.spark.catalog", ".catalog.spark_catalog")


def _with_launch_settings(settings: dict[str, str], extra: list[str]) -> dict[str, str]:
    """Adds the settings that must be known before the JVM starts."""
    if (jvm := pyspark.SparkContext._jvm) is not None:
        # The JVM of a stopped session lives on, and spark.jars no longer reaches its class path.
        add_to_driver(jvm, extra if has_waggle(jvm) else distinct_jars([*jars(), *extra]))
    cluster = spark_defaults()
    options = (cluster | settings).get("spark.driver.extraJavaOptions", "")
    defaults = {
        "spark.app.name": cluster.get("spark.app.name", "waggle"),
        # Spark's progress bars and warnings would break up the lines of a run.
        "spark.ui.showConsoleProgress": "false",
        # Spark's default of 1 GB holds no model.
        "spark.driver.memory": memory(),
    }
    return {
        # Under spark-submit, the application already has its name and its heap.
        **({} if is_submitted() else defaults),
        **settings,
        "spark.driver.extraJavaOptions": f'"-Dlog4j2.configurationFile={HERE / "log4j2.properties"}" {options}'.strip(),
        "spark.jars": ",".join(distinct_jars([*jars(), *(extra or cluster.get("spark.jars", "").split(","))])),
    }


def _start_context(settings: dict[str, str]) -> None:
    """Starts the JVM, which knows the cluster's configuration, then a context with Waggle's defaults for the rest."""
    start_jvm(settings)
    jvm: JavaObject = pyspark.SparkContext._jvm
    load_waggle(jvm)
    # spark-submit has expanded the globs, and added the jars of --jars and spark.jars.packages.
    listed = f"{jvm.java.lang.System.getProperty('spark.jars', '')},{settings['spark.jars']}".split(",")
    all_jars = ",".join(distinct_jars(jar for jar in listed if "*" not in jar))
    with translated():
        conf = jvm.org.waggle.driver.spark.SparkDefaults.forSharedSession({**settings, "spark.jars": all_jars})
    pyspark.SparkContext(conf=pyspark.SparkConf(_jconf=conf))
