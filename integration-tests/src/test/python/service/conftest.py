"""One server for all tests. This process is a client, and starts others that have neither Java nor Spark's jars."""

import subprocess
import sys
from pathlib import Path

import pytest
from waggle._jvm import remote_session

from service.server import OF_EXECUTORS, serving
from support.cli import ROOT, run


@pytest.fixture(scope="package")
def server(tmp_path_factory):
    with serving(tmp_path_factory.mktemp("cluster"), {"spark.executorEnv.OF_EXECUTORS": OF_EXECUTORS}) as started:
        yield started


@pytest.fixture
def project(server, tmp_path, monkeypatch):
    """The working folder of a client, which neither the server nor its executors can see."""
    folder = server.clients / tmp_path.name
    folder.mkdir()
    monkeypatch.chdir(folder)
    monkeypatch.syspath_prepend(folder)
    return folder


@pytest.fixture
def gate(server, project):
    file = server.folder / f"gate-{project.name}"
    yield file
    file.touch()


@pytest.fixture
def spark(server, project):
    yield server.connect()
    if session := remote_session():
        session.stop()


@pytest.fixture(scope="package")
def light_python(tmp_path_factory):
    """It has a newer PySpark than the server, as pip would choose."""
    folder, uv = tmp_path_factory.mktemp("client"), Path(sys.executable).with_name("uv")
    run(uv, "venv", "-q", "--python", sys.executable, folder, cwd=ROOT)
    packages = ["--reinstall-package=waggle-spark-client", "./python/client", "pyspark-client==4.3.0"]
    run(uv, "pip", "install", "-q", "--python", folder, *packages, cwd=ROOT)
    assert not list(folder.rglob("*.jar"))
    return folder / "bin/python"


@pytest.fixture
def client(server, project, light_python):
    """Starts a script in a light client, with no programs on its PATH."""
    started = []

    def start(code, *arguments):
        script = project / f"script_{len(started)}.py"
        script.write_text(code)
        variables = {"PATH": "", "HOME": str(project), "SPARK_REMOTE": server.url, "HF_HUB_OFFLINE": "1"}
        started.append(subprocess.Popen([light_python, script, *arguments], env=variables))
        return started[-1]

    yield start
    for process in started:
        process.kill()
        process.wait()


@pytest.fixture
def shell(server, project, light_python):
    """Runs the light client's command on the server, checks its exit code, and returns its output or its error."""

    def command(*arguments, code=0, url=None):
        line = [light_python.with_name("waggle"), *arguments, "--remote", url or server.url]
        done = subprocess.run(line, env={"PATH": "", "USER": "ada"}, capture_output=True, encoding="utf-8")
        assert (done.returncode, "Traceback" in done.stderr) == (code, False), done.stdout + done.stderr
        return done.stderr if code else done.stdout

    return command
