"""A table's folder gives the rows that its connector gives."""

import shutil
import sys
from pathlib import Path

import pyspark
import pytest
from pyarrow import parquet
from waggle import Error

from support.cli import LAUNCHER, ROOT, SPARK, run
from support.slices import sliced
from tables.lake import FORMATS, IVY_SETTINGS, RECIPE, Table, answers

NOTHING_HELD_OUT = ("--set", "task.held-out=0")


def rows_in_files(folder: Path) -> int:
    return sum(parquet.read_metadata(file).num_rows for file in folder.glob("*.parquet") if file.stat().st_size > 0)


@pytest.fixture(scope="module")
def tables(lake) -> dict[str, Table]:
    """Returns tables of the rows 1 to 4, after a failed append of ten more. Iceberg's also had ten rolled back."""
    written = {kind: lake.table(kind, "sums") for kind in FORMATS}
    for table in written.values():
        table.append(range(1, 5))
        table.fail_append(range(10, 20))
    (first,) = lake.spark.sql("SELECT snapshot_id FROM lake.iceberg_sums.snapshots").first()
    written["iceberg"].append(range(20, 30))
    lake.spark.sql(f"CALL lake.system.rollback_to_snapshot('iceberg_sums', {first})")
    for table in written.values():
        assert rows_in_files(table.data) > 4
    return written


@pytest.mark.slice
@pytest.mark.parametrize("kind", FORMATS)
def test_uncommitted_and_rolled_back_rows_are_not_read(lake, tables, kind):
    table = tables[kind]

    output = lake.check(table.root, *NOTHING_HELD_OUT)

    assert "4 rows: 4 to train on" in output
    assert f"through the {kind} connector" in output
    assert "plain files" not in output
    assert answers(table.data) == [1, 2, 3, 4]


@pytest.mark.parametrize("kind", FORMATS)
def test_without_its_connector_a_table_is_read_as_plain_files_only_on_request(waggle, tables, kind):
    data = tables[kind].data
    command = ["check", str(RECIPE), "--data", str(data), *NOTHING_HELD_OUT, *SPARK]

    refused, _, why = waggle.execute(command, b"")
    code, out, err = waggle.execute([*command, "--allow-warnings", "table-read-as-files"], b"")

    assert refused == 2
    assert "--packages" in why
    assert code == 0, out + err
    assert f"{rows_in_files(data)} rows: " in out + err
    assert "is read as plain files" in out + err


def test_inference_refuses_the_files_of_a_table(tables):
    with pytest.raises(Error, match="its files are named"):
        answers(tables["delta"].data / "*.parquet")


@pytest.mark.parametrize("kind", sliced(FORMATS, "iceberg"))
def test_renamed_and_dropped_columns_are_read_as_the_table_has_them(lake, kind):
    table = lake.table(kind, "renamed", "TBLPROPERTIES ('delta.columnMapping.mode' = 'name')")
    table.append(range(1, 5))
    table.sql("ALTER TABLE {} DROP COLUMN answer")
    table.sql("ALTER TABLE {} RENAME COLUMN checked TO answer")

    assert answers(table.root) == answers(table.data) == [101, 102, 103, 104]


def test_a_restored_delta_table_has_only_its_restored_rows(lake):
    table = lake.table("delta", "restored")
    table.append([1, 2])
    table.append([3, 4])
    table.sql("RESTORE TABLE {} TO VERSION AS OF 1")

    assert answers(table.root) == [1, 2]


@pytest.mark.parametrize("kind", FORMATS)
def test_a_partition_folder_has_its_current_rows(lake, kind):
    # Both leave the deleted row in its file.
    markers = "TBLPROPERTIES ('delta.enableDeletionVectors' = 'true', 'write.delete.mode' = 'merge-on-read')"
    table = lake.table(kind, "parts", f"PARTITIONED BY (part) {markers}")
    table.append([1, 2, 3], "a")
    table.append([4], "b 50%+ü")
    table.append([5], "c")
    table.sql("DELETE FROM {} WHERE answer = '2'")
    (escaped,) = table.data.glob("part=b*")

    assert answers(table.data / "part=a") == [1, 3]
    assert answers(escaped) == [4]
    assert answers(table.data / "part=[ac]") == [1, 3, 5]


@pytest.mark.parametrize("kind", FORMATS)
def test_a_test_partition_is_held_out(lake, kind):
    table = lake.table(kind, "splits", "PARTITIONED BY (part)")
    table.append([1, 2, 3], "train")
    table.append([4, 5], "test")

    assert "5 rows: 3 to train on, 2 held out" in lake.check(table.root)


def test_held_out_data_may_be_another_table(lake, tables):
    table = lake.table("iceberg", "training")
    table.append(range(30, 36))

    assert "10 rows: 6 to train on, 4 held out" in lake.check(table.root, "--set", f"task.held-out={tables['delta'].root}")


def test_an_iceberg_table_of_a_catalog_is_read_as_of_its_newest_metadata_on_request(lake):
    table = lake.table("iceberg", "of_catalog")
    table.append([1, 2])
    table.sql("DELETE FROM {} WHERE answer = '2'")
    # Catalogs name the metadata files like this, and keep the current one's name to themselves.
    (table.root / "metadata/version-hint.text").unlink()
    for file in list(table.root.glob("metadata/v*.metadata.json")):
        file.rename(file.with_name(f"{int(file.name[1]):05d}-5f2c.metadata.json"))

    output = lake.check(table.root, *NOTHING_HELD_OUT, "--allow-warnings", "table-version-guessed")

    assert "1 rows: 1 to train on" in output
    assert "00003-5f2c.metadata.json" in output


def test_a_table_without_its_manifests_is_refused_in_one_line(lake):
    table = lake.table("iceberg", "damaged")
    table.append([1, 2])
    for file in list(table.root.glob("metadata/*.avro")):
        file.unlink()

    code, _, err = lake.waggle.execute(["check", str(RECIPE), "--data", str(table.root), "--master", "local[2]"], b"")

    assert code == 2
    assert f"waggle: Cannot read data {table.root}: the iceberg connector failed: " in err


def launchers(options: list[str]) -> dict[str, list[str | Path]]:
    """Returns each way to start `waggle check` with Spark's options."""
    installed = shutil.which("waggle", path=Path(sys.executable).parent)
    return {
        "checkout": [LAUNCHER, "check", *options],
        "wheel": [installed, "check", *options],
        "spark-submit": [ROOT / "deploy/spark-submit.sh", *options, "check"],
    }


@pytest.mark.parametrize(
    "case",
    sliced([f"{launcher} {kind}" for launcher in ("checkout", "wheel", "spark-submit") for kind in FORMATS], "checkout iceberg"),
)
def test_the_advised_options_work(tables, advice, case, tmp_path):
    launcher, kind = case.split()
    command = launchers([*advice[kind], "--conf", IVY_SETTINGS])[launcher]
    variables = {"SPARK_HOME": str(Path(pyspark.__file__).parent)} if launcher == "spark-submit" else {}

    output = run(*command, RECIPE, "--data", tables[kind].root, *NOTHING_HELD_OUT, *SPARK, cwd=tmp_path, **variables)

    assert "4 rows: 4 to train on" in output
    assert ":: loading settings" not in output or launcher == "spark-submit"
