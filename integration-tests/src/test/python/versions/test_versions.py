"""Installs Waggle as a user does, on the oldest and the newest Spark, and compares the trained weights."""

import json
import os
import shutil
import subprocess
import sys
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pyarrow
import pytest
from safetensors.torch import load_file

from support import older
from support.chat_models import CHATML_PAD_EOS
from support.cli import ROOT, SPARK, run
from support.serving import MODEL, served

HERE = Path(__file__).parent
OLDEST = "3.5.10"
NEWEST = "4.3."
REVISION = "0" * 40
SNAPSHOT = f"models--HuggingFaceTB--SmolLM2-135M-Instruct/snapshots/{REVISION}"
VARIABLES = {"JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1", "SPARK_LOCAL_IP": "127.0.0.1", "HF_HUB_OFFLINE": "1"}


def in_parallel(*jobs):
    with ThreadPoolExecutor() as pool:
        return list(pool.map(lambda job: job(), jobs))


def install(venv: Path, python: str, *requirements: str | Path) -> Path:
    """Creates a virtual environment and installs the requirements one after another. A cache would keep 5 GB of builds."""
    run(sys.executable, "-m", "uv", "venv", "--no-project", "--allow-existing", "--python", python, venv, cwd=venv)
    for requirement in requirements:
        run(sys.executable, "-m", "uv", "pip", "install", "--no-cache", "--python", venv, requirement, cwd=venv)
    return venv


def spark_home(venv: Path) -> str:
    return str(next(venv.glob("lib/*/site-packages/pyspark")))


@pytest.fixture(scope="module")
def venvs(tmp_path_factory):
    """The wheel beside an installed PySpark 3.5, and in an empty environment. pip builds it from a git URL, in CI too."""
    commit = run("git", "rev-parse", "HEAD", cwd=ROOT).strip()
    wheel = os.environ.get("WAGGLE_WHEEL") or run(ROOT / "deploy/wheel.sh", f"git+{ROOT.as_uri()}@{commit}", cwd=ROOT).strip()
    old, new = tmp_path_factory.mktemp("oldest"), tmp_path_factory.mktemp("newest")
    with pytest.MonkeyPatch.context() as patch:
        for name in ("SPARK_HOME", "PYSPARK_PYTHON", "PYSPARK_DRIVER_PYTHON", "PYTHONPATH"):
            patch.delenv(name, raising=False)
        yield in_parallel(
            lambda: install(old, older.PYTHON, f"pyspark=={OLDEST}", wheel), lambda: install(new, sys.executable, wheel)
        )
    shutil.rmtree(old)
    shutil.rmtree(new)


@pytest.fixture
def hub_cache(tmp_path):
    """A Hugging Face cache with a tiny chat model under SmolLM2's id."""
    snapshot = CHATML_PAD_EOS.save_policy(tmp_path / "hub" / SNAPSHOT, ["Be brief. What is 1+0? And 2+3?"])
    references = snapshot.parent.with_name("refs")
    references.mkdir()
    (references / "main").write_text(REVISION)
    return tmp_path / "hub"


@pytest.mark.slice
def test_the_example_trains_the_same_weights(venvs, hub_cache, tmp_path):
    def example(venv, master, **variables):
        folder = tmp_path / venv.name
        folder.mkdir()
        script = shutil.copy(HERE / "example.py", folder)
        run(venv / "bin/python", script, master, cwd=folder, HF_HUB_CACHE=str(hub_cache), **VARIABLES, **variables)
        return json.loads((folder / "result.json").read_text()), folder / "models/concise/model.safetensors"

    (old, old_weights), (new, new_weights) = in_parallel(
        lambda: example(venvs[0], "local-cluster[2,1,1024]", JAVA_HOME=older.java_home()),
        lambda: example(venvs[1], "local-cluster[2,1,1024]"),
    )

    assert old["spark"] == OLDEST
    assert new["spark"].startswith(NEWEST)
    assert old["lends"]
    assert new["lends"]
    assert old["answers"] == new["answers"]
    assert [type(answer) for answer in old["answers"]] == [str] * 3
    assert old_weights.read_bytes() == new_weights.read_bytes()
    initial, trained = load_file(hub_cache / SNAPSHOT / "model.safetensors"), load_file(old_weights)
    assert 0 < (trained["lm_head.weight"] - initial["lm_head.weight"]).abs().max() < 1e-4
    adapters = [tmp_path / venv.name / name / "adapter_model.safetensors" for venv in venvs for name in ("out", "models/adapter")]
    assert len({adapter.read_bytes() for adapter in adapters}) == 1
    assert all(tensor.any() for tensor in load_file(adapters[0]).values())


@pytest.mark.slice
def test_both_jars_have_the_cpu_kernels_if_there_is_a_compiler(venvs):
    jars = list(venvs[0].glob("lib/*/site-packages/waggle/jars/waggle*.jar"))
    has_compiler = sys.platform == "linux" and any(map(shutil.which, ("g++", "c++", "clang++")))

    assert len(jars) == 2
    for jar in jars:
        with zipfile.ZipFile(jar) as opened:
            assert any(name.endswith("/libwaggle_cpu.so") for name in opened.namelist()) == has_compiler, jar


