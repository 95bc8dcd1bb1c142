"""The command line: `waggle train my.yaml`, from any folder."""

from __future__ import annotations

import os
import re
import sys
from pathlib import Path

from waggle._driver_memory import memory, use_huge_pages
from waggle._spark_conf import distinct_jars, spark_defaults
from waggle.errors import Error
from waggle.jars import HERE, jars_for
from waggle.versions import installed, spark_home

_EXIT_RESOURCE = 4


def main() -> None:
    """Replaces this process with the spark-submit of SPARK_HOME, or else of PySpark, unless the command is for a server."""
    arguments = sys.argv[1:]
    if _is_for_server(arguments):
        from waggle import _remote_commands  # Other commands need no client.

        sys.exit(_remote_commands.main(arguments))
    home = spark_home()
    try:
        *natives, application = jars_for(installed(home))
    except Error as error:
        print(f"waggle: {error}", file=sys.stderr)
        sys.exit(_EXIT_RESOURCE)
    jars = distinct_jars([*spark_defaults().get("spark.jars", "").split(","), *natives])
    submit = [str(home / "bin" / "spark-submit"), "--driver-memory", memory(), "--jars", ",".join(jars)]
    command = [*submit, "--class", "org.waggle.driver.cli.Main", application, *arguments]
    use_huge_pages()
    os.execve(command[0], command, _environment(home, arguments))


def _is_for_server(arguments: list[str]) -> bool:
    """The light client, which has no jars, has no other commands."""
    return any(argument.partition("=")[0] == "--remote" for argument in arguments) or not (HERE / "jars").is_dir()


def _environment(home: Path, arguments: list[str]) -> dict[str, str]:
    defaults = {"WAGGLE_PYTHON": sys.executable, "PYSPARK_DRIVER_PYTHON": sys.executable}
    if _is_local(arguments):
        defaults |= {"SPARK_LOCAL_IP": "127.0.0.1", "PYSPARK_PYTHON": sys.executable}
    # --driver-java-options would replace those of the cluster's spark-defaults.conf.
    options = f'"-Dlog4j2.configurationFile={HERE / "log4j2.properties"}"'
    if "serve" in arguments:
        # Any thread may be the one that dies, so a server that lived on could hang for good.
        options += " -XX:+ExitOnOutOfMemoryError"
    return {
        **defaults,
        **os.environ,
        "SPARK_HOME": str(home),
        "SPARK_SUBMIT_OPTS": f"{options} {os.environ.get('SPARK_SUBMIT_OPTS', '')} {os.environ.get('WAGGLE_JAVA_OPTS', '')}",
    }


def _is_local(arguments: list[str]) -> bool:
    """Returns whether all executors run on this machine."""
    line = " ".join(arguments)
    by_precedence = [
        spark_defaults().get("spark.master", os.environ.get("MASTER", "local")),
        *re.findall(r"--master[ =](\S+)", line),
        *re.findall(r"--conf[ =]spark\.master=(\S+)", line),
    ]
    return str(by_precedence[-1]).startswith("local")
