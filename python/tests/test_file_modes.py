"""Files follow the script's umask. Temporary copies, code and secrets are private under any."""

import os
import shutil
import stat
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import waggle
from pyspark.sql import SparkSession

BASE = str(Path(__file__).parents[2] / "driver/src/test/resources/reward-models/base")
ROWS = [{"prompt": f"Patient {n}"} for n in range(40)]
ONE_STEP: dict[str, Any] = {"steps": 1, "problems": 2, "num_generations": 2, "max_tokens": 2}
WITH_SECRET = {"type": "regex", "pattern": "https://me:hunter2@host/"}


@pytest.fixture
def set_umask(spark: SparkSession) -> Iterator[Callable[[int], int]]:
    """Changes the umask after the JVM has started, as a notebook does."""
    before = os.umask(0o022)
    yield os.umask
    os.umask(before)


def length(completions: list[str], **columns: Any) -> list[int]:
    return [len(one) for one in completions]


def mode(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


def deviations(folder: Path, umask: int) -> dict[str, int]:
    """Returns the modes that are not those of the umask."""
    return {
        str(path.relative_to(folder)): mode(path)
        for path in folder.rglob("*")
        if mode(path) != (0o777 if path.is_dir() else 0o666) & ~umask
    }


def as_colleague(run: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Runs a command that has only the rights of other users to the files of a run."""
    # Root gives the files away and drops its privileges. Any other user takes its own access to the private ones away.
    is_root = os.geteuid() == 0
    prefix = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if is_root else []
    for path in [run, *run.rglob("*")] if is_root else []:
        shutil.chown(path, "nobody")
    closed = {} if is_root else {path: mode(path) for path in run.iterdir() if not mode(path) & 0o077}
    try:
        for path in closed:
            path.chmod(0)
        variables = os.environ | {"WAGGLE_JAVA_OPTS": "-XX:TieredStopAtLevel=1"}
        return subprocess.run([*prefix, "waggle", *arguments], env=variables, capture_output=True, text=True)
    finally:
        for path, before in closed.items():
            path.chmod(before)


@pytest.mark.parametrize("umask", [pytest.param(0o077, marks=pytest.mark.slice), 0o002], ids=oct)
def test_a_run_and_its_saved_model_follow_the_umask(set_umask: Callable[[int], int], tmp_path: Path, umask: int) -> None:
    set_umask(umask)

    waggle.Grpo(BASE, length, **ONE_STEP).fit(ROWS, run=tmp_path / "runs/run").save(tmp_path / "models/model")

    code = tmp_path / "runs/run/reward-code"
    assert list(tmp_path.glob("runs/run/rollouts/*/*.parquet")) and list(code.glob("*.zip"))
    assert {name for name in deviations(tmp_path, umask) if "reward-code" not in name} == set()
    assert (mode(code), deviations(code, 0o077)) == (0o700, {})


def test_sparks_writers_shut_out_whom_the_umask_does(
    set_umask: Callable[[int], int], spark: SparkSession, tmp_path: Path
) -> None:
    def write(folder: Path) -> Path:
        waggle.Grpo(BASE, "exact-match").save(folder / "trainer")
        spark.range(1).write.parquet(str(folder / "own"))
        return folder

    for umask in [0o077, 0o027, 0o022]:
        set_umask(umask)
        assert deviations(write(tmp_path / oct(umask)), umask) == {}

    set_umask(0o077)
    spark.conf.set("fs.permissions.umask-mode", "022")
    try:
        assert deviations(write(tmp_path / "stated"), 0o022) == {}
    finally:
        spark.conf.unset("fs.permissions.umask-mode")


def test_a_saved_trainer_is_private_if_it_holds_code_or_a_secret(set_umask: Callable[[int], int], tmp_path: Path) -> None:
    rewards: dict[str, Any] = {"plain": "exact-match", "code": length, "secret": WITH_SECRET}
    for name, reward in rewards.items():
        waggle.Grpo(BASE, reward).save(tmp_path / name)

    assert deviations(tmp_path, 0o022) == {"code/metadata/part-00000": 0o600, "secret/metadata/part-00000": 0o600}
    assert waggle.Grpo.load(tmp_path / "secret").getOrDefault("reward") == WITH_SECRET


def test_the_weights_that_a_trl_script_saves_follow_the_umask(set_umask: Callable[[int], int], tmp_path: Path) -> None:
    from transformers import AutoModelForCausalLM
    from waggle.trl import SFTConfig, SFTTrainer

    set_umask(0o027)
    model = AutoModelForCausalLM.from_pretrained(BASE)
    next(model.parameters()).data += 1
    rows = [{"prompt": "One and one is", "completion": f" {n}"} for n in range(8)]
    trainer = SFTTrainer(model, SFTConfig(str(tmp_path / "out"), max_steps=1, report_to="none"), train_dataset=rows)

    trainer.train()
    trainer.save_model()

    assert list(tmp_path.glob("out/inputs/*/*.safetensors")) and list(tmp_path.glob("out/*.safetensors"))
    assert deviations(tmp_path, 0o027) == {}


def test_sparks_local_folders_are_private(spark: SparkSession) -> None:
    jvm: Any = spark._jvm
    # Py4J cannot list the methods of Spark 4.3's SparkEnv, since one of them names a class that Spark lacks.
    owner, result = (jvm.java.lang.Class.forName(f"org.apache.spark.{name}") for name in ("SparkEnv", "storage.BlockManager"))
    invoke = jvm.java.lang.invoke
    manager = invoke.MethodHandles.publicLookup().findVirtual(owner, "blockManager", invoke.MethodType.methodType(result))
    blocks = manager.invokeWithArguments([spark.sparkContext._jsc.sc().env()]).diskBlockManager().localDirsString()
    files = Path(jvm.org.apache.spark.SparkFiles.getRootDirectory()).parent

    assert {mode(Path(folder)) for folder in [*blocks, files]} == {0o700}


def test_a_colleague_gets_all_but_the_secret_and_the_code(set_umask: Callable[[int], int], tmp_path: Path) -> None:
    run = tmp_path / "run"
    waggle.Grpo(BASE, [length, WITH_SECRET], **ONE_STEP).fit(ROWS, run=run)

    readable = [path for path in run.rglob("*") if path.is_file() and mode(path) & 0o077]
    assert [path for path in readable if b"hunter2" in path.read_bytes()] == []
    listed = as_colleague(run, "runs", str(tmp_path))
    assert (listed.returncode, "finished" in listed.stdout) == (0, True), listed.stdout + listed.stderr
    exported = as_colleague(run, "export", str(run), "--out", str(tmp_path / "model"))
    assert exported.returncode == 0, exported.stderr
    evaluated = as_colleague(run, "evaluate", str(run))
    assert evaluated.stderr.strip().endswith("recipe.yaml: permission denied (ask its owner for access)"), evaluated.stderr
