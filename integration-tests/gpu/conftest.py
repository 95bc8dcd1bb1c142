"""The machines that the tests share, since starting Java, Spark and libtorch takes longer than a tiny run."""

from collections.abc import Iterator

import pytest

from gpu import plans
from gpu.emulator.gpus import REAL, Gpus
from gpu.machine import Machine, machine
from support.cli import SharedJvm, shared_jvm
from support.lookups import cache_lookups

pytest.register_assert_rewrite("gpu.comparison")


def pytest_runtest_setup(item: pytest.Item) -> None:
    if REAL and not item.get_closest_marker("real_gpu"):
        pytest.skip("needs the emulator")


@pytest.fixture(scope="session", autouse=True)
def _cached_lookups() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        cache_lookups(patch)
        yield


@pytest.fixture(scope="session")
def driver(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SharedJvm]:
    """A JVM without a Spark session, which drives one `cluster` after another."""
    with shared_jvm(tmp_path_factory.mktemp("driver"), **Gpus(tf32=False).environment()) as started:
        yield started


@pytest.fixture(scope="session")
def computing(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    """Two GPUs that compute values, in full float32."""
    with machine(Gpus(memory_mib=(23028, 23028), tf32=False), tmp_path_factory.mktemp("computing"), "local[2]") as started:
        yield started


@pytest.fixture(scope="session")
def counting(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    """One GPU of 80 GiB that computes no values, for models of real size."""
    with machine(Gpus(memory_mib=(81920,), values=False), tmp_path_factory.mktemp("counting")) as started:
        yield started


@pytest.fixture(scope="session")
def capturing(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    """Like `computing`, with the CUDA graph extension."""
    with machine(
        Gpus(memory_mib=(23028, 23028), tf32=False, graphs=True), tmp_path_factory.mktemp("capturing"), "local[2]"
    ) as started:
        yield started


@pytest.fixture(scope="session")
def sized(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    """GPUs of several sizes that compute no values, for what fits."""
    with machine(plans.gpus(), tmp_path_factory.mktemp("sized")) as started:
        yield started
