"""Forks, event loops and the count of failures. LanguagesIT runs this beside an agent that leads."""

import asyncio
import os
import queue
import signal
import unittest
from concurrent.futures import Future

from groupmembership import FakeAgent, Lease, Term
from groupmembership._failures import Failures

TIMEOUT = 60


def hold(terms: queue.Queue[Term], job: str) -> Lease:
    def work(term: Term) -> None:
        terms.put(term)
        term.sleep()

    return Lease(work, job=job)


class Jobs(unittest.TestCase):
    def test_a_function_needs_one(self) -> None:
        self.assertRaisesRegex(ValueError, "job is required", Lease, lambda term: term.sleep())


class Forks(unittest.TestCase):
    def test_a_child_has_no_token_and_leaves_that_of_its_parent_alone(self) -> None:
        terms: queue.Queue[Term] = queue.Queue()
        with hold(terms, "inherited") as lease:
            term = terms.get(timeout=TIMEOUT)
            if (child := os.fork()) == 0:
                has_token = lease.token() or term.valid() or term.sleep()
                lease.close()
                os._exit(1 if has_token else 0)
            self.assertEqual(os.waitpid(child, 0)[1], 0)
            with hold(terms, "inherited"), self.assertRaises(queue.Empty):
                terms.get(timeout=0.5)

    def test_a_child_does_not_keep_the_job_of_its_dead_parent(self) -> None:
        terms: queue.Queue[Term] = queue.Queue()
        test_runs, end_of_test = os.pipe()
        self.addCleanup(os.close, end_of_test)
        if (worker := os.fork()) == 0:
            os.close(end_of_test)
            hold(terms, "orphaned")
            terms.get(timeout=TIMEOUT)
            if os.fork() == 0:
                os.read(test_runs, 1)
            os.kill(os.getpid(), signal.SIGKILL)
        os.waitpid(worker, 0)
        with hold(terms, "orphaned"):
            self.assertTrue(terms.get(timeout=TIMEOUT).valid())


class EventLoops(unittest.IsolatedAsyncioTestCase):
    async def test_a_handover_waits_until_the_cancelled_task_has_ended(self) -> None:
        events: asyncio.Queue[object] = asyncio.Queue()

        async def work(term: Term) -> None:
            events.put_nowait(asyncio.get_running_loop())
            try:
                await asyncio.Event().wait()
            finally:
                await asyncio.sleep(0.2)
                events.put_nowait("stopped")

        async with Lease(work, job="plain") as lease:
            self.assertIs(await asyncio.wait_for(events.get(), TIMEOUT), asyncio.get_running_loop())
            async with Lease(lambda term: work(term), job="wrapped") as wrapped:
                await asyncio.wait_for(events.get(), TIMEOUT)
                self.assertRaisesRegex(TypeError, "would block the event loop", wrapped.close)
            self.assertEqual(events.get_nowait(), "stopped")
            lease.resign()
            self.assertEqual(await asyncio.wait_for(events.get(), TIMEOUT), "stopped")

    async def test_a_returned_future_does_not_start_more_copies(self) -> None:
        futures: list[Future[None]] = []

        def work(term: Term) -> Future[None]:
            futures.append(Future())
            return futures[-1]

        agent = FakeAgent()
        async with Lease(work, agent=agent):
            with self.assertLogs("groupmembership", "ERROR"):
                agent.give_lead()
                await asyncio.sleep(1.5)
            self.assertEqual(len(futures), 1)
            futures[0].set_result(None)


class FailingWork(unittest.TestCase):
    def test_it_moves_at_least_every_nine_minutes(self) -> None:
        for lasted, moves in {0: [3, 6, 12, 24, 42, 60], 240: [3, 6, 8, 10, 12, 14]}.items():
            failures = Failures()
            self.assertEqual([count for count in range(1, moves[-1] + 1) if failures.add(lasted)], moves)

    def test_one_failure_after_an_hour_does_not_move_it(self) -> None:
        self.assertFalse(Failures().add(3600))


unittest.main()
