"""A series on a table's folder trains on each committed row once."""

import json
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq
import pytest

from tables.lake import FORMATS, RECIPE, Lake, Table

RULES = {
    "modified": "{type: modified, settle-minutes: 0}",
    "partition": "{type: partition, name: part, leave-newest: false}",
    "column": "{type: column, name: part, leave-newest: false}",
}


def night(lake: Lake, table: Table, rule: str, series: Path) -> dict:
    """Runs the series once, and returns its outcome with the number of rows that a new run trained on."""
    held_out = series.with_name("held-out.parquet")
    pq.write_table(pa.table({"question": ["0+0="], "answer": ["0"]}), held_out)
    settings = [
        f"task={{type: dataset, path: {table.root}, held-out: {held_out}, columns: {{prompt: question, answer: answer}}}}",
        "rewards=exact-match",
        "evaluators={held-out: {type: pass-at-k, samples: 1, sampling: {max-tokens: 1}}}",
        f"scheduled={{type: series, new-data: {RULES[rule]}, start: newest, replay: 0}}",
    ]
    lake.waggle(
        "scheduled", RECIPE, "--series", series, "--always-zero", "--master", "local[2]", *(f"--set={s}" for s in settings)
    )
    outcome = json.loads((series / "outcome.json").read_text())
    manifest = json.loads((series / f"runs/{outcome['run']:06d}/data/manifest.json").read_text())
    return {**outcome, "rows": manifest["counts"]["TRAIN"] if outcome["step"] else 0}


@pytest.mark.parametrize("rule", RULES)
@pytest.mark.parametrize("kind", FORMATS)
def test_a_series_reads_only_the_new_committed_rows(lake, kind, rule, tmp_path):
    table = lake.table(kind, f"by_{rule}", "PARTITIONED BY (part)")
    table.append(range(1, 5), "a")
    table.fail_append(range(10, 20))
    first = night(lake, table, rule, tmp_path / "series")
    table.fail_append(range(20, 30))
    idle = night(lake, table, rule, tmp_path / "series")
    table.append(range(5, 8), "b")

    second = night(lake, table, rule, tmp_path / "series")

    assert [outcome["rows"] for outcome in (first, idle, second)] == [4, 0, 3]


def test_rewritten_files_have_no_new_rows(lake, tmp_path):
    table = lake.table("iceberg", "rewritten")
    table.append(range(1, 5))
    night(lake, table, "modified", tmp_path / "series")
    table.sql("INSERT OVERWRITE {0} SELECT * FROM {0}")

    outcome = night(lake, table, "modified", tmp_path / "series")

    assert outcome["verdict"] == "nothing-to-do"
