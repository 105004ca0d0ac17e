"""Ten million waiting jobs take at most 32 MiB, survive kill -9, and come on time.

The due times are a day ahead, and mixed, so that each run of the spool spans all of them. The test then sets the broker's
clock. Only the full size judges how late the jobs are.
"""
import random
import time

import confluent_kafka

import clients
from bounds import FULL, MIB, scaled
from broker import BrokerTest, wait_until
from cluster_site import preload_faults, write_faults
from native_client import Messages, NativeClient, batches
from witness import percentile
from workers import ALL_CORES

JOBS = scaled(10_000_000, 30_000)
DUE_A_MS = scaled(5, 1)
WATCHED = scaled(100_000, 1000)
SHUFFLE = 6_180_341  # it has no factor in common with JOBS
MOST_MEMORY, MOST_LATE_MS = 32 * MIB, 100
LIMIT_S = scaled(600, 120)


def rank_of(offset):
    return offset * SHUFFLE % JOBS


class WaitingJobs(BrokerTest):
    cores = ALL_CORES

    def setUp(self):
        super().setUp()
        self.node = self.broker(start=False, settings={"memory.budget_bytes": "64MiB"})
        command, preload = self.node.command, preload_faults(self.scratch)
        self.node.command = lambda: preload + command()
        self.node.start()
        self.first_due_ms = int(time.time() + 86_400) * 1000

    def due_ms(self, offset):
        return self.first_due_ms + rank_of(offset) // DUE_A_MS

    def publish(self):
        clients.create_topic(self.node, "mail")
        producer = confluent_kafka.Producer(clients.common(self.node) | {"enable.idempotence": True})
        for offset in range(JOBS):
            producer.produce("mail", b"%100d" % offset, headers=[("sluice-due", b"%d" % self.due_ms(offset))])
            if (offset + 1) % 10_000 == 0:
                self.assertEqual(producer.flush(LIMIT_S), 0)

    def connect(self):
        self.client = self.enterContext(NativeClient(self.node.native_port, timeout_s=LIMIT_S))
        self.queue_id = self.client.ask("ENLIST", queue="mailer", topics=["mail"], create=True)[0].queue_id

    def describe(self):
        return self.client.ask("DESCRIBE_QUEUE", queue=b"mailer")[0]

    def work(self):
        """Brings the due times near. Returns how late each of the first jobs has come, by offset."""
        topic = self.client.ask("LAYOUT", names=["mail"])[0].topics[0].topic_id
        self.client.ask("WORK", queue="mailer", queue_id=self.queue_id, worker=1, generation=1,
                        topics=[Messages.Work.Topic(topic_id=topic, partitions=[0])])
        ahead_s = int(self.first_due_ms / 1000 - time.time()) - scaled(3, 1)
        write_faults(self.scratch, clock_ahead_s=ahead_s)
        session, late, outcomes = self.client.last_id, {}, []
        while len(late) < WATCHED:
            jobs, payload = self.client.ask("TAKE", session=session, outcomes=outcomes, most_jobs=200)
            now_ms = (time.time() + ahead_s) * 1000
            self.assertEqual(list(jobs.refused), [])
            for first, _, values in batches(payload):
                for offset, value in enumerate(values, first):
                    self.assertTrue(int(value) == offset and offset not in late, offset)
                    if rank_of(offset) < WATCHED:
                        late[offset] = now_ms - self.due_ms(offset)
            outcomes = [{"job": {"topic_id": topic, "offset": offset, "term": leased.term, "serial": leased.serial}, "kind": "KIND_DONE"}
                        for part in jobs.parts for leased in part.ranges for offset in range(getattr(leased, "from"), leased.to)]
            if not outcomes and not jobs.more:
                self.client.await_frame(session, "READY")
        return late

    def test_millions_of_waiting_jobs(self):
        self.publish()
        without = self.node.peak_rss_bytes()
        self.connect()
        wait_until(lambda: self.describe().queue.jobs.waiting >= JOBS // 2, "half of the jobs are read", LIMIT_S)
        peaks = [self.node.peak_rss_bytes()]
        for _ in range(2):
            self.node.kill()
            self.node.start()
            self.connect()
            wait_until(lambda: self.describe().queue.jobs.waiting == JOBS, "all jobs wait", LIMIT_S)
            peaks.append(self.node.peak_rss_bytes())
        wait_until(lambda: self.describe().partitions[0].spool_bytes > JOBS * 100, "the spool has the jobs", LIMIT_S)
        for offset in random.Random(1).sample(range(JOBS), scaled(100, 3)):
            job, = self.client.ask("FIND_JOB", queue=b"mailer", job={"topic": b"mail", "offset": offset}, searches_on=True)[0].jobs
            self.assertEqual((job.state, job.time_ms), ("waiting", self.due_ms(offset)))

        late = list(self.work().values())
        peaks.append(self.node.peak_rss_bytes())
        print(f"bounds  test_millions_of_waiting_jobs: {JOBS} jobs; peak {without / MIB:.0f} MiB without the queue, and "
              f"{', '.join(f'{peak / MIB:.0f}' for peak in peaks)} with it; {DUE_A_MS * 1000} due a second are "
              f"{percentile(late, 0.99):.0f} ms late (p99), at most {max(late):.0f}", flush=True)
        self.assertLessEqual(max(peaks) - without, MOST_MEMORY)
        self.assertGreaterEqual(min(late), 0)
        if FULL:
            self.assertLessEqual(percentile(late, 0.99), MOST_LATE_MS)
