"""Prints the ten slowest test classes, from the JUnit XML reports of Maven and pytest in this checkout."""

from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree


def durations(report: Path) -> Iterator[tuple[str, float]]:
    """Yields (class or Python module, seconds), setup included; a name may occur more than once."""
    root = ElementTree.parse(report).getroot()
    if root.tag == "testsuite":  # Maven writes one report per class.
        yield root.attrib["name"], float(root.attrib["time"])
    else:
        for case in root.iter("testcase"):
            yield case.attrib["classname"], float(case.attrib["time"])


def main() -> None:
    seconds: defaultdict[str, float] = defaultdict(float)
    for report in Path(__file__).parent.parent.glob("**/target/*-reports/TEST-*.xml"):
        if report.stat().st_size == 0:  # A killed JVM or a full disk leaves one; the summary must still be printed.
            continue
        for name, duration in durations(report):
            seconds[name] += duration
    print("The ten slowest test classes:")
    for name, total in sorted(seconds.items(), key=lambda item: -item[1])[:10]:
        print(f"{total:6.0f} s  {name}")


if __name__ == "__main__":
    main()
