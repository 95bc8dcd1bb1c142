"""Finds and validates the Spark and Java in use, by the rules of org.waggle.driver.spark.Versions."""

from __future__ import annotations

import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pyspark

from waggle.errors import Error

# Selects Java as Spark's scripts do: spark-env.sh may set JAVA_HOME.
JAVA = '. "${SPARK_CONF_DIR:-$SPARK_HOME/conf}/spark-env.sh" &>/dev/null; "${JAVA_HOME:+$JAVA_HOME/bin/}java"'


@dataclass(frozen=True)
class Versions:
    """A supported combination of Spark, Scala and Java. Constructing any other raises Error."""

    spark: str
    scala: str
    java: int

    def __post_init__(self) -> None:
        if not (self.scala.startswith("2.12") if self.is_spark_3 else re.match(r"4\.[0-3]\.", self.spark)):
            raise Error(
                f"Cannot run on Spark {self.spark} with Scala {self.scala}: use Spark 3.5 with Scala 2.12, or Spark 4.0 to 4.3"
            )
        supported = "17" if self.is_spark_3 else "17 or 21" if re.match(r"4\.[01]\.", self.spark) else "17, 21 or 25"
        if str(self.java) not in re.findall(r"\d+", supported):
            raise Error(f"Cannot run on Java {self.java} with Spark {self.spark}: set JAVA_HOME to Java {supported}")

    @property
    def is_spark_3(self) -> bool:
        return self.spark.startswith("3.5.")


def is_submitted() -> bool:
    """Returns whether spark-submit started this Python, so that the JVM is already running."""
    return "PYSPARK_GATEWAY_PORT" in os.environ


def running_jvm() -> Any:
    """Returns PySpark's JVM, or None if none has started. Under spark-submit it has, even before any session."""
    if not hasattr(pyspark, "SparkContext"):  # pyspark-client
        return None
    if is_submitted():
        pyspark.SparkContext._ensure_initialized()
    return pyspark.SparkContext._jvm


def check() -> Versions:
    """Returns the versions of PySpark's JVM, running or yet to start. Raises Error if they are unsupported."""
    # A YARN container has pyspark.zip, but no distribution around it.
    if (jvm := running_jvm()) is not None:
        return Versions(
            jvm.org.apache.spark.package.SPARK_VERSION(),
            jvm.scala.util.Properties.versionNumberString(),
            int(jvm.java.lang.System.getProperty("java.specification.version").removeprefix("1.")),
        )
    versions = installed(spark_home())
    major, minor = versions.spark.split(".")[:2]
    if not pyspark.__version__.startswith(f"{major}.{minor}."):
        raise Error(
            f"Cannot use PySpark {pyspark.__version__} with Spark {versions.spark} in SPARK_HOME: "
            f"run `pip install 'pyspark=={major}.{minor}.*'`, or unset SPARK_HOME"
        )
    return versions


def spark_home() -> Path:
    """Returns SPARK_HOME if it is set, else the Spark that PySpark belongs to."""
    package = Path(pyspark.__file__).parent
    # In a distribution the package is python/pyspark, and the jars are beside python.
    return Path(os.environ.get("SPARK_HOME") or (package if (package / "jars").is_dir() else package.parent.parent))


def installed(home: Path) -> Versions:
    """Returns the versions that a Spark distribution would start with. Raises Error if they are unsupported."""
    for jar in home.glob("jars/spark-core_*-*.jar"):
        scala, spark = jar.stem.removeprefix("spark-core_").split("-", 1)
        return Versions(spark, scala, _java(home))
    raise Error(f"Cannot find Spark in {home}: set SPARK_HOME to a distribution with jars/spark-core_*.jar, or unset it")


def _java(home: Path) -> int:
    environment = dict(os.environ, SPARK_HOME=str(home))
    output = subprocess.run(["bash", "-c", f"{JAVA} -version"], env=environment, capture_output=True, text=True).stderr
    version = re.search(r'version "(?:1\.)?(\d+)', output)
    if version is None:
        raise Error("Cannot find Java: install Java 25, or 17 for a Spark before 4.2, or set JAVA_HOME to it")
    return int(version[1])
