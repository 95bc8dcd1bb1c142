"""Shows a run's progress: log lines in a terminal; in a notebook, the latest lines above the live report."""

from __future__ import annotations

import html
import importlib
import logging
import os
import signal
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import contextmanager
from typing import Any, Protocol

from waggle._console import uncaptured
from waggle.errors import Error

LINES = 12
_GRACE_SECONDS = 20


class Screen(Protocol):
    """A terminal or a notebook cell."""

    def show(self, text: str) -> None:
        """Shows the output since the last call, which may be empty."""

    def end(self, text: str) -> None:
        """Shows the final output."""


def new_screen(page: Callable[[], str]) -> Screen:
    """Returns where this program shows a run. A notebook also shows the page."""
    return Cell(page) if in_notebook() else Terminal()


def _is_done(work: Future[str], seconds: float) -> bool:
    return bool(wait([work], seconds).done)


@contextmanager
def watched(
    train: Callable[[str], str],
    stop: Callable[[], Any],
    page: Callable[[], str],
    ask: Callable[[str], str],
    is_done: Callable[[Future[str], float], bool] = _is_done,
) -> Iterator[Callable[[str], str]]:
    """Trains on another thread, since only this one receives KeyboardInterrupt. The context waits for the end.

    Args:
        train: Writes progress lines to the named file and returns the closing summary.
        stop: Stops the training early; called on any exception.
        page: Returns the report as HTML; empty before the first step.
        ask: Sends the training a request and waits for the reply, which is empty once it has ended.
        is_done: Waits some seconds for work, and returns whether it has ended. It may serve the training meanwhile.

    Yields:
        A version of ask that shows the progress while it waits, and raises the training's error.
    """
    reached = ""
    with (
        _delayed_termination(),
        tempfile.NamedTemporaryFile("r", encoding="utf-8") as lines,
        plain_interrupts(),
        ThreadPoolExecutor(3) as pool,
    ):
        # Py4J logs stack traces if an interrupt arrives during a call on this thread.
        screen = new_screen(lambda: pool.submit(page).result())

        def result(work: Future[str]) -> str:
            while True:
                done = is_done(work, 0.2)
                screen.show(lines.read())
                if done:
                    return work.result()

        def reply(request: str) -> str:
            text = result(pool.submit(ask, request))
            if not text:
                result(training)
            return text

        training = pool.submit(train, lines.name)
        try:
            yield reply
            reached = result(training)
        except BaseException:
            if not training.done():
                stop()
                reached = f"{_outcome(training)}\n"
            raise
        finally:
            screen.end(lines.read() + reached)


def _outcome(stopped: Future[str]) -> str:
    """Waits for a stopped training. Its own error says which checkpoint it has left.

    Before the first step it has none: Spark only reports that a job was cancelled, or that the JVM is shutting down.
    """
    failure = stopped.exception()
    if failure is None:
        return stopped.result()
    return str(failure) if isinstance(failure, Error) else "Stopped"


@contextmanager
def plain_interrupts() -> Iterator[None]:
    """Suspends PySpark's handler of Ctrl-C, which would cancel an update halfway and leave no state to save."""
    handler = signal.getsignal(signal.SIGINT)
    if threading.current_thread() is not threading.main_thread() or not getattr(handler, "__module__", "").startswith("pyspark"):
        yield
        return
    signal.signal(signal.SIGINT, signal.default_int_handler)
    try:
        yield
    finally:
        signal.signal(signal.SIGINT, handler)


@contextmanager
def _delayed_termination() -> Iterator[None]:
    """Lets the body unwind, and so save a checkpoint, before SIGTERM ends Python. A script's own handler is left alone."""
    if threading.current_thread() is not threading.main_thread() or signal.getsignal(signal.SIGTERM) != signal.SIG_DFL:
        yield
        return
    deadline = threading.Timer(_GRACE_SECONDS, os._exit, (128 + signal.SIGTERM,))
    deadline.daemon = True

    def unwind(number: int, _frame: object) -> None:
        # Launchers such as timeout send it twice: to the process, and to its group.
        signal.signal(number, signal.SIG_IGN)
        # If the JVM got the signal too, it ends first, and Py4J would log a trace for each call that it misses.
        logging.getLogger("py4j").setLevel(logging.CRITICAL)
        logging.getLogger().addFilter(lambda record: record.module not in ("java_gateway", "clientserver"))
        deadline.start()
        raise SystemExit(128 + number)

    signal.signal(signal.SIGTERM, unwind)
    try:
        yield
    finally:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
        if deadline.is_alive():
            # A notebook's kernel would catch SystemExit and live on.
            signal.raise_signal(signal.SIGTERM)


class Terminal:
    """Prints each line."""

    def show(self, text: str) -> None:
        with uncaptured():
            print(text, end="", flush=True)

    end = show


def in_notebook() -> bool:
    """Returns whether output can be updated in place."""
    shell = sys.modules["IPython"].get_ipython() if "IPython" in sys.modules else None
    return hasattr(shell, "kernel")


class Cell:
    """The output of a notebook's cell."""

    def __init__(self, page: Callable[[], str]) -> None:
        self.page = page
        self.ipython: Any = importlib.import_module("IPython.display")
        self.lines: list[str] = []
        self.is_new = False
        self.next = 0.0
        self.output = self.ipython.display(self.ipython.HTML(""), display_id=True)

    def show(self, text: str) -> None:
        """Redraws after new output, spending at most a tenth of the time on it."""
        self.lines += text.splitlines()
        self.is_new = self.is_new or bool(text)
        begin = time.monotonic()
        if self.is_new and begin >= self.next:
            self._draw(self.lines[-LINES:])
            self.next = time.monotonic() + 10 * (time.monotonic() - begin)

    def end(self, text: str) -> None:
        """Shows the closing summary whole, however many warnings it has."""
        self._draw(self.lines[-LINES:] + text.splitlines())

    def _draw(self, lines: list[str]) -> None:
        self.is_new = False
        shown = f"<pre>{html.escape(chr(10).join(lines))}</pre>"
        if page := self.page():
            shown += f'<iframe srcdoc="{html.escape(page)}" style="width:100%;height:40em;border:0"></iframe>'
        self.output.update(self.ipython.HTML(shown))
