"""Compares text-to-SQL with Python's sqlite3 on generated schemas, rows, queries and answer formats."""

import sqlite3
from collections import Counter
from contextlib import closing
from itertools import groupby
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from differential.batches import batches
from differential.sql_cases import Case, Database, Query, csv_columns, databases
from support.cli import SPARK, SharedJvm, from_jsonl
from support.differences import intended

Rows = list[tuple[Any, ...]]


def run(file: Path, sql: str) -> Rows:
    with closing(sqlite3.connect(file)) as connection, intended("sql-invalid-utf-8"):
        connection.text_factory = lambda data: data.decode(errors="replace")
        return connection.execute(sql).fetchall()


@intended("sql-row-comparison")
def is_result_of(file: Path, reference: Query, rows: Rows) -> bool:
    """Returns whether SQL's rules allow the reference to return these rows."""
    expected = run(file, reference.text())
    if not reference.keys or len(rows) != len(expected):
        return Counter(rows) == Counter(expected)
    width = len(reference.columns)
    start = -reference.offset if reference.limit else 0
    for _, group in groupby(run(file, reference.with_keys_shown().text()), key=lambda row: row[width:]):
        tied = [row[:width] for row in group]
        if Counter(rows[max(start, 0) : max(start + len(tied), 0)]) - Counter(tied):
            return False
        start += len(tied)
    return True


def expected_reward(file: Path, case: Case) -> float:
    try:
        rows = run(file, case.query.text())
    except sqlite3.OperationalError:
        return 0
    return float(is_result_of(file, case.reference, rows))


@batches(14)
@given(batch=st.lists(databases(size=25), min_size=3, max_size=3))
def test_rewards_are_those_of_sqlite(waggle: SharedJvm, tmp_path_factory: pytest.TempPathFactory, batch: list[Database]):
    folder = tmp_path_factory.mktemp("databases")
    files = [database.write(folder, f"db{index}") for index, database in enumerate(batch)]
    cases = [(file, case) for file, database in zip(files, batch, strict=True) for case in database.cases]
    rows = [{"db_id": file.stem, "completion": case.completion, "answer": case.reference.text()} for file, case in cases]

    scores = from_jsonl(waggle("reward", f"{{type: sql-result, databases: [{folder}]}}", rows=rows))

    for (file, case), row, score in zip(cases, rows, scores, strict=True):
        assert score["reward"] == expected_reward(file, case), (row, score, run(file, "SELECT * FROM t"))


def shown(value: object) -> str:
    return "NULL" if value is None else str(value).replace("12000000.5", "1.20000005E7")


@batches(8)
@given(database=databases(size=9))
def test_the_tool_shows_the_rows_of_sqlite(waggle: SharedJvm, tmp_path_factory: pytest.TempPathFactory, database: Database):
    file = database.write(tmp_path_factory.mktemp("databases"), "db")
    queries = [f"SELECT * FROM t WHERE {case.reference.where or 'true'} ORDER BY id" for case in database.cases]

    played = waggle("play", f"{{type: sql, tables: [{file}]}}", "--prompt=Hi", *(f"--action=query {sql}" for sql in queries))

    for sql, observation in zip(queries, played.rpartition("\nend: ")[0].split("\ntool query: ")[1:], strict=True):
        lines = [line.strip() for line in observation.split("\ncall: ")[0].split("\n")[1:]]
        assert lines == ([" | ".join(map(shown, row)).strip() for row in run(file, sql)] or ["(no rows)"]), sql


@batches(2)
@given(columns=st.lists(csv_columns(rows=4), min_size=20, max_size=20))
def test_csv_cells_keep_their_values(
    waggle: SharedJvm, tmp_path_factory: pytest.TempPathFactory, columns: list[tuple[str, list[str]]]
):
    folder = tmp_path_factory.mktemp("tables")
    names = [f"c{index}" for index in range(len(columns))]
    records = list(zip(*(cells for _, cells in columns), strict=True))
    (folder / "t.csv").write_text("".join(",".join(record) + "\n" for record in [names, *records]))
    declared = ", ".join(f"{name} {kind}" for name, (kind, _) in zip(names, columns, strict=True))
    file = Database(f"CREATE TABLE t({declared}); INSERT INTO t VALUES {', '.join(map(repr, records))}", []).write(folder, "db")
    values = [", ".join(f"({value!r})" for (value,) in run(file, f"SELECT {name} FROM t")) for name in names]
    rows = [{"completion": f"VALUES {row}", "answer": f"SELECT {name} FROM t"} for name, row in zip(names, values, strict=True)]

    scores = from_jsonl(waggle("reward", f"{{type: sql-result, tables: [{folder / 't.csv'}]}}", *SPARK, rows=rows))

    assert [score for score in scores if score["reward"] != 1] == []
