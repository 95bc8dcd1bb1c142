"""Plays the quick starts of the MCP and OpenEnv guide against the real servers."""

import re
import shlex
import socket
import subprocess
import sys

import psutil

from support.cli import LAUNCHER, ROOT, run

GUIDE = (ROOT / "docs/guides/agents/environments.md").read_text(encoding="utf-8")


def block(section: str, language: str) -> str:
    return re.search(rf"^## {section}\n.*?```{language}\n(.*?)```", GUIDE, re.DOTALL | re.MULTILINE)[1]


def arguments(command: str) -> list[str]:
    return shlex.split(command.replace("\\\n", ""))[1:]


def test_mcp(tmp_path):
    (tmp_path / "tools.py").write_text(block("MCP", "python"))

    output = run(LAUNCHER, *arguments(block("MCP", "bash").replace("python3", sys.executable)), cwd=tmp_path)

    assert re.search(r"^tool.*\b42$", output, re.MULTILINE), output
    assert [
        process
        for process in psutil.process_iter(["cwd"])
        if process.info["cwd"] == str(tmp_path) and "tools.py" in process.cmdline()
    ] == []


def test_openenv(tmp_path):
    (tmp_path / "guess.py").write_text(block("OpenEnv", "python"))
    with socket.create_server(("127.0.0.1", 0)) as listener:
        command = block("OpenEnv", "bash").replace("8000", str(listener.getsockname()[1]))
        uvicorn = [sys.executable, "-m", "uvicorn", "guess:app", "--fd", str(listener.fileno())]
        with subprocess.Popen(uvicorn, cwd=tmp_path, pass_fds=[listener.fileno()]) as server:
            try:
                output = run(LAUNCHER, *arguments(command), cwd=tmp_path)
            finally:
                server.kill()

    assert "Guess my digit." in output
    assert "Error: digit: Input should be a valid integer" in output
    assert re.search("Higher|Lower|Correct", output)
