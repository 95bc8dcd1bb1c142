"""How .ci/run chooses suites and continues a run, in a small repository that has only its scripts."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from support.cli import ROOT

pytestmark = pytest.mark.slice


def run(*command, **variables):
    return subprocess.run(command, capture_output=True, text=True, env=os.environ | variables)


def write(path, text=""):
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text)


def commit():
    subprocess.run(["git", "add", "-A"], check=True)
    settings = ["-c", "user.name=Test", "-c", "user.email=test@localhost", "-c", "commit.gpgSign=false"]
    subprocess.run(["git", *settings, "commit", "-qm", "Change"], check=True)


def suites(*arguments):
    result = run(".ci/run", "--list", *arguments)
    assert result.returncode == 0, result.stderr
    return set(result.stdout.split())


@pytest.fixture(autouse=True)
def _checkout(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    shutil.copytree(ROOT / ".ci", ".ci")
    shutil.copy(ROOT / ".gitignore", ".")
    write("python/tests/test_guide.py", "PAGE = 'TESTED.md'")
    write("integration-tests/gpu/test_card.py", "CARD = 'README.md'")
    write("integration-tests/gpu/test_figures.py", "PAGE = 'results.md'")
    subprocess.run(["git", "init", "-q", "-b", "main"], check=True)
    commit()
    subprocess.run(["git", "switch", "-qc", "topic"], check=True)


@pytest.mark.parametrize(
    ("path", "text", "expected"),
    [
        ("docs/a new pagé.md", "", "java"),
        ("plugins/search/docs/results.md", "", "java"),
        ("TESTED.md", "", "java python"),
        ("README.md", "", "java python service"),
        ("docs/README.md", "", "java"),
        ("integration-tests/gpu/test_new.py", "", "lint gpu"),
        ("driver/src/test/java/org/NewTest.java", "", "lint java unit"),
        ("integration-tests/src/test/java/org/NewIT.java", '@Tag("faults") @Tag("slice")', "lint java faults"),
        ("plugins/sql/src/main/java/org/New.java", "", "lint java unit integration commands cluster differential"),
    ],
)
def test_a_change_selects_the_same_suites_before_and_after_it_is_committed(path, text, expected):
    write(path, text)
    assert suites("changed") == set(expected.split())
    commit()
    assert suites("changed") == set(expected.split())
    assert suites("changed", "HEAD") == set()


@pytest.mark.parametrize("path", ["executor/src/main/torchscript/new.py", "pom.xml", "unknown/file"])
def test_shared_code_and_unknown_paths_select_every_suite(path):
    write(path)
    assert suites("changed") == suites("all")


def test_a_moved_file_selects_the_suites_of_both_places():
    os.renames("python/tests/test_guide.py", "integration-tests/gpu/test_guide.py")
    commit()
    assert suites("changed") == {"lint", "python", "gpu"}


def test_a_virtual_environment_is_not_a_change():
    write(".venv/pyvenv.cfg")
    assert suites("changed") == set()


def test_an_unknown_commit_is_refused():
    result = run(".ci/run", "changed", "mian")
    assert result.returncode == 2
    assert result.stderr.startswith("Cannot compare with mian: there is no such commit")


def test_the_fingerprint_follows_contents_and_test_settings_only():
    def fingerprint(**variables):
        return run(sys.executable, ".ci/progress.py", "fingerprint", **variables).stdout

    first = fingerprint()
    write("new.txt", "one")
    second = fingerprint()
    commit()
    write("target/output")
    assert fingerprint(WAGGLE_CI_JOBS="9") == second
    with_more_cases = fingerprint(WAGGLE_CASES_MULTIPLIER="123")
    write("new.txt", "two")
    assert len({first, second, with_more_cases, fingerprint()}) == 4


def test_a_killed_pytest_suite_repeats_only_the_files_that_failed_or_did_not_finish():
    bodies = {"a": "pass", "b": "assert not BROKEN", "c": "BROKEN and os.kill(os.getpid(), 9)", "d": "pass"}
    for name, body in bodies.items():
        first = f"def test_first(): open('ran', 'a').write('{name}')"
        write(f"suite/test_{name}.py", f"import os\nBROKEN = os.getenv('BROKEN')\n{first}\ndef test_second(): {body}")

    def attempt(**variables):
        write("ran")
        result = run(sys.executable, ".ci/resume_pytest.py", "record", "suite", PYTEST_DISABLE_PLUGIN_AUTOLOAD="1", **variables)
        return result.returncode, Path("ran").read_text()

    assert [attempt(BROKEN="yes"), attempt(), attempt()] == [(-9, "abc"), (0, "bcd"), (0, "")]


def test_only_java_classes_with_a_complete_and_passing_report_are_excluded():
    report = '<testsuite name="org.{}" time="1" tests="2" failures="{}" errors="{}"/>'
    for name, failures, errors in [("PassedIT", 0, 0), ("FailedIT", 1, 0), ("BrokenIT", 0, 1)]:
        write(f"job/reports/TEST-{name}.xml", report.format(name, failures, errors))
    write("job/reports/TEST-CutIT.xml", report.format("CutIT", 0, 0)[:-2])
    assert run(sys.executable, ".ci/progress.py", "excludes", "job").stdout == "org/PassedIT.java\n"
