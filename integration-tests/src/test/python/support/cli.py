"""Runs Waggle's command line: as a process of its own, or in a JVM that many commands share."""

import json
import os
import subprocess
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any

import psutil
from py4j.java_gateway import GatewayParameters, JavaClass, JavaGateway, JavaObject

ROOT = Path(__file__).resolve().parents[5]
LAUNCHER = Path(os.environ.get("WAGGLE_LAUNCHER", ROOT / "waggle")).absolute()
SPARK = ("--master", "local[2]", "--conf", "spark.ui.enabled=false")
TIMEOUT_SECONDS = 900
QUICK_START = (
    "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
)
# For a JVM that many tests share. Each time that the heap or the space for classes grows, it takes a full collection.
LONG_LIVED = "-Xms768m -XX:MetaspaceSize=384m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages"
MAIN_CLASS = "org.waggle.driver.cli.Main"

Row = dict[str, Any]


def to_jsonl(rows: Iterable[Row]) -> str:
    return "".join(json.dumps(row) + "\n" for row in rows)


def from_jsonl(text: str) -> list[Row]:
    return [json.loads(line) for line in text.split("\n") if line]


def environment(**variables: str) -> dict[str, str]:
    """Returns a command's environment. Tests end before the JVM's optimising compiler would pay off."""
    return {"WAGGLE_JAVA_OPTS": QUICK_START, **os.environ, **variables}


def run(*command: str | Path, cwd: Path, rows: Iterable[Row] = (), **variables: str) -> str:
    """Runs a program with rows on its standard input, asserts exit code 0 and returns its standard output."""
    result = subprocess.run(
        command,
        cwd=cwd,
        env=environment(**variables),
        input=to_jsonl(rows),
        capture_output=True,
        encoding="utf-8",
        timeout=TIMEOUT_SECONDS,
    )
    assert result.returncode == 0, f"exit code {result.returncode}\n{result.stdout}{result.stderr}"
    return result.stdout


class SharedJvm:
    """Runs commands one after another in one JVM, since starting Java and Spark takes longer than a tiny run."""

    def __init__(self, gateway: JavaGateway) -> None:
        self._gateway = gateway
        self.jvm = gateway.jvm
        # Logging keeps the error stream that it finds at startup, which must not be the first command's.
        gateway.jvm.org.slf4j.LoggerFactory.getLogger(MAIN_CLASS)

    def __call__(self, *arguments: str | Path, rows: Iterable[Row] = ()) -> str:
        """Runs `waggle ARGUMENTS` with rows on its standard input, asserts exit code 0 and returns its standard output."""
        code, out, err = self.execute([str(argument) for argument in arguments], to_jsonl(rows).encode())
        assert code == 0, f"exit code {code}\n{out}{err}"
        return out

    def array(self, element: JavaClass, values: Sequence[object], *inner_extents: int) -> JavaObject:
        """Returns the values as a Java array."""
        array = self._gateway.new_array(element, len(values), *inner_extents)
        for index, value in enumerate(values):
            array[index] = value
        return array

    def execute(self, arguments: list[str], stdin: bytes) -> tuple[int, str, str]:
        """Returns a command's exit code, standard output and standard error."""
        java = self._gateway.jvm.java
        out, err = java.io.ByteArrayOutputStream(), java.io.ByteArrayOutputStream()
        java.lang.System.setIn(java.io.ByteArrayInputStream(stdin))
        java.lang.System.setOut(java.io.PrintStream(out, True, "UTF-8"))
        java.lang.System.setErr(java.io.PrintStream(err, True, "UTF-8"))
        # By reflection, because Py4J does not find a static method that an instance method overloads.
        parameters = self.array(java.lang.Object, [self.array(java.lang.String, arguments)])
        code = java.beans.Expression(
            self.jvm.py4j.reflection.ReflectionUtil.classForName(MAIN_CLASS), "run", parameters
        ).getValue()
        return code, out.toString("UTF-8"), err.toString("UTF-8")


@contextmanager
def shared_jvm(cwd: Path, **variables: str) -> Iterator[SharedJvm]:
    """Starts the launcher's JVM with Py4J's server, which is among Spark's jars, as its main class."""
    java, exported = _launched_java()
    variables = environment(**exported | variables)
    command = [*java, *LONG_LIVED.split(), "py4j.GatewayServer", "--die-on-broken-pipe", "--enable-auth", "0"]
    with subprocess.Popen(command, cwd=cwd, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server:
        try:
            port, token = int(server.stdout.readline()), server.stdout.readline().strip()
            parameters = GatewayParameters(port=port, auth_token=token, read_timeout=TIMEOUT_SECONDS)
            gateway = JavaGateway(gateway_parameters=parameters)
            yield SharedJvm(gateway)
            gateway.close()
        finally:
            server.terminate()


@cache
def _launched_java() -> tuple[list[str], dict[str, str]]:
    """Returns the launcher's Java command up to the main class, and what it exports, from a command that waits for input."""
    command = [LAUNCHER, "reward", "finished"]
    with subprocess.Popen(command, env=environment(), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as launcher:
        print(json.dumps({"completion": ""}), file=launcher.stdin, flush=True)
        assert launcher.stdout.readline(), f"{LAUNCHER} did not start"
        process = psutil.Process(launcher.pid)
        words = process.cmdline()
        return words[: words.index(MAIN_CLASS)], dict(process.environ().items() - os.environ.items())