def test_the_command_follows_spark_home_and_trains_the_same_weights(venvs, tmp_path):
    table = pyarrow.Table.from_pylist([{"prompt": f"{a}+{b}=", "answer": str(a + b)} for a in range(6) for b in range(6)])
    options = pyarrow.ipc.IpcWriteOptions(compression="lz4")
    with pyarrow.ipc.new_file(tmp_path / "sums.arrow", table.schema, options=options) as file:
        file.write_table(table)
    recipe = shutil.copy(HERE / "pairs.yaml", tmp_path)

    def train(name, **variables):
        run(venvs[1] / "bin/waggle", "train", recipe, "--run", name, *SPARK, cwd=tmp_path, **VARIABLES, **variables)
        return (tmp_path / name / "checkpoints/step-000002/policy/model.safetensors").read_bytes()

    old, new = in_parallel(
        lambda: train("old", SPARK_HOME=spark_home(venvs[0]), JAVA_HOME=older.java_home()), lambda: train("new")
    )

    assert old == new
    # A Parquet file names its writer, and this one is Spark 3.5's.
    assert b"parquet-mr version 1.13" in next((tmp_path / "old").rglob("*.parquet")).read_bytes()


def test_a_server_on_the_newest_spark_has_its_page_and_keeps_secrets(venvs, tmp_path):
    settings = ["ui.port=0", "eventLog.enabled=true", "eventLog.compress=false", f"eventLog.dir={tmp_path}"]

    with served(*(f"--conf=spark.{one}" for one in settings), cwd=tmp_path, SPARK_HOME=spark_home(venvs[1])) as url:
        run(sys.executable, HERE / "served.py", cwd=tmp_path, SPARK_REMOTE=url, MODEL=str(MODEL))


def failure(*command, **variables):
    result = subprocess.run(command, env={**os.environ, **variables}, capture_output=True, text=True)
    return result.returncode, result.stderr.splitlines()


def test_the_jar_for_another_spark_is_rejected(venvs):
    (jar,) = venvs[0].glob("lib/*/site-packages/waggle/jars/*-spark3.5.jar")

    assert failure("java", "-cp", f"{spark_home(venvs[1])}/jars/*:{jar}", "org.waggle.driver.cli.Main", "methods")[1][
        -1
    ].endswith("use the Waggle jar without -spark3.5 in its name")


def test_a_session_rejects_a_spark_home_of_another_version(venvs):
    old = {"SPARK_HOME": spark_home(venvs[0]), "JAVA_HOME": older.java_home()}

    _, lines = failure(venvs[1] / "bin/python", "-c", "import waggle; waggle.session()", **old)

    assert lines[-1].endswith(f"with Spark {OLDEST} in SPARK_HOME: run `pip install 'pyspark==3.5.*'`, or unset SPARK_HOME")


def fake_spark(home: Path, spark: str, scala: str, java: str) -> str:
    """Creates a distribution that has only version numbers, and whose spark-env.sh selects its Java."""
    files = {
        f"jars/spark-core_{scala}-{spark}.jar": "",
        "conf/spark-env.sh": f"JAVA_HOME='{home}'",
        "bin/java": f"#!/bin/sh\necho 'openjdk version \"{java}\"' >&2",
        "bin/spark-submit": "",
    }
    for name, text in files.items():
        (home / name).parent.mkdir(exist_ok=True)
        (home / name).write_text(text)
        (home / name).chmod(0o755)
    return str(home)


@pytest.mark.parametrize(("spark", "scala"), [("3.4.4", "2.12"), ("3.5.1", "2.13"), ("4.4.0", "2.13")])
def test_an_unsupported_spark_gets_one_message(venvs, tmp_path, spark, scala):
    home = fake_spark(tmp_path, spark, scala, "17.0.1")
    message = f"waggle: Cannot run on Spark {spark} with Scala {scala}: use Spark 3.5 with Scala 2.12, or Spark 4.0 to 4.3"

    for launcher in (venvs[0] / "bin/waggle", ROOT / "deploy/spark-submit.sh", ROOT / "waggle"):
        assert failure(launcher, "methods", SPARK_HOME=home) == (4, [message])


@pytest.mark.parametrize(("java", "major"), [("1.8.0_452", 8), ("21.0.7", 21)])
def test_an_unsupported_java_gets_one_message(venvs, tmp_path, java, major):
    home = fake_spark(tmp_path, "3.5.5-amzn-0", "2.12", java)
    message = f"waggle: Cannot run on Java {major} with Spark 3.5.5-amzn-0: set JAVA_HOME to Java 17"

    for launcher in (venvs[0] / "bin/waggle", ROOT / "deploy/spark-submit.sh"):
        assert failure(launcher, "methods", SPARK_HOME=home) == (4, [message])
