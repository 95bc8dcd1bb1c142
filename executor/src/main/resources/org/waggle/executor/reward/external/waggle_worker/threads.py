"""The threads that run the user's code."""

from __future__ import annotations

import asyncio
import inspect
import queue
import sys
import threading
import traceback
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from typing import Any

from waggle_worker.errors import is_machinery

Job = Callable[[], object]


class MainThread:
    """Runs jobs where signal-based timeouts work, and coroutines between the jobs.

    There is one event loop, because async clients are bound to the loop that they first ran on.
    """

    def __init__(self) -> None:
        self.loop = asyncio.new_event_loop()
        self.jobs: asyncio.Queue[Job | None] = self.wait(self.new_queue())

    async def new_queue(self) -> asyncio.Queue[Job | None]:
        return asyncio.Queue()  # Before Python 3.10, it belongs to the loop that creates it.

    def submit(self, job: Job | None) -> None:
        """Queues a job from any thread; None ends `run`."""
        self.loop.call_soon_threadsafe(self.jobs.put_nowait, job)

    def call(self, job: Job) -> None:
        """Runs a job for a caller on the main thread."""
        job()

    def run(self) -> None:
        while job := self.wait(self.jobs.get()):
            job()

    def wait(self, result: Any) -> Any:
        """Returns a call's result, after awaiting it if necessary."""
        return self.loop.run_until_complete(result) if inspect.isawaitable(result) else result

    def stop(self) -> None:
        """Does nothing: the thread is shared."""

    def abandon(self, respond: Callable[[str], None]) -> None:
        """Responds only if the job has ended after all. Otherwise the JVM kills the process."""
        self.submit(lambda: respond(""))


MAIN = MainThread()


class OwnThread:
    """Runs one environment's jobs, so that it can block, and can keep thread-bound objects such as SQLite connections."""

    def __init__(self) -> None:
        self.jobs: queue.SimpleQueue[Job | None] = queue.SimpleQueue()
        self.coroutine: Future[Any] | None = None
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def submit(self, job: Job) -> None:
        self.jobs.put(job)

    def call(self, job: Job) -> None:
        """Runs a job, waits for it, and raises what it raised."""
        done: Future[object] = Future()

        def complete() -> None:
            try:
                done.set_result(job())
            except BaseException as failure:
                done.set_exception(failure)

        self.submit(complete)
        done.result()

    def run(self) -> None:
        while job := self.jobs.get():
            job()

    def wait(self, result: Any) -> Any:
        """Returns a call's result, after awaiting it on the main thread's loop if necessary."""
        if not inspect.isawaitable(result):
            return result
        self.coroutine = asyncio.run_coroutine_threadsafe(as_coroutine(result), MAIN.loop)
        try:
            return self.coroutine.result()
        finally:
            self.coroutine = None

    def stop(self) -> None:
        self.jobs.put(None)

    def abandon(self, respond: Callable[[str], None]) -> None:
        """Interrupts the running job as far as Python can, and responds with the user's frames of its stack."""
        self.stop()
        if coroutine := self.coroutine:
            coroutine.cancel()
            MAIN.abandon(respond)  # A coroutine that blocks the loop blocks all others too.
            return
        import ctypes

        top = sys._current_frames().get(self.thread.ident or 0)
        frames = [(frame, line) for frame, line in traceback.walk_stack(top) if not is_machinery(frame)] if top else []
        # It ends a busy loop at once, and a blocking call when that returns.
        ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(self.thread.ident or 0), ctypes.py_object(SystemExit))
        respond("".join(traceback.StackSummary.extract(reversed(frames)).format()).rstrip())


async def as_coroutine(result: Awaitable[Any]) -> Any:
    return await result
