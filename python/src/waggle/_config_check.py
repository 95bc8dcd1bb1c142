"""Asks the engine whether it supports a model's config.json, without starting a Spark session."""

from __future__ import annotations

import functools
import os
import subprocess
import tempfile
from pathlib import Path

from waggle._jvm import load_waggle, remote_session
from waggle._spark_conf import spark_defaults
from waggle._transport import call
from waggle.errors import Error
from waggle.jars import jars
from waggle.versions import JAVA, running_jvm, spark_home

_CHECK = "org.waggle.executor.engine.config.ConfigCheck"
_JAVA_CHECK = (
    f'{JAVA} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx256m -cp "$SPARK_HOME/jars/*:$SPARK_DIST_CLASSPATH:$0" {_CHECK} "$@"'
)
_JAR_SETTINGS = ("spark.jars", "spark.jars.packages", "spark.driver.extraClassPath")


def objection(config: str, where: str) -> str | None:
    """Returns why the engine cannot run a model; None if it can, or if only a session could tell.

    Args:
        config: The text of config.json.
        where: What the message calls that file.
    """
    if remote := remote_session():
        return call(remote, "recipes.objection", config, where) or None
    if (jvm := running_jvm()) is not None:
        load_waggle(jvm)
        return getattr(jvm, _CHECK).objection(config, where) or None
    # Another jar may add an architecture.
    has_jars = any(map(spark_defaults().get, _JAR_SETTINGS)) or "PYSPARK_SUBMIT_ARGS" in os.environ
    return None if has_jars else _in_own_jvm(config, where) or None


@functools.lru_cache(maxsize=16)
def _in_own_jvm(config: str, where: str) -> str:
    """PySpark's JVM is not started, because the script may yet create a session that sets its heap and jars."""
    try:
        application = jars()[-1]
    except Error:
        # Starting the session reports an unsupported Spark or Java.
        return ""
    with tempfile.TemporaryDirectory() as folder:
        question, answer = Path(folder, "config.json"), Path(folder, "objection.txt")
        question.write_text(config, encoding="utf-8")
        command = ["bash", "-c", _JAVA_CHECK, application, str(question), where, str(answer)]
        subprocess.run(command, env=dict(os.environ, SPARK_HOME=str(spark_home())), capture_output=True)
        # If this JVM could not run, the session's makes the same check before the first step.
        return answer.read_text(encoding="utf-8") if answer.exists() else ""
