"""Runs pytest without the files that have passed, and records those that pass: resume_pytest.py RECORD ARGUMENT...

It works by files, because the tests of a file share their set-up.
"""

import sys
from collections import Counter, defaultdict
from pathlib import Path

import pytest
from progress import passed_files


def file_of(test: str) -> str:
    return test.partition("::")[0]


class Resumption:
    """A pytest plugin that appends a line to the record as soon as all tests of a file have passed."""

    def __init__(self, record: Path) -> None:
        self.record = record
        self.passed_earlier = dict(passed_files(record))
        self.remaining: Counter[str] = Counter()
        self.seconds: defaultdict[str, float] = defaultdict(float)
        self.failed: set[str] = set()

    @pytest.hookimpl(trylast=True)  # after the selection by markers
    def pytest_collection_modifyitems(self, config: pytest.Config, items: list[pytest.Item]) -> None:
        config.hook.pytest_deselected(items=[item for item in items if file_of(item.nodeid) in self.passed_earlier])
        items[:] = [item for item in items if file_of(item.nodeid) not in self.passed_earlier]
        self.remaining.update(file_of(item.nodeid) for item in items)

    def pytest_report_collectionfinish(self) -> list[str]:
        return [f"Passed earlier on this code: {file}" for file in self.passed_earlier]

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        file = file_of(report.nodeid)
        self.seconds[file] += report.duration
        if report.failed:
            self.failed.add(file)
        if report.when == "teardown":
            self.remaining[file] -= 1
            if self.remaining[file] == 0 and file not in self.failed:
                with self.record.open("a") as record:
                    print(f"{self.seconds[file]:.1f} {file}", file=record)


def main() -> None:
    resumption = Resumption(Path(sys.argv[1]))
    code = pytest.main(sys.argv[2:], plugins=[resumption])
    sys.exit(0 if code == pytest.ExitCode.NO_TESTS_COLLECTED and resumption.passed_earlier else code)


if __name__ == "__main__":
    main()
