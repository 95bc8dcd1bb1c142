"""Describes this Python's PyTorch as JSON, without importing it. TorchSearch runs this file as a script."""

# Anything else is imported later, once the script has taken the working directory off the path.
import sys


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
        try:
            ctypes.CDLL(str(folder / "lib" / "libtorch_global_deps.so"))
        except OSError as failure:
            error = str(failure)
    return json.dumps({"folder": str(folder), "error": error})


if __name__ == "__main__":
    sys.path = [entry for entry in sys.path if entry]
    print(describe(sys.argv[1]))
