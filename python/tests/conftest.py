"""The Spark session that all tests share."""

from collections.abc import Iterator
from pathlib import Path

import pytest
import waggle
from pyspark.sql import SparkSession


@pytest.fixture(scope="session")
def spark() -> Iterator[SparkSession]:
    # The tests end before the JVM's optimizing compiler would pay off.
    options = "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m -XX:+UseSerialGC"
    options += " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
    options += " -Xms768m -XX:MetaspaceSize=384m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages"
    session = waggle.session(
        spark_master="local[2]",
        spark_ui_enabled="false",
        spark_driver_extraJavaOptions=options,
        spark_python_daemon_module="unzipped_daemon",
        spark_executorEnv_MLFLOW_DISABLE_TELEMETRY="true",
        spark_executorEnv_PYTHONPATH=Path(__file__).parent / "workers",
    )
    yield session
    session.stop()
