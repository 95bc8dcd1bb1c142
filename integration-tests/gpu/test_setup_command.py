"""`waggle install-gpu` with the real pip, on an index of tiny stand-ins for PyTorch, and the warning that names the command."""

import re
import signal
import sys
import threading
import zipfile
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psutil
import pytest

from gpu.emulator import build
from gpu.emulator.gpus import Gpus
from gpu.users import GPU_EXECUTORS, TINY_MODEL, User, options
from support.cli import LAUNCHER, ROOT, TIMEOUT_SECONDS

INSTALL = (LAUNCHER, "install-gpu", "--no-graphs")
GENERATE = (LAUNCHER, "generate", TINY_MODEL, "1+1", "--max-tokens", "2")
TRAIN = (LAUNCHER, "train", ROOT / "integration-tests/src/test/python/commands/sums.yaml")


class Index(ThreadingHTTPServer):
    """A package index on the loopback interface, which can hold back its wheels."""

    def __init__(self, folder: Path) -> None:
        super().__init__(("127.0.0.1", 0), partial(Files, directory=folder))
        self.folder = folder / "torch"
        self.folder.mkdir(parents=True)
        self.url = f"http://127.0.0.1:{self.server_port}/"
        self.asked, self.open = threading.Event(), threading.Event()
        self.open.set()

    def add(self, published: str, built: str) -> None:
        with zipfile.ZipFile(self.folder / f"torch-{published}-py3-none-any.whl", "w") as wheel:
            wheel.writestr("torch/version.py", f"__version__ = '{built}'\n")
            wheel.writestr("torch/lib/libtorch.so", "")
            wheel.writestr(f"torch-{published}.dist-info/METADATA", f"Metadata-Version: 2.1\nName: torch\nVersion: {published}\n")
            wheel.writestr(f"torch-{published}.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
            wheel.writestr(f"torch-{published}.dist-info/RECORD", "")


class Files(SimpleHTTPRequestHandler):
    def do_GET(self):
        if self.path.endswith(".whl"):
            self.server.asked.set()
            self.server.open.wait()
        super().do_GET()


@pytest.fixture
def index(tmp_path: Path) -> Iterator[Index]:
    with Index(tmp_path / "index") as server:
        for published, built in (("2.7.1", "2.7.1+cu126"), ("2.7.1+cu128",) * 2, ("2.7.1+cpu",) * 2, ("2.8.0", "2.8.0+cu128")):
            server.add(published, built)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.open.set()
        server.shutdown()


def customer(folder: Path, index: Index, gpus: Gpus | None = None) -> User:
    """Returns a user whose pip is configured for the index alone."""
    user = User(folder, gpus)
    (folder / "pip.conf").write_text(f"[global]\nindex-url = {index.url}\nno-cache-dir = true\n")
    user.variables = {name: value for name, value in user.variables.items() if not name.startswith("PIP_")}
    user.variables |= {"PIP_CONFIG_FILE": str(folder / "pip.conf"), "PIP_DISABLE_PIP_VERSION_CHECK": "1"}
    user.variables |= {"WAGGLE_PYTHON": sys.executable}
    return user


def entries(user: User) -> list[str]:
    return sorted(entry.name for entry in user.cache.iterdir() if entry.name != "install.lock")


def failure(result) -> str:
    assert result.returncode == 4
    (message,) = re.findall(r"(?m)^waggle: (.*)", result.stderr)
    assert "\tat " not in result.stderr
    return message


@pytest.mark.slice
def test_the_extra_and_the_image_name_the_pytorch_of_the_binding():
    (required,) = re.findall(r"<pytorch.version>(.*?)<", (ROOT / "pom.xml").read_text())

    assert re.findall(r'gpu = \["torch==([\d.]+);', (ROOT / "pyproject.toml").read_text()) == [required]
    assert set(re.findall(r"/torch-([\d.]+)\+", (ROOT / "deploy/Dockerfile.cuda").read_text())) == {required}


@pytest.mark.slice
def test_pips_own_index_is_used_and_nothing_is_downloaded_twice(index, tmp_path):
    user = customer(tmp_path, index, Gpus(capability=70))

    user.succeed(*INSTALL)
    index.asked.clear()
    again = user.succeed(*INSTALL)

    assert entries(user) == ["torch-2.7.1+cu126"]
    assert again.stdout == f"PyTorch 2.7.1+cu126 is in {user.cache}/torch-2.7.1+cu126/torch\n"
    assert not index.asked.is_set()


def test_a_blackwell_gpu_gets_cu128_from_the_given_index(index, tmp_path):
    user = customer(tmp_path, index, Gpus(capability=120))
    (tmp_path / "pip.conf").write_text(f"[global]\nindex-url = {index.url}empty/\nno-cache-dir = true\n")

    user.succeed(*INSTALL, "--index-url", index.url)

    assert entries(user) == ["torch-2.7.1+cu128"]


def test_the_install_step_of_the_image_puts_pytorch_where_the_image_looks(index, tmp_path):
    user = customer(tmp_path, index)
    dockerfile = (ROOT / "deploy/Dockerfile.cuda").read_text()
    (default,) = set(re.findall(r"ARG CUDA=(\w+)", dockerfile))
    dockerfile = dockerfile.replace("${CUDA}", default).replace("${INSTALL_OPTIONS}", "--no-graphs")
    dockerfile = dockerfile.replace("/opt/waggle/gpu", str(user.cache))
    (cache,), (libraries,) = (
        set(re.findall(rf"{name}=(\S+)", dockerfile)) for name in ("WAGGLE_CACHE_DIR", "PYTORCH_LIBRARY_PATH")
    )
    (command,) = re.findall(r"entrypoint.sh waggle (install-gpu .*?) &&", dockerfile)

    result = user.succeed(LAUNCHER, *command.split(), WAGGLE_CACHE_DIR=cache, PYTORCH_LIBRARY_PATH=libraries)

    assert Path(libraries, "libtorch.so").is_file()
    assert "hint" not in result.stderr


@pytest.mark.parametrize(
    ("built", "reason"), [(None, "pip exited with 1"), ("2.7.1+cpu", "pip installed 2.7.1+cpu instead of 2.7.1+cu126")]
)
def test_an_index_without_the_build_leaves_the_cache_empty(index, tmp_path, built, reason):
    user = customer(tmp_path, index)
    (index.folder / "torch-2.7.1-py3-none-any.whl").unlink()
    if built:
        index.add("2.7.1", built)

    assert failure(user.execute(*INSTALL, "--cuda", "cu126")).startswith(f"Cannot install PyTorch: {reason}")
    assert entries(user) == []


def test_a_missing_pip_is_explained(index, tmp_path):
    user = customer(tmp_path, index)
    user.succeed(sys.executable, "-m", "venv", "--without-pip", "bare")
    python = str(tmp_path / "bare/bin/python")

    result = user.execute(*INSTALL, "--cuda", "cu126", WAGGLE_PYTHON=python, PATH=user.path_without("python3"))

    assert failure(result).startswith(f"Cannot install PyTorch: there is no pip (run {python} -m ensurepip")


def test_without_a_compiler_the_libraries_are_still_installed(index, tmp_path):
    user = customer(tmp_path, index)

    result = user.execute(LAUNCHER, "install-gpu", "--cuda", "cu126", PATH=user.path_without("g++", "c++", "clang++"))

    assert failure(result).startswith("Cannot build the CUDA graph extension: there is no C++ compiler (install g++")
    assert entries(user) == ["torch-2.7.1+cu126"]


@pytest.mark.parametrize("stop", [signal.SIGTERM, signal.SIGKILL])
def test_an_interrupted_installation_is_never_used_and_can_be_repeated(index, tmp_path, stop):
    user = customer(tmp_path, index)
    index.open.clear()
    with user.start(*INSTALL, "--cuda", "cu126") as installer:
        assert index.asked.wait(TIMEOUT_SECONDS)
        (pip,) = psutil.Process(installer.pid).children()
        installer.send_signal(stop)
        if stop == signal.SIGKILL:
            pip.kill()
        _, errors = installer.communicate(timeout=TIMEOUT_SECONDS)
    left = entries(user)
    index.open.set()

    again = user.succeed(*INSTALL, "--cuda", "cu126")

    if stop == signal.SIGTERM:
        assert (errors.strip(), left, pip.is_running()) == ("Stopped. Run waggle install-gpu again to finish.", [], False)
    else:
        assert [name.partition("-")[0] for name in left] == ["partial"]
        assert "Removing the interrupted installation" in again.stdout
    assert entries(user) == ["torch-2.7.1+cu126"]


@pytest.mark.slice
@pytest.mark.parametrize("place", ["cache", "python"])
def test_the_launcher_finds_pytorch_without_a_variable(tmp_path, place):
    user = User(tmp_path, Gpus())
    user.cache.mkdir()
    if place == "cache":
        (user.cache / "torch-2.7.1+cu126").symlink_to(build.site())

    result = user.succeed(*GENERATE, **{"PYTHONPATH": str(build.site())} if place == "python" else {})

    assert "WARN" not in result.stderr
    assert user.log.take().of("step").launches > 0


@pytest.mark.slice
def test_an_unused_gpu_gets_one_warning_with_the_reason_and_the_command(tmp_path):
    user = User(tmp_path, Gpus(capability=120))

    result = user.succeed(*GENERATE, PYTHONPATH=str(build.site()))

    (warning,) = re.findall(r" WARN \w+: (.*)", result.stderr)
    assert "is version 2.7.1+cu126, which has no kernels for this GPU" in warning
    assert warning.endswith("falling back to the CPU (run waggle install-gpu --cuda cu128)")


@pytest.mark.parametrize("command", [TRAIN, (LAUNCHER, "doctor")], ids=["train", "doctor"])
def test_there_is_no_warning_after_gpu_none(tmp_path, command):
    user = User(tmp_path, Gpus())

    warned, silent = user.succeed(*command, "--run", "a"), user.succeed(*command, "--run", "b", "--gpu", "none")

    assert "run waggle install-gpu --cuda cu126" in warned.stdout
    assert "install-gpu" not in silent.stdout + silent.stderr


@pytest.mark.parametrize(
    ("settings", "reason"),
    [(GPU_EXECUTORS, "libtorch 2.7.1 (cpu, from "), ({"spark.ui.enabled": "false"}, "Spark assigns it to no task")],
    ids=["assigned", "unassigned"],
)
def test_the_driver_warns_of_an_executors_unused_gpu(tmp_path, settings, reason):
    result = User(tmp_path, Gpus()).succeed(*TRAIN, "--master", "local-cluster[1,1,1024]", *options(settings))

    (hint,) = re.findall(r"hint: a GPU is present, but (.*)", result.stdout)
    assert hint.startswith(reason)
    assert "run waggle install-gpu --cuda cu126" in hint
