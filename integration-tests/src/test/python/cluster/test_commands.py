"""Each subcommand has a test of its name, unless it is listed as one that never starts Spark."""

import json
import re
import shutil
import sys
from pathlib import Path

import pytest

from cluster.cases import final_state, recipe
from cluster.inputs import COUNT, SALES
from cluster.machines import EXECUTORS
from support.cli import from_jsonl, run, to_jsonl

pytestmark = pytest.mark.usefixtures("inputs")

WITHOUT_SPARK = {"audit", "export", "install-gpu", "logprobs", "methods", "report", "runs", "swarm-key", "tokenize"}
# The suite `service` starts it on such a cluster.
WITH_OWN_SUITE = {"serve"}
REWARD = "{type: sql-result, tables: [../shared/sales]}"


@pytest.mark.slice
def test_every_subcommand_is_classified(on_cluster):
    names = set(on_cluster.jvm.org.waggle.driver.cli.Main.commandLine().getSubcommands())

    assert {name for name in names if f"test_{name.replace('-', '_')}" not in globals()} == WITHOUT_SPARK | WITH_OWN_SUITE
    assert [name for name in WITHOUT_SPARK if "--master" in on_cluster(name, "--help")] == []


def test_train(machines, trained, shared, tmp_path):
    """Here Waggle starts Spark itself, on top of the cluster's defaults."""
    (tmp_path / "spark-defaults.conf").write_text("".join(f"{key} {value}\n" for key, value in machines.settings().items()))
    command = [Path(sys.executable).with_name("waggle"), "train", "text.yaml", "--run", shared / "run"]
    expected, disks = final_state(trained("text")), len(machines.disks())

    run(*command, "--conf", "spark.cores.max=1", cwd=machines.driver, SPARK_CONF_DIR=str(tmp_path))

    assert len(machines.disks()) == disks + 1
    assert final_state(shared / "run") == expected


@pytest.mark.slice
def test_train_resumes(on_cluster, trained, shared):
    on_cluster("train", "text.yaml", "--set", "checkpoints={every: 1, keep-last: 2}", "--run", shared / "run")
    shutil.rmtree(shared / "run/checkpoints/step-000002")

    on_cluster("train", "--resume", shared / "run")

    assert final_state(shared / "run") == final_state(trained("text"))
    on_cluster("audit", shared / "run")


def test_scheduled(on_cluster, shared, tmp_path):
    series = {"type": "series", "new-data": {"settle-minutes": 0}, "min-problems": 1}
    (tmp_path / "series.yaml").write_text(recipe("text", scheduled=series))
    command = ["scheduled", str(tmp_path / "series.yaml"), "--series", str(shared / "series")]

    on_cluster(*command)

    assert "runs/000001" in (shared / "series/promoted.json").read_text()
    assert on_cluster.execute(command, b"")[0] == 99


def test_compare(on_cluster, trained, shared):
    arms = {"name": "arms", "seeds": [1], "metric": "plain/mean-score", "columns": []}
    Path("arms.yaml").write_text(json.dumps(arms | {"arms": [{"name": "only", "recipe": "text.yaml", "set": []}]}))

    on_cluster("compare", "arms.yaml", "--run", shared / "arms")

    (checkpoints,) = shared.rglob("checkpoints")
    assert final_state(checkpoints.parent) == final_state(trained("text"))


def test_check(on_cluster):
    output = on_cluster("check", "sql-rewards.yaml")

    assert "data: 12 rows" in output
    assert "DuckDB and Spark disagree on 0 of 1 compared queries" in output


def test_doctor(on_cluster, shared):
    environment = "environment={type: sql, tables: [../shared/sales], engine: sqlite}"

    findings = json.loads(on_cluster("doctor", "text.yaml", "--set", environment, "--run", shared / "run", "--json"))

    for subject in ("libtorch", "tokenizers", "zstd", "snappy", "duckdb", "sqlite", "tmpdir", "workdir", "python"):
        found = {
            (each["place"], each["verdict"]) for each in findings if each["subject"] == subject and each["place"] != "driver"
        }
        assert [verdict for _, verdict in found] == ["ok"] * EXECUTORS, subject
    assert [each["verdict"] for each in findings if each["subject"] == "files"] == ["ok"]


