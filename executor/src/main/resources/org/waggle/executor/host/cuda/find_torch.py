"""Describes this Python's PyTorch as JSON, without importing it. TorchSearch runs this file as a script."""

# Anything else is imported later, once the script has taken the working directory off the path.
import sys

# Between them, these need every library of NVIDIA's that the JVM loads, at its start or on first use.
_LIBRARIES = ("libtorch_global_deps.so", "libtorch_cuda.so", "libtorch_cuda_linalg.so", "libcaffe2_nvrtc.so")


def describe(release: str) -> str:
    """Returns the package's folder, if there is one, and the error of loading its CUDA libraries if it is that release."""
    import ctypes
    import json
    from importlib.util import find_spec
    from pathlib import Path

    spec = find_spec("torch")
    if spec is None or spec.origin is None:
        return "{}"
    folder = Path(spec.origin).parent
    error = ""
    if f"{release}+cu" in (folder / "version.py").read_text():
        # The JVM cannot unload a libtorch that fails halfway, so NVIDIA's libraries are tried in this process.
        # ctypes binds all symbols at once, which cuSPARSE survives only with the wheel's own nvJitLink, and not with an
        # older one from LD_LIBRARY_PATH. The JVM binds them on first use.
        linkers = folder.parent.glob("nvidia/nvjitlink/lib/libnvJitLink.so.*")
        try:
            for library in [*linkers, *(folder / "lib" / name for name in _LIBRARIES)]:
                ctypes.CDLL(str(library))
        except OSError as failure:
            error = str(failure)
    return json.dumps({"folder": str(folder), "error": error})


if __name__ == "__main__":
    sys.path = [entry for entry in sys.path if entry]
    print(describe(sys.argv[1]))
