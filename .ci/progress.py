"""Reads what the jobs of .ci/run have finished, and identifies the code that they ran on.

progress.py fingerprint     a hash of the checkout, and of the variables that change what tests do
progress.py excludes JOB    the Java classes that have passed in a job's folder, as Failsafe's exclusions
progress.py slowest LOGS    the twenty slowest Java classes and Python files of all jobs
"""

import hashlib
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree


def fingerprint() -> str:
    """Hashes all files that git does not ignore, so committing them or touching one changes nothing."""
    # A repository of its own leaves the checkout's index alone, and works in a source archive too.
    with tempfile.TemporaryDirectory() as repository:
        git = ["git", f"--git-dir={repository}", "--work-tree=.", "-c", "core.compression=0"]
        subprocess.run(["git", "init", "-q", "--bare", repository], check=True)
        subprocess.run([*git, "add", "-A"], check=True)
        tree = subprocess.check_output([*git, "write-tree"])
    names = (name for name in os.environ if name.startswith("WAGGLE_") or name in ("JAVA_HOME", "SPARK_HOME"))
    variables = sorted((name, os.environ[name]) for name in names if name != "WAGGLE_CI_JOBS")
    return hashlib.sha256(tree + repr(variables).encode()).hexdigest()


def passed_classes(job: Path) -> Iterator[tuple[str, float]]:
    """Yields each Java class whose report has tests and no failure, with its seconds, set-up included."""
    for report in sorted(job.glob("reports/TEST-*.xml")):
        try:
            suite = ElementTree.parse(report).getroot().attrib
        except ElementTree.ParseError:  # A kill or a full disk cut it short, so the class runs again.
            continue
        if suite["failures"] == suite["errors"] == "0" != suite["tests"]:
            yield suite["name"], float(suite["time"])


def passed_files(record: Path) -> Iterator[tuple[str, float]]:
    """Yields each Python file that resume_pytest.py has recorded, with its seconds, set-up included."""
    lines = record.read_text().splitlines() if record.exists() else []
    for line in lines:
        seconds, _, name = line.partition(" ")
        if name.endswith(".py"):
            yield name, float(seconds)


def print_slowest(logs: Path) -> None:
    times = [
        (seconds, job.name, name)
        for job in logs.iterdir()
        for name, seconds in (*passed_classes(job), *passed_files(job / "passed-files"))
    ]
    if times:
        print("The slowest test classes and files:")
    for seconds, job, name in sorted(times, reverse=True)[:20]:
        print(f"{seconds:6.0f} s  {job:18} {name}")


def main() -> None:
    match sys.argv[1:]:
        case ["fingerprint"]:
            print(fingerprint())
        case ["excludes", job]:
            for name, _ in passed_classes(Path(job)):
                print(name.replace(".", "/") + ".java")
        case ["slowest", logs]:
            print_slowest(Path(logs))
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
