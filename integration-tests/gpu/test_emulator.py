"""Plants faults that a real GPU would report, and checks that the emulator reports them too."""

import json
import subprocess
from pathlib import Path

import pytest

from gpu.emulator import build
from gpu.emulator.gpus import Gpus
from gpu.emulator.log import Log
from support.cli import environment

pytestmark = pytest.mark.slice

FAULTS = {
    "an operand on the CPU": "same device",
    "operands on two GPUs": "same device",
    "a product of integers": "not implemented for 'Long'",
    "an operator of oneDNN": "'CUDA' backend",
    "too large a tensor": "CUDA out of memory",
    "a tensor that fits only the other GPU": "GPU 1 has a total capacity of 1024.00 MiB",
    "an index out of range": "device-side assert",
    "FlashAttention in float32": "only support fp16 and bf16",
    "a host read of device memory": "crashed",
    "a wait in a capture": "stream is capturing",
    "an upload of pageable memory in a capture": "stream is capturing",
    "an assignment of a number in a capture": "stream is capturing",
    "a result of unknown size in a capture": "stream is capturing",
    "unmapping memory of a GPU that nobody has waited for": "illegal memory access",
}
PROPERTIES = [
    "values are those of the CPU",
    "a result of unknown size is right",
    "uninitialized memory holds NaN",
    "a graph computes only when it is replayed",
    "factors are rounded to TF32 only where that is allowed",
]


@pytest.fixture(scope="module")
def log(tmp_path_factory):
    return Log(tmp_path_factory.mktemp("log"))


@pytest.fixture(scope="module")
def observed(log):
    variables = environment(**Gpus(memory_mib=(4096, 1024)).environment(log.folder), PYTHONPATH=str(build.site()))
    command = [build.python(), Path(__file__).with_name("planted.py"), build.site() / "torch/lib" / build.OPERATORS]
    return json.loads(subprocess.run(command, env=variables, stdout=subprocess.PIPE, check=True, timeout=600).stdout)


@pytest.mark.parametrize("fault", FAULTS)
def test_a_planted_fault_is_reported(observed, fault):
    assert FAULTS[fault] in observed[fault]


@pytest.mark.parametrize("claim", PROPERTIES)
def test_the_emulator_computes_like_a_gpu(observed, claim):
    assert observed[claim] is True


def test_the_log_counts_a_known_function_exactly(observed, log):
    (call,) = log.take().of("known").calls
    size = 4 * 256 * 256

    # The product reads two matrices and writes one, and the sum reads that and writes a number.
    assert (call.launches, call.waits, call.downloaded_bytes, call.flops32) == (2, 1, 4, 2 * 256**3)
    assert call.traffic_bytes == 4 * size + 4
    assert size <= call.peak_bytes - call.allocated_bytes < 2 * size
    assert call.peak_bytes <= call.reserved_bytes
