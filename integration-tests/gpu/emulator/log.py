"""Reads what the emulator logged: one file per process, with a row for each call of a TorchScript method."""

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import NamedTuple


class Call(NamedTuple):
    """One call of a method, or with the method `(Java)`, what happened between two. Calls on several threads mix.

    Attributes:
        traffic_bytes: the size of every operator's arguments and results.
        host_microseconds: the thread's CPU time, including the emulator's.
        allocated_bytes: held by tensors when the call ended, on all GPUs of the process.
        peak_bytes: the most that tensors held during the call.
        reserved_bytes: held by the caching allocator when the call ended.
        gpu_bits: a bit for each GPU that the calling thread's operators used. Threads do not mix here.
    """

    method: str
    launches: int
    waits: int
    uploaded_bytes: int
    downloaded_bytes: int
    traffic_bytes: int
    flops16: int
    flops32: int
    host_microseconds: int
    allocated_bytes: int
    peak_bytes: int
    reserved_bytes: int
    gpu_bits: int

    @property
    def gpus(self) -> tuple[int, ...]:
        return tuple(gpu for gpu in range(self.gpu_bits.bit_length()) if self.gpu_bits >> gpu & 1)


class Note(NamedTuple):
    """The first occurrence in a process of a `context`, a `sync` or a `nondeterministic` operator at a script line."""

    kind: str
    subject: str
    line: str


@dataclass(frozen=True)
class Counts:
    """The calls and notes of a part of a log."""

    calls: list[Call]
    notes: list[Note]

    @classmethod
    def parse(cls, lines: Iterable[str]) -> "Counts":
        rows = [line.split("\t") for line in lines]
        calls = [Call(row[1], *map(int, row[2:])) for row in rows if row[0] == "call"]
        return cls(calls, [Note(*row) for row in rows if row[0] != "call"])

    def of(self, *methods: str) -> "Counts":
        """Returns the calls of these methods."""
        return Counts([call for call in self.calls if call.method in methods], [])

    @property
    def launches(self) -> int:
        return sum(call.launches for call in self.calls)

    @property
    def waits(self) -> int:
        return sum(call.waits for call in self.calls)

    @property
    def host_bytes(self) -> int:
        """The bytes that were copied between the host and a GPU, in either direction."""
        return sum(call.uploaded_bytes + call.downloaded_bytes for call in self.calls)

    @property
    def gpus(self) -> set[tuple[int, ...]]:
        """The distinct sets of GPUs that the calls used."""
        return {call.gpus for call in self.calls if call.gpus}

    @property
    def traffic_bytes(self) -> int:
        return sum(call.traffic_bytes for call in self.calls)

    @property
    def peak_bytes(self) -> int:
        return max(call.peak_bytes for call in self.calls)

    @property
    def reserved_bytes(self) -> int:
        return max(call.reserved_bytes for call in self.calls)

    def table(self) -> str:
        """Returns the means per call of each method, and its most memory."""
        titles = ["calls", "launches", "waits", "moved MiB", "peak MiB", "reserved MiB"]
        lines = [f"{'method':28}" + "".join(f"{title:>14}" for title in titles)]
        for method in dict.fromkeys(call.method for call in self.calls):
            own = self.of(method)
            means = [total / len(own.calls) for total in (own.launches, own.waits, own.traffic_bytes / 2**20)]
            values = [*means, own.peak_bytes / 2**20, own.reserved_bytes / 2**20]
            lines.append(f"{method:28}{len(own.calls):14}" + "".join(f"{value:14.1f}" for value in values))
        return "\n".join(lines)


class Log:
    """A folder that emulated processes log to."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._offsets: dict[Path, int] = {}

    def by_process(self) -> dict[int, Counts]:
        """Returns everything that each process has logged, by process ID."""
        return {int(file.stem): Counts.parse(file.read_text().splitlines()) for file in sorted(self.folder.glob("*.tsv"))}

    def take(self) -> Counts:
        """Returns what all processes have logged since the last call."""
        lines = []
        for file in sorted(self.folder.glob("*.tsv")):
            with file.open("rb") as stream:
                stream.seek(self._offsets.get(file, 0))
                data = stream.read()
            complete = data[: data.rfind(b"\n") + 1]
            self._offsets[file] = self._offsets.get(file, 0) + len(complete)
            lines += complete.decode().splitlines()
        return Counts.parse(lines)
