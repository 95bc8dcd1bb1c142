"""`mvn verify -Pgpu` passes on the emulator. It runs in a mirror of the checkout, so that another build can run there."""

import shutil
from pathlib import Path
from xml.etree import ElementTree

from gpu.emulator.gpus import Gpus
from gpu.emulator.log import Log
from support.cli import QUICK_START, ROOT, run


def mirror(module: Path, copy: Path) -> None:
    """Links a module's sources, and copies its classes, because Maven would put a link into a jar as it is."""
    (copy / "target").mkdir(parents=True)
    shutil.copy(module / "pom.xml", copy)
    for classes in module.glob("target/*classes"):
        shutil.copytree(classes, copy / "target" / classes.name)
    for entry in module.iterdir():
        link = copy / entry.name
        if (entry / "pom.xml").exists():
            mirror(entry, link)
        elif not link.exists():
            link.symlink_to(entry)


def test_the_tests_for_real_gpus_pass(tmp_path):
    assert any(ROOT.glob("integration-tests/target/test-classes/**/RunsOnGpu.class")), "first run mvn -DskipTests package"
    checkout, log = tmp_path / "checkout", Log(tmp_path / "log")
    mirror(ROOT, checkout)
    command = ["mvn", "-B", "-ntp", "-Pbuilt,gpu", "-pl", "integration-tests", "-am", "verify"]

    run(*command, cwd=checkout, JAVA_TOOL_OPTIONS=QUICK_START, **Gpus().environment(log.folder))

    (report,) = checkout.glob("integration-tests/target/failsafe-reports/TEST-*.xml")
    results = ElementTree.parse(report).getroot().attrib
    assert results["name"].endswith("RunsOnGpu")
    assert int(results["tests"]) > int(results["skipped"]) == 0
    assert log.take().launches > 0
