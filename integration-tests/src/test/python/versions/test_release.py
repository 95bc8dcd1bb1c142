"""The files of a release, which `.ci/run` builds before this suite."""

import hashlib
import re
import tarfile
import zipfile

import pytest
import yaml

from support.cli import ROOT

pytestmark = pytest.mark.slice

RELEASE = ROOT / "target/release"
(VERSION,) = re.findall("<revision>(.+)</revision>", (ROOT / "pom.xml").read_text())


def test_every_file_has_its_checksum():
    listed = {name: checksum for checksum, name in map(str.split, (RELEASE / "SHA256SUMS").read_text().splitlines())}

    files = [file for file in RELEASE.iterdir() if file.name != "SHA256SUMS"]
    assert listed == {file.name: hashlib.sha256(file.read_bytes()).hexdigest() for file in files}


def test_the_release_has_the_logging_file_for_spark_submit():
    name = "log4j2-waggle.properties"

    assert (RELEASE / name).read_text() == (ROOT / "driver/src/main/resources" / name).read_text()


def test_the_wheels_and_the_chart_have_the_version_of_the_pom():
    wheels = {tuple(wheel.name.split("-")[:2]) for wheel in RELEASE.glob("*.whl")}
    with tarfile.open(RELEASE / f"waggle-{VERSION}.tgz") as archive:
        chart = yaml.safe_load(archive.extractfile("waggle/Chart.yaml"))

    assert wheels == {("waggle_spark", VERSION), ("waggle_spark_client", VERSION)}
    assert chart["version"] == chart["appVersion"] == VERSION


@pytest.mark.parametrize("name", ["waggle.jar", "waggle-spark3.5.jar"])
def test_a_jar_knows_its_version_and_commit(name):
    with zipfile.ZipFile(RELEASE / name) as jar:
        build = jar.read("org/waggle/driver/spark/build.properties").decode()

    assert re.fullmatch(f"version={VERSION}\ncommit=[0-9a-f]{{40}}\n", build)


def test_the_release_and_the_wheel_have_the_licenses_that_the_notice_names():
    named = set(re.findall(r"LICENSE[-\w]*", (RELEASE / "NOTICE").read_text()))
    (wheel,) = RELEASE.glob("waggle_spark-*.whl")
    with zipfile.ZipFile(wheel) as archive:
        packed = {name.rpartition("/")[2] for name in archive.namelist() if ".dist-info/licenses/" in name}

    assert {file.name for file in RELEASE.glob("LICENSE*")} == named
    assert packed == named | {"NOTICE"}
