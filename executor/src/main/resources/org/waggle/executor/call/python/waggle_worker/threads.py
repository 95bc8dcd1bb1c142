"""The threads that run the user's code."""

from __future__ import annotations

import asyncio
import inspect
import os
import queue
import signal
import sys
import threading
import traceback
from collections.abc import Awaitable, Callable
from concurrent.futures import Future
from typing import Any

from waggle_worker.errors import is_machinery
from waggle_worker.randomness import CURRENT

Job = Callable[[], object]

# It is ignored by default, so it does no harm if the user's code resets its handler.
INTERRUPT = signal.SIGURG


class Abandoned(SystemExit):
    """Raised in a call that has exceeded its time limit."""


class MainThread:
    """Runs jobs where signal-based timeouts work, and coroutines between the jobs.

    There is one event loop for coroutines, because async clients are bound to the loop that they first ran on.
    """

    def start(self) -> None:
        """Must follow any fork, because processes cannot share an event loop."""
        self.thread = threading.current_thread()
        self.loop = asyncio.new_event_loop()
        self.jobs: asyncio.Queue[Job | None] = self.wait(self.new_queue())
        self.idle_loop = asyncio.new_event_loop()
        self.caller: EpisodeThread | None = None
        signal.signal(INTERRUPT, self.interrupted)

    async def new_queue(self) -> asyncio.Queue[Job | None]:
        return asyncio.Queue()  # Before Python 3.10, it belongs to the loop that creates it.

    def submit(self, job: Job | None) -> None:
        """Queues a job from any thread; None ends `run`."""
        self.loop.call_soon_threadsafe(self.jobs.put_nowait, job)

    def run(self) -> None:
        while job := self.wait(self.jobs.get()):
            job()

    def wait(self, result: Any) -> Any:
        """Returns a call's result, after awaiting it if necessary."""
        return self.loop.run_until_complete(result) if inspect.isawaitable(result) else result

    def run_for(self, caller: EpisodeThread, job: Job) -> Any:
        """Runs an episode's job, and undoes what would make the next call fail."""
        if self.idle_loop.is_closed():
            self.idle_loop = asyncio.new_event_loop()
        asyncio.set_event_loop(self.idle_loop)  # After asyncio.run, get_event_loop would find none.
        try:
            self.caller = caller
            self.interrupted()
            return job()
        finally:
            self.caller = None
            signal.alarm(0)
            if sys.stdin.closed:  # exit() closes it.
                sys.stdin = open(os.devnull)  # noqa: SIM115

    def interrupted(self, *signal_and_frame: object) -> None:
        if self.caller and self.caller.is_abandoned:
            raise Abandoned


MAIN = MainThread()


class EpisodeThread:
    """Serves the requests of one environment's instance, so that waiting for a coroutine holds up no other episode.

    Synchronous code runs on this thread if `runs_code` is set, and otherwise on the main thread. Either way it is always
    the same thread, as SQLite connections require.
    """

    def __init__(self, runs_code: bool) -> None:
        self.jobs: queue.SimpleQueue[Job | None] = queue.SimpleQueue()
        self.coroutine: Future[list[tuple[Any, BaseException | None]]] | None = None
        self.is_abandoned = False
        self.home: EpisodeThread | MainThread = self if runs_code else MAIN
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def submit(self, job: Job) -> None:
        self.jobs.put(job)

    def run(self) -> None:
        while job := self.jobs.get():
            job()

    def call(self, job: Job) -> Any:
        """Runs synchronous code with the caller's seed, and returns or raises what it does."""
        if self.is_abandoned:
            raise Abandoned
        if threading.current_thread() is self.home.thread:
            return job()
        done: Future[object] = Future()
        generators = CURRENT.get()

        def complete() -> None:
            token = CURRENT.set(generators)
            try:
                done.set_result(MAIN.run_for(self, job) if self.home is MAIN else job())
            except BaseException as failure:
                done.set_exception(failure)
            finally:
                CURRENT.reset(token)

        self.home.submit(complete)
        return done.result()

    def invoke(self, job: Job) -> Any:
        """Returns the result of a call, after awaiting it if necessary."""
        result = self.call(job)
        if not inspect.isawaitable(result):
            return result
        ((value, failure),) = self.gather([result])
        if failure is not None:
            raise failure
        return value

    def gather(self, awaitables: list[Awaitable[Any]]) -> list[tuple[Any, BaseException | None]]:
        """Awaits results together on the main thread's loop, and returns the value and the exception of each."""

        async def together() -> list[tuple[Any, BaseException | None]]:
            return await asyncio.gather(*map(settled, awaitables))

        self.coroutine = asyncio.run_coroutine_threadsafe(together(), MAIN.loop)
        try:
            return self.coroutine.result()
        finally:
            self.coroutine = None

    def stop(self) -> None:
        self.jobs.put(None)

    def abandon(self, respond: Callable[[str], None]) -> None:
        """Interrupts the running call as far as Python can, and responds with the user's frames of its stack.

        There is no response while the main thread stays blocked. The JVM then kills the process.
        """
        self.is_abandoned = True
        self.stop()
        if coroutine := self.coroutine:
            coroutine.cancel()
            MAIN.submit(lambda: respond(""))
            return
        ident = self.home.thread.ident or 0
        stack = user_stack(ident)
        if self.home is MAIN:
            signal.pthread_kill(ident, INTERRUPT)
            MAIN.submit(lambda: respond(stack))
        else:
            import ctypes

            # It ends a busy loop at once, and a blocking call when that returns.
            ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(ident), ctypes.py_object(Abandoned))
            respond(stack)


def user_stack(thread: int) -> str:
    top = sys._current_frames().get(thread)
    frames = [(frame, line) for frame, line in traceback.walk_stack(top) if not is_machinery(frame)] if top else []
    return "".join(traceback.StackSummary.extract(reversed(frames)).format()).rstrip()


async def settled(result: Awaitable[Any]) -> tuple[Any, BaseException | None]:
    try:
        return await result, None
    except BaseException as failure:  # SystemExit would end the event loop.
        return None, failure
