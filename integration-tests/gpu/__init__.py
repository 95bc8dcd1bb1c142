"""Runs Waggle's CUDA path on emulated GPUs. See docs/internals/gpu-emulator.md."""

import sys
from pathlib import Path

# This suite shares the command runner and the reference models of the other pytest suites.
sys.path.append(str(Path(__file__).resolve().parents[1] / "src/test/python"))
