"""Waggle beside a cluster's own settings."""

import os
import random
import shlex

import pytest
import waggle
from pyspark import SparkContext
from waggle import _driver_memory, command, versions
from waggle._launch import start_jvm
from waggle._session import _with_launch_settings
from waggle._spark_conf import spark_defaults


@pytest.fixture
def defaults(spark, tmp_path, monkeypatch):
    monkeypatch.setenv("SPARK_CONF_DIR", str(tmp_path))
    return tmp_path / "spark-defaults.conf"


def test_spark_defaults_are_read_as_spark_reads_them(spark, defaults):
    draw = random.Random(0)
    pieces = ["a", " ", ",", "=", "#", "é", "\\:", "\\\\", "\\\n  b"]
    lines = [
        draw.choice(["", "  ", "# "])
        + f"spark.key{i}"
        + draw.choice([" ", "=", " = ", "\t", ":"])
        + "".join(draw.choices(pieces, k=i % 6))
        for i in range(200)
    ]
    defaults.write_text("\n".join(lines), encoding="utf-8")
    read = spark._jvm.org.apache.spark.util.Utils.getPropertiesFromFile(str(defaults))
    expected = dict(line.split(" -> ") for line in read.mkString("\n").split("\n") if line.startswith("spark."))
    assert spark_defaults() == expected


def test_settings_reach_spark_submit_in_a_private_file_after_the_clusters(spark, defaults, monkeypatch):
    draw = random.Random(0)
    pieces = ["a", " ", "=", ":", "#", "!", "é", "😀", "\\", "\\u", "\n", "\r", "\t", '"']
    settings = {f"spark.k{i}{draw.choice(pieces)}x": f"<{''.join(draw.choices(pieces, k=i % 6))}>" for i in range(200)}
    settings["spark.both"] = "own"
    defaults.write_text("spark.both site\nspark.site continued\\")
    monkeypatch.setenv("PYSPARK_SUBMIT_ARGS", "--name 'a b' pyspark-shell")
    seen = {}

    def launch():
        option, file, *rest = shlex.split(os.environ["PYSPARK_SUBMIT_ARGS"])
        read = spark._jvm.org.apache.spark.util.Utils.getPropertiesFromFile(file)
        values = {key: read.apply(key) for key in [*settings, "spark.site"]}
        seen.update(file=file, arguments=[option, *rest], mode=os.stat(file).st_mode & 0o777, values=values)

    monkeypatch.setattr(SparkContext, "_ensure_initialized", launch)
    start_jvm(settings)

    assert seen["values"] == settings | {"spark.site": "continued"}
    assert seen["arguments"] == ["--properties-file", "--name", "a b", "pyspark-shell"]
    assert seen["mode"] == 0o600
    assert not os.path.exists(seen["file"])
    assert os.environ["PYSPARK_SUBMIT_ARGS"] == "--name 'a b' pyspark-shell"


def test_a_clusters_jars_and_java_options_are_kept(defaults, monkeypatch):
    defaults.write_text("spark.jars /a/*.jar, /b/*.jar\nspark.driver.extraJavaOptions -Dproxy=p\n")
    settings = _with_launch_settings({}, [])
    assert settings["spark.jars"].endswith(".jar,/a/*.jar,/b/*.jar")
    assert settings["spark.driver.extraJavaOptions"].endswith(" -Dproxy=p")

    started = []
    monkeypatch.setenv("WAGGLE_JAVA_OPTS", "-Xmx3g -Down=1")
    monkeypatch.setattr("os.execve", lambda _, *call: started.extend(call))
    command.main()
    arguments, environment = started
    assert "--driver-memory 3g --jars /a/*.jar,/b/*.jar,/" in " ".join(arguments)
    assert environment["SPARK_SUBMIT_OPTS"].endswith(" -Down=1")


def test_a_clusters_driver_memory_and_application_name_are_kept(defaults, monkeypatch):
    monkeypatch.delenv("WAGGLE_JAVA_OPTS", raising=False)
    monkeypatch.setenv("SPARK_DRIVER_MEMORY", "5g")
    assert command.memory() == "5g"

    defaults.write_text("spark.driver.memory 1500m\nspark.app.name site\n")
    assert spark_defaults().items() <= _with_launch_settings({}, []).items()
    assert _with_launch_settings({"spark.driver.memory": "2g"}, [])["spark.driver.memory"] == "2g"

    monkeypatch.setenv("PYSPARK_GATEWAY_PORT", "1")
    assert not spark_defaults().keys() & _with_launch_settings({}, []).keys()


@pytest.mark.parametrize(("gib", "limit", "heap_gib"), [(64, "max", 32), (192, "max", 144), (192, str(16 << 30), 8)])
def test_the_default_heap_is_a_share_of_the_machine_or_its_container(tmp_path, monkeypatch, gib, limit, heap_gib):
    for variable in ("WAGGLE_JAVA_OPTS", "SPARK_DRIVER_MEMORY"):
        monkeypatch.delenv(variable, raising=False)
    monkeypatch.setattr(_driver_memory, "spark_defaults", dict)
    monkeypatch.setattr("os.sysconf", {"SC_PAGE_SIZE": 4096, "SC_PHYS_PAGES": gib << 18}.get)
    (tmp_path / "memory.max").write_text(limit + "\n")
    monkeypatch.setattr(_driver_memory, "_CONTAINER_LIMITS", (tmp_path / "memory.max", tmp_path / "missing"))

    assert command.memory() == f"{heap_gib * 1024}m"


def test_a_submitted_script_needs_no_spark_distribution(spark, tmp_path, monkeypatch):
    """As in a YARN container, where Python has yet to connect to the JVM that started it."""
    gateway = SparkContext._gateway.gateway_parameters
    monkeypatch.setenv("PYSPARK_GATEWAY_PORT", str(gateway.port))
    monkeypatch.setenv("PYSPARK_GATEWAY_SECRET", gateway.auth_token)
    monkeypatch.setenv("SPARK_HOME", str(tmp_path))
    monkeypatch.setattr(SparkContext, "_gateway", None)
    monkeypatch.setattr(SparkContext, "_jvm", None)
    assert versions.check().spark == spark.version


def test_a_session_gets_the_defaults_that_leave_other_jobs_alone(spark):
    conf = spark.sparkContext.getConf()
    assert conf.get("spark.task.maxFailures") == "8"
    assert conf.get("spark.storage.blockManagerHeartbeatTimeoutMs") == "365d"
    assert not conf.contains("spark.shuffle.compress")

    cluster = {"spark.master": "yarn", "spark.executor.resource.gpu.amount": "1", "spark.task.maxFailures": "2"}
    added = spark._jvm.org.waggle.driver.spark.SparkDefaults.forSharedSession(cluster)
    assert added.get("spark.task.resource.gpu.amount") == "1"
    assert added.get("spark.task.maxFailures") == "2"
    assert added.get("spark.network.crypto.enabled") == "true"
    assert not added.contains("spark.storage.blockManagerHeartbeatTimeoutMs")


def test_a_session_refuses_gpus_that_it_does_not_have_and_keeps_its_setting(spark):
    with pytest.raises(waggle.Error, match=r"^Invalid gpu: 0,999 \("):
        waggle.session(gpu=[0, 999])
    with pytest.raises(waggle.Error, match=r"^Invalid gpu: cuda \(must be all, none, a GPU index, or a list such as 0,2\)$"):
        waggle.session(gpu="cuda")

    assert not spark.sparkContext.getConf().contains("spark.waggle.gpu")
