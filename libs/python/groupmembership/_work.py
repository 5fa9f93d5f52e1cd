"""Calls the application's function, and returns only when all that it has started has ended."""

import asyncio
import inspect
import logging
import threading
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from typing import Any

from ._term import Term

Work = Callable[[Term], object]
_NO_LOOP = "work must not be async outside an event loop: use `async with`, in a coroutine"
_NO_GENERATOR = "work must not be a generator: nothing would iterate over it"


def running_loop() -> asyncio.AbstractEventLoop | None:
    try:
        return asyncio.get_running_loop()
    except RuntimeError:
        return None


def check_work(work: object) -> None:
    if not callable(work):
        raise TypeError(f"work must be a function that takes a Term, not {work!r}")
    if inspect.iscoroutinefunction(work) and running_loop() is None:
        raise TypeError(_NO_LOOP)
    if inspect.isgeneratorfunction(work) or inspect.isasyncgenfunction(work):
        raise TypeError(_NO_GENERATOR)


def call(work: Work, term: Term, loop: asyncio.AbstractEventLoop | None) -> None:
    # a wrapper hides the kind of a function from check_work
    result = work(term)
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError(_NO_GENERATOR)
    if inspect.iscoroutine(result):
        if loop is None:
            raise TypeError(_NO_LOOP)
        _run_task(result, term, loop)
    elif isinstance(result, Future):
        logging.getLogger("groupmembership").error(
            "work has returned a future, which is awaited but never cancelled. Return only when the work has stopped,"
            " or pass an async function and use `async with`"
        )
        result.result()


def _run_task(coroutine: Coroutine[Any, Any, object], term: Term, loop: asyncio.AbstractEventLoop) -> None:
    """Cancels the task at the end of the term. Unlike run_coroutine_threadsafe, it then waits for the task."""
    started: Future[asyncio.Task[object]] = Future()
    ended, news = threading.Event(), threading.Event()

    def start() -> None:
        task = loop.create_task(coroutine)
        task.add_done_callback(lambda _: ended.set())
        task.add_done_callback(lambda _: news.set())
        if not term.valid():
            task.cancel()
        started.set_result(task)

    term._on_end, term._is_async = news.set, True
    loop.call_soon_threadsafe(start)
    task = started.result()
    news.wait()
    if not ended.is_set():
        loop.call_soon_threadsafe(task.cancel)
        ended.wait()
    if not task.cancelled() or term.valid():
        task.result()
