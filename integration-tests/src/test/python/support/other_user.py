"""What another user of this machine can see. The tests need root, or sudo without a password, to become that user."""

import os
import struct
import subprocess
from pathlib import Path

_AS_NOBODY = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"]
_RPC_REQUEST = 3


def shell(script: str, *arguments: object, stdin: bytes = b"") -> bytes:
    """Returns the output of a Bash script that `nobody` runs, whose commands may well be refused."""
    command = [*(["sudo", "-n"] if os.geteuid() else []), *_AS_NOBODY, "bash", "-c", f"{script}; true", "bash"]
    return subprocess.run([*command, *map(str, arguments)], input=stdin, capture_output=True, check=True, cwd="/").stdout


def readable_files(folder: Path) -> list[Path]:
    return [Path(name) for name in shell('find "$1" -type f -readable', folder).decode().splitlines()]


def command_lines() -> bytes:
    return shell("cat /proc/[0-9]*/cmdline")


def reply(port: int, request: bytes) -> bytes:
    """Returns what a server on loopback sends within two seconds of a request."""
    return shell('exec 3<>"/dev/tcp/127.0.0.1/$1" && cat >&3 && timeout 2 cat <&3', port, stdin=request)


def page(port: int, path: str) -> bytes:
    return reply(port, f"GET {path} HTTP/1.0\r\nHost: localhost\r\n\r\n".encode())


def rpc_reply(port: int) -> bytes:
    """Returns the reply to an empty call in the framing of Spark's RPC."""
    message = struct.pack(">bqi", _RPC_REQUEST, 1, 8) + bytes(8)
    return reply(port, struct.pack(">q", len(message) + 8) + message)
