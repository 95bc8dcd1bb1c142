"""Finds the running session, and gives the JVM of a classic one Waggle's classes and Python's environment."""

from __future__ import annotations

import functools
import os
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import pyspark
from pyspark.sql import SparkSession

from waggle import _migration, versions
from waggle._failures import translate_actions
from waggle._launch import SUBMIT_ARGUMENTS
from waggle._umask import umask
from waggle.errors import Error
from waggle.jars import jars

JavaObject = Any

GATEWAY = "org.waggle.service.call.Gateway"

# The jars that were added to a running JVM. Each later SparkContext must ship them too.
_attached: list[str] = []
# The context, environment, working folder, umask and jars that the JVM was last prepared for.
_prepared: list[object] = []


def is_remote(spark: SparkSession) -> bool:
    """Returns whether a session is a client of Spark Connect."""
    return ".connect." in type(spark).__module__


def remote_session() -> SparkSession | None:
    """Returns the Spark Connect session that the user has not stopped, if there is one. Its server may have ended it."""
    sessions = getattr(sys.modules.get("pyspark.sql.connect.session"), "SparkSession", None)
    known = [] if sessions is None else [sessions.getActiveSession(), sessions._default_session]
    return next((spark for spark in known if spark is not None), None)


def classic_context() -> Any:
    """Returns the running SparkContext, or None. pyspark-client lacks the class."""
    return pyspark.SparkContext._active_spark_context if hasattr(pyspark, "SparkContext") else None


def is_running() -> bool:
    """Returns whether Spark has been started and not stopped."""
    return remote_session() is not None or classic_context() is not None


def active() -> SparkSession:
    """Returns the running session; raises Error if there is none."""
    if not is_running():
        raise Error("No Spark session is running (call waggle.session() first)")
    return remote_session() or SparkSession.getActiveSession() or SparkSession.builder.getOrCreate()


def java(spark: SparkSession) -> JavaObject:
    """Returns a classic session's JVM, after adding Waggle's jars if it started without them."""
    jvm = spark._jvm
    # The tracker wandb attaches to a run that the script has opened.
    run = getattr(sys.modules.get("wandb"), "run", None)
    tracked = {} if run is None else {"WANDB_MODE": "disabled"} if run.disabled else {"WAGGLE_WANDB_RUN": run.id}
    environment = {**_launcher_variables(jvm), **os.environ, **tracked, "WAGGLE_PYTHON": sys.executable}
    try:
        folder = os.getcwd()
    except FileNotFoundError:
        folder = ""
    mask = umask()
    # Preparing takes over a hundred calls into the JVM.
    if _prepared != [spark.sparkContext, environment, folder, mask, *_attached]:
        _prepare(spark, jvm, environment, folder)
        _prepared[:] = [spark.sparkContext, environment, folder, mask, *_attached]
    return jvm


@functools.lru_cache(maxsize=1)
def _launcher_variables(jvm: JavaObject) -> dict[str, str]:
    """Returns the environment variables that only the JVM has, such as those of spark-env.sh."""
    variables = jvm.java.lang.System.getenv()
    names = jvm.java.lang.String.join("=", variables.keySet()).split("=")
    # The arguments name a file that existed only while the JVM started.
    own = set(names) - {*os.environ, SUBMIT_ARGUMENTS}
    return {name: value for name in own if (value := variables.get(name)) is not None}


def load_waggle(jvm: JavaObject) -> None:
    """Makes Waggle's classes available to the driver."""
    versions.check()
    if not has_waggle(jvm):
        add_to_driver(jvm, jars())
        if not has_waggle(jvm):
            raise _cannot_attach(jars())
    _migration.require_gateway(getattr(jvm, GATEWAY))


def _prepare(spark: SparkSession, jvm: JavaObject, environment: dict[str, str], folder: str) -> None:
    load_waggle(jvm)
    _add_to_executors(spark, _attached)
    translate_actions()
    jvm.org.waggle.common.storage.UserEnvironment.use(environment, folder, umask())


def has_waggle(jvm: JavaObject) -> bool:
    """Returns whether the driver can load Waggle's classes."""
    return type(getattr(jvm, "org.waggle.driver.table.TableModel")).__name__ == "JavaClass"


def add_to_driver(jvm: JavaObject, files: Sequence[str]) -> None:
    """Adds local jars to the class loader that spark-submit made for --jars, which all threads inherit."""
    mutable = jvm.java.lang.Class.forName("org.apache.spark.util.MutableURLClassLoader")
    loader, outermost = jvm.java.lang.Thread.currentThread().getContextClassLoader(), None
    while loader is not None:
        outermost = loader if mutable.isInstance(loader) else outermost
        loader = loader.getParent()
    for file in files:
        local = file.removeprefix("file:")
        if outermost is None or not os.path.exists(local):
            raise _cannot_attach(files)
        outermost.addURL(jvm.java.io.File(local).toURI().toURL())
        _attached.append(file)


def _add_to_executors(spark: SparkSession, files: Sequence[str]) -> None:
    """Ships the jars that the session doesn't have yet."""
    context = spark._jsc.sc()
    for file in files:
        if f"/{os.path.basename(file)}," not in context.listJars().mkString("", ",", ","):
            context.addJar(file)


def _cannot_attach(files: Sequence[str]) -> Error:
    return Error(
        f"Cannot add jars to the running JVM: {', '.join(files)} "
        "(attach them to the cluster or list them in spark.jars, then restart Python)"
    )


@contextmanager
def translated() -> Iterator[None]:
    """Raises Waggle's Java failures as Error, however Spark and Py4J have wrapped them."""
    try:
        yield
    except Exception as failure:
        cause = getattr(failure, "java_exception", None) or getattr(failure, "_origin", None)
        if cause is not None and has_waggle(jvm := versions.running_jvm()):
            message = getattr(jvm, "org.waggle.service.run.FailureMessages").known(cause)
            if message.isPresent():
                raise Error(message.get()) from None
        raise
