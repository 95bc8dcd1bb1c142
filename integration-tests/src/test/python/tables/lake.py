"""Writes Delta and Iceberg tables of sums with their real runtimes, and reads them with Waggle."""

from collections.abc import Iterable
from pathlib import Path

import pytest
from pyspark.sql import SparkSession
from waggle._files import table_or_files

from support.cli import SharedJvm

RECIPE = Path(__file__).with_name("sums.yaml")
IVY_SETTINGS = f"spark.jars.ivySettings={Path(__file__).with_name('ivysettings.xml')}"
FORMATS = ["delta", "iceberg"]


class Table:
    """A table whose row N has the question `N+0=`, the answer N, and the answer N + 100 in the column `checked`."""

    def __init__(self, spark: SparkSession, kind: str, root: Path, options: str) -> None:
        self.spark, self.kind, self.root = spark, kind, root
        self.name = f"delta.`{root}`" if kind == "delta" else f"lake.{root.name}"
        self.data = root if kind == "delta" else root / "data"
        spark.sql(
            f"CREATE TABLE {self.name} (question STRING, answer STRING, checked STRING, part STRING) USING {kind} {options}"
        )

    def sql(self, statement: str) -> None:
        self.spark.sql(statement.format(self.name))

    def append(self, numbers: Iterable[int], part: str = "a") -> None:
        self.sql("INSERT INTO {} VALUES " + ", ".join(f"('{n}+0=', '{n}', '{n + 100}', '{part}')" for n in numbers))

    def fail_append(self, numbers: range) -> None:
        """Appends with eight tasks, of which the last fails. Delta leaves the others' files behind."""
        rows = self.spark.range(numbers.start, numbers.stop, numPartitions=8).selectExpr(
            "concat(id, '+0=') question",
            f"if(id = {numbers[-1]}, raise_error('the disk is full'), string(id)) answer",
            "'0' checked",
            "'a' part",
        )
        with pytest.raises(Exception, match="the disk is full"):
            rows.write.format(self.kind).mode("append").save(str(self.root))


class Lake:
    """A folder of tables, and Waggle's commands in the session that has their connectors."""

    def __init__(self, spark: SparkSession, folder: Path) -> None:
        self.spark, self.folder = spark, folder
        self.waggle = SharedJvm(spark.sparkContext._gateway)
        for key, value in {"": "org.apache.iceberg.spark.SparkCatalog", ".type": "hadoop", ".warehouse": str(folder)}.items():
            spark.conf.set(f"spark.sql.catalog.lake{key}", value)

    def table(self, kind: str, name: str, options: str = "") -> Table:
        return Table(self.spark, kind, self.folder / f"{kind}_{name}", options)

    def check(self, data: Path | str, *options: str) -> str:
        """Returns all that `waggle check` prints about the data."""
        code, out, err = self.waggle.execute(["check", str(RECIPE), "--data", str(data), "--master", "local[2]", *options], b"")
        assert code == 0, out + err
        return out + err


def answers(path: Path | str) -> list[int]:
    """Returns the answers that Waggle's Python functions read from a path."""
    return sorted(int(row.answer) for row in table_or_files(path, "", exact=True).collect())
