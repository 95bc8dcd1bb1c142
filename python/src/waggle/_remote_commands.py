"""`waggle train --remote` and `waggle runs --remote`, which need no Java."""

from __future__ import annotations

import argparse
import importlib
import os
import re
import signal
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, NoReturn

from pyspark.errors import PySparkException
from pyspark.sql import SparkSession

from waggle._jobs import Job
from waggle._remote_recipes import order
from waggle._service import Run
from waggle._session import session
from waggle._transport import COMMANDS, call
from waggle.errors import Error

_EXIT_INPUT = 2
# How long `train` waits for the server to check a run, so that bad input still gives an error.
_CHECK_SECONDS = 60
_SERVER_OPTIONS = ("--master", "--gpu", "--jars", "--packages", "--grace")


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise Error(f"Invalid command: {message} (see {self.prog} --help)")


def _parser() -> argparse.ArgumentParser:
    parser = _Parser("waggle", description="Uses a server of `waggle serve`. The other commands need Java, and take no --remote.")
    commands = parser.add_subparsers(dest="command", required=True)
    train = commands.add_parser(
        "train", allow_abbrev=False, help="Submits a run.", usage="waggle train [RECIPE] --remote URL ..."
    )
    train.epilog = "It also takes the options of a local run, such as --model, --data, --reward, --set, --run and --resume RUN."
    train.add_argument("--priority", type=int, metavar="N", help="Interrupts runs of lower priority (default: 0).")
    train.add_argument("--tag", action="append", metavar="TEXT", help="A tag for lists of runs; may be repeated.")
    train.add_argument("--conf", action="append", metavar="KEY=VALUE", help="A setting of the run's session; may be repeated.")
    runs = commands.add_parser(
        "runs", help="Lists and manages runs.", usage="waggle runs [log|cancel|delete ID ...] --remote URL"
    )
    runs.add_argument("--json", action="store_true", help="Prints each run as a JSON object on a line of its own.")
    for command in (train, runs):
        url = os.environ.get("SPARK_REMOTE")
        command.add_argument("--remote", metavar="URL", default=url, required=not url, help="Such as sc://localhost:15002.")
        command.add_argument("-f", "--follow", action="store_true", help="Prints the run's log until the run ends.")
    return parser


def main(arguments: list[str]) -> int:
    """Runs a command, and returns its exit code."""
    try:
        options, others = _parser().parse_known_args(arguments)
        with _connected(options.remote) as spark:
            (_train if options.command == "train" else _runs)(spark, options, others)
    except Error as error:
        print(f"waggle: {error}", file=sys.stderr)
        return _EXIT_INPUT
    except KeyboardInterrupt:
        print("waggle: Stopped waiting. The server's runs go on.", file=sys.stderr)
        return 128 + signal.SIGINT
    except BrokenPipeError:
        # A reader such as head has all that it wants. Python would fail again when it flushes at exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return 0


@contextmanager
def _connected(url: str) -> Iterator[SparkSession]:
    if not url.startswith("sc://"):
        raise Error("Invalid --remote: it must be the URL of a Spark Connect server, such as sc://localhost:15002")
    try:
        spark: Any = SparkSession.builder.remote(url).getOrCreate()
    except ImportError:
        raise Error("Cannot use --remote: PySpark lacks its client's libraries (pip install 'pyspark[connect]')") from None
    except (PySparkException, ValueError):
        # PySpark's message would quote the URL, which may have the token.
        raise Error("Invalid --remote: it must have the form sc://HOST:PORT") from None
    COMMANDS.add(spark)
    # PySpark waits ten minutes for a server. That carries a follower through a restart, but hides a wrong address.
    patient = spark.client.get_retry_policies()
    brief = [importlib.import_module("pyspark.sql.connect.client.retries").DefaultPolicy(max_retries=3)]
    try:
        spark.client.set_retry_policies(brief)
        call(spark, "files.home")
    except Error:
        spark.client.close()
        raise
    try:
        spark.client.set_retry_policies(patient)
        yield spark
    finally:
        spark.client.set_retry_policies(brief)
        spark.stop()


def _train(spark: SparkSession, options: argparse.Namespace, arguments: list[str]) -> None:
    for argument in arguments:
        if (name := argument.partition("=")[0]) in _SERVER_OPTIONS:
            raise Error(f"Invalid {name}: a run on a server uses that server's Spark (omit it, or pass it to `waggle serve`)")
    _configure(options.conf or [])
    job = Job(spark)
    job.start(order(spark, arguments, options.tag, options.priority), "NONE")
    run = Run(job.folder)
    print(f"run   {run.id}\npage  {run.url or 'none, because the server has no UI'}", flush=True)
    if options.follow:
        _print_log(run, follows=True)
        if run.state != "finished":
            raise Error(f"The run {run.id} has ended as {run.state}")
        return
    deadline = time.monotonic() + _CHECK_SECONDS
    while (state := run.state) == "preparing" and time.monotonic() < deadline:
        time.sleep(0.5)
    if state == "failed":
        raise Error(run.message)
    print("state", f"{state}: {message}" if (message := run.message) else state)


def _configure(settings: list[str]) -> None:
    for setting in settings:
        key, equals, value = setting.partition("=")
        if not equals:
            raise Error("Invalid --conf: it must be KEY=VALUE")
        try:
            session(gpu=None, **{key: re.sub(r"\$\{env:(\w+)}", _variable, value)})
        except PySparkException:
            raise Error(f"Cannot set {key} in a session (check its value, or pass it to `waggle serve` with --conf)") from None


def _variable(reference: re.Match[str]) -> str:
    """Resolves Spark's syntax for a variable on this machine, which keeps a secret off the command line."""
    if reference[1] not in os.environ:
        raise Error(f"Missing value: environment variable {reference[1]} (--conf names it)")
    return os.environ[reference[1]]


def _runs(spark: SparkSession, options: argparse.Namespace, words: list[str]) -> None:
    match words:
        case [] | ["list"] if not options.follow:
            print(call(spark, "commands.runs", options.json), end="", flush=True)
        case ["log" | "logs", run_id]:
            _print_log(Run(run_id), follows=options.follow)
        case ["cancel", _, *_]:
            for run in [*map(Run, words[1:])]:
                run.cancel()
                print(f"{run.id} is {run.state}")
        case ["delete", _, *_]:
            for run in [*map(Run, words[1:])]:
                run.delete()
                print(f"{run.id} is deleted")
        case _:
            raise Error(
                "Invalid command: with --remote, runs takes nothing, `log ID [--follow]`, `cancel ID...` or `delete ID...`"
            )


def _print_log(run: Run, *, follows: bool) -> None:
    for line in run.follow() if follows else run.log().splitlines():
        print(line, flush=True)
