"""A Spark session with the real connectors, started with exactly the options that Waggle's warnings advise."""

import re
from collections.abc import Iterator

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from pyspark.sql import SparkSession
from waggle import session

from support.cli import LONG_LIVED, QUICK_START, SPARK, SharedJvm
from tables.lake import IVY_SETTINGS, RECIPE, Lake

LOGS = {"delta": "_delta_log/00000000000000000000.json", "iceberg": "metadata/v1.metadata.json"}


@pytest.fixture(scope="package")
def advice(waggle: SharedJvm, tmp_path_factory: pytest.TempPathFactory) -> dict[str, list[str]]:
    """Returns each format's options, from the warning of a JVM that has no connector."""
    folder = tmp_path_factory.mktemp("advice")
    for name, log in LOGS.items():
        (folder / name / log).parent.mkdir(parents=True)
        (folder / name / log).write_text("{}")
        pq.write_table(pa.table({"question": ["1+0=", "2+0="], "answer": ["1", "2"]}), folder / name / "rows.parquet")
    task = f"task={{type: dataset, path: {folder}, format: parquet, held-out: 0}}"
    code, out, err = waggle.execute(["check", str(RECIPE), "--set", task, *SPARK], b"")
    assert code == 2, out + err
    found = re.findall(
        r"in the (\w+) format, but is read as plain files.*? add (--packages [^)]*)\)", re.sub(r"\n#? *", " ", out + err)
    )
    assert {name for name, _ in found} == set(LOGS), out + err
    return {name: options.split() for name, options in found}


@pytest.fixture(scope="package")
def spark(advice: dict[str, list[str]], tmp_path_factory: pytest.TempPathFactory) -> Iterator[SparkSession]:
    settings = dict(word.split("=") for word in [*advice["delta"], *advice["iceberg"], IVY_SETTINGS] if "=" in word)
    started = session(
        **settings,
        spark_jars_packages=",".join(options[1] for options in advice.values()),
        spark_master="local[2]",
        spark_ui_enabled="false",
        spark_driver_extraJavaOptions=f"{QUICK_START} {LONG_LIVED} -XX:+UseSerialGC",
        spark_sql_warehouse_dir=tmp_path_factory.mktemp("warehouse"),
        spark_sql_shuffle_partitions=2,
        spark_databricks_delta_snapshotPartitions=1,
    )
    yield started
    started.stop()


@pytest.fixture(scope="package")
def lake(spark: SparkSession, tmp_path_factory: pytest.TempPathFactory) -> Lake:
    return Lake(spark, tmp_path_factory.mktemp("lake"))