def test_evaluate(on_cluster, trained):
    assert re.search(r"plain/mean-score\s+83\.0", on_cluster("evaluate", trained("text")))


def test_evaluate_reads_the_data_and_tables_of_a_recipe(on_cluster, tmp_path):
    task = {"path": "../shared/train-*.jsonl", "held-out": {"type": "files", "path": "../shared/held-out.jsonl"}}
    evaluator = {"type": "mean-score", "channel": "tables", "problems": 4, "samples": 1, "sampling": {"max-tokens": 4}}
    (tmp_path / "recipe.yaml").write_text(recipe("sql-rewards", task=task, evaluators={"tables": evaluator}))

    output = on_cluster("evaluate", "../shared/models/counts", "--recipe", tmp_path / "recipe.yaml")

    assert re.search(r"tables/mean-score\s+1\.0", output)


def test_evaluate_reads_a_task(on_cluster):
    options = ["--task", "../shared/held-out.jsonl", "--reward", REWARD, "--max-tokens", "4"]

    assert re.search(r"pass@1\s+1\.0", on_cluster("evaluate", "../shared/models/counts", *options))


def test_generate(on_cluster):
    assert str(SALES) in on_cluster("generate", "../shared/models/calls", "--environment", "sql-tables.yaml", "How many?").split()


def test_play(on_cluster):
    assert str(SALES) in on_cluster("play", "sql-tables.yaml", "--action", f"query {COUNT}", "--action", "done").split()


def test_reward(on_cluster):
    rows = [{"completion": f"SELECT {count}", "answer": COUNT} for count in (SALES, SALES // 2)]

    assert [row["reward"] for row in from_jsonl(on_cluster("reward", REWARD, rows=rows))] == [1, 0]


def test_curate(on_cluster, shared, tmp_path):
    rows = [{"prompt": f"Question {n}", "chosen": str(n % 2), "rejected": str(1 - n % 2)} for n in range(8)]
    (shared / "pairs.jsonl").write_text(to_jsonl(rows))
    Path("higher.py").write_text("def reward(completions):\n    return [int(text) for text in completions]\n")

    on_cluster("curate", shared / "pairs.jsonl", "--reward", "{type: python, file: higher.py}", "--out", tmp_path / "curated")

    kept = from_jsonl("".join(part.read_text() for part in tmp_path.glob("curated/kept/*.jsonl")))
    assert [row["chosen"] for row in kept] == ["1"] * 8


def test_curate_with_verified_pairs_and_a_review_file(on_cluster, tmp_path):
    rows = [{"prompt": f"Question {n}", "chosen": "no", "rejected": "yes"} for n in range(8)]
    (tmp_path / "pairs.jsonl").write_text(to_jsonl(rows))
    (tmp_path / "verified.jsonl").write_text(to_jsonl(rows[::2]))
    options = [f"--{name}={{type: regex, pattern: 'yes'}}" for name in ("reward", "gold")]

    on_cluster(
        "curate",
        tmp_path / "pairs.jsonl",
        *options,
        f"--verified={tmp_path}/verified.jsonl",
        "--review=3",
        "--out",
        tmp_path / "out",
    )

    kept = from_jsonl("".join(part.read_text() for part in sorted(tmp_path.glob("out/kept/*.jsonl"))))
    assert [row["chosen"] for row in kept] == ["no", "yes"] * 4
    assert from_jsonl((tmp_path / "out/review.jsonl").read_text()) == rows[1:6:2]


def test_rollouts(on_cluster, trained, spark, tmp_path):
    private = shutil.copytree(trained("text"), tmp_path / "run")

    assert "rows=16" in on_cluster("rollouts", private, "SELECT concat('rows=', count(*)) FROM rollouts")
    assert not spark._jsc.sc().isStopped()


def test_bench(on_cluster, spark):
    output = on_cluster("bench", "--aggregation", "--model", "acme/base", "--master", spark.sparkContext.master)

    assert set(re.findall(r"(?m)^(.*), 2 lanes, local-cluster.* s +\(median", output)) == {"reduce + update", "all-gather"}
    assert spark._jsc.sc().getExecutorIds().size() == EXECUTORS
