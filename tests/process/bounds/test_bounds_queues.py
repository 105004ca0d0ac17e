"""As many queues, partitions of queues, workers and open jobs as the limits allow. One more is refused, and the others work."""
import contextlib
import gzip

from bounds import FULL, MIB, BoundsTest, MemoryWatch, scaled
from broker import BrokerTest, wait_until
from kafka_shapes import KafkaClient, frame_of
from native_client import NativeClient, NativeError
from wire import record, record_batch

AT_ONCE, DONE, RETRY, AGAINST_POLICY, TOO_MANY = 100, 1, 2, 44, 81


class QueueBounds(BoundsTest):
    runs_apart = 0
    budget_mib = 128

    def setUp(self):
        super().setUp()
        self.connect()
        for witness in self.witnesses:
            witness.phase("during")

    def connect(self):
        self.watch = MemoryWatch(self.node)
        self.client = self.enterContext(NativeClient(self.node.native_port, timeout_s=120))
        self.kafka = self.enterContext(contextlib.closing(KafkaClient(self.node, limit_s=120)))

    def ask_all(self, kind, requests):
        """Returns the id and the answer of each request."""
        answers = []
        for first in range(0, len(requests), AT_ONCE):
            some = {self.client.next_id(): fields for fields in requests[first:first + AT_ONCE]}
            for id_, fields in some.items():
                self.client.send(kind, id_, **fields)
            answers += [self.client.await_frame(id_)[1:3] for id_ in some]
            del self.client.kept[:-AT_ONCE]  # old frames READY
        return answers

    def limit_reached(self, says):
        return self.assertRaisesRegex(NativeError, f"^502.*{says}")

    def add_topic(self, partitions, jobs, name="jobs"):
        self.partitions = range(partitions)
        self.topic_id = self.client.ask("CREATE_TOPIC", name=name, partitions=partitions)[0].topic.topic_id
        for partition in self.partitions:
            self.client.publish(name, record_batch([b"job"] * jobs), partition)

    def enlist(self, *queues, topic="jobs"):
        answers = self.ask_all("ENLIST", [{"queue": queue, "topics": [topic], "create": True} for queue in queues])
        return [{"queue": queue, "queue_id": told.queue_id} for queue, (_, told) in zip(queues, answers)]

    def open_sessions(self, queue, workers):
        topics = [{"topic_id": self.topic_id, "partitions": self.partitions}]
        return [id_ for id_, _ in self.ask_all("WORK", [queue | {"worker": worker + 1, "generation": 1, "topics": topics} for worker in workers])]

    def listed(self):
        return self.client.ask("LIST_QUEUES")[0].queues


class QueuesAtTheLimit(QueueBounds):
    most = scaled(20_000, 200)
    settings = {} if FULL else {"topics.max_partitions": str(most)}

    def fill(self, topics, partitions):
        queues = []
        for topic in (*(f"t{nth}" for nth in range(1, topics)), "jobs"):
            self.add_topic(partitions, 1, topic)
            queues += self.enlist(*(f"q{len(queues) + nth}" for nth in range(self.most // topics // partitions)), topic=topic)
        with self.limit_reached("topics.max_partitions"):
            self.enlist("one-more")
        self.assertEqual(self.kafka.answers("ShareGroupHeartbeat", "one-more", "m", 0, None, ["jobs"]), TOO_MANY)
        with self.limit_reached("queues"):
            self.client.ask("GROW_TOPIC", name="jobs", partitions=partitions + 1)
        self.serve("during")
        peak, told = self.watch.stop(), [witness.end() for witness in self.witnesses]
        self.node.kill()
        self.node.start()
        self.connect()
        self.assertEqual([queue.jobs.ready for queue in self.listed()], [partitions] * len(queues))
        self.client.ask("DELETE_QUEUE", queue=b"q0")
        [session] = self.open_sessions(*self.enlist("one-more"), [0])
        self.client.await_frame(session, "READY")
        self.assertEqual(len(self.client.ask("TAKE", session=session, most_jobs=1)[0].parts), 1)
        self.account(told)
        self.report(f"{len(queues)} queues of {partitions} partitions", max(peak, self.watch.stop()), told)


class ManyQueues(QueuesAtTheLimit):
    budget_mib = scaled(384, 128)  # the budget does not count queues, and each takes about 10 KiB

    def test_many_queues(self):
        self.fill(scaled(400, 4), 1)
        self.assertEqual(self.kafka.answers("IncrementalAlterConfigs", [(32, "only-settings", [("lease", 0, "1s")])], False), {"only-settings": AGAINST_POLICY})


class WideQueues(QueuesAtTheLimit):
    def test_wide_queues(self):
        self.fill(1, scaled(1_000, 50))


class ManyWorkers(QueueBounds):
    """These limits are no settings, so only the full size reaches them."""
    of_queue = scaled(5_000, 200)
    settings = {"queues.lease_ms": "600000", "groups.session_timeout_ms": "600000"}

    def test_many_workers(self):
        self.add_topic(4, self.of_queue // 4)
        first, second, third = self.enlist("first", "second", "third")
        sessions = self.open_sessions(first, range(self.of_queue))
        if FULL:
            with self.limit_reached("a queue may have"):
                self.open_sessions(first, [self.of_queue])
        sessions += self.open_sessions(second, range(self.of_queue))
        if FULL:
            with self.limit_reached("connection"):
                self.open_sessions(third, [0])
        taken = self.ask_all("TAKE", [{"session": session, "most_jobs": 1} for session in sessions])
        self.assertEqual([(queue.workers, queue.jobs.running) for queue in self.listed()], [(self.of_queue, self.of_queue)] * 2 + [(0, 0)])
        self.assertEqual(len(self.client.ask("DESCRIBE_QUEUE", queue=b"first")[0].workers), self.of_queue)
        leases = [{"topic_id": self.topic_id, "partition": part.partition, "offset": job.to - 1, "term": job.term, "serial": job.serial}
                  for _, jobs in taken for part in jobs.parts for job in part.ranges]
        self.ask_all("SETTLE", [{"session": session, "outcomes": [{"job": lease, "kind": DONE}]} for session, lease in zip(sessions, leases)])
        self.assertEqual([queue.jobs.ready + queue.jobs.running for queue in self.listed()], [0, 0, self.of_queue])
        self.serve("during")
        self.end(f"{len(sessions)} workers of 2 queues", self.watch.stop())

    def test_many_share_members(self):
        self.add_topic(4, 1)
        for first in range(0, self.of_queue, AT_ONCE):
            self.kafka.send(b"".join(frame_of("ShareGroupHeartbeat", "q", f"m{first + nth}", 0, None, ["jobs"]) for nth in range(AT_ONCE)))
            self.assertEqual({self.kafka.take("ShareGroupHeartbeat")["error"] for _ in range(AT_ONCE)}, {0})
        self.assertEqual(len(self.kafka.ask("ShareGroupDescribe", ["q"], False)["groups"][0]["members"]), self.of_queue)
        self.assertEqual(self.kafka.ask("ShareGroupHeartbeat", "q", "one-more", 0, None, ["jobs"])["error"], scaled(TOO_MANY, 0))
        self.serve("during")
        self.end(f"{self.of_queue} members", self.watch.stop())


class ManyOpenJobs(QueueBounds):
    """Each job with a key is a range of its own. Running ones fill the memory, and the others move to the spool."""
    budget_mib = 64
    jobs_mib = scaled(128, 2)
    settings = {} if FULL else {"queues.memory_bytes": f"{jobs_mib}MiB"}
    partitions = range(16)

    def counted(self):
        return wait_until(lambda: [queue.jobs for queue in self.listed() if not queue.incomplete], "all leaders answer")[0]

    def fill(self, jobs_a_key, reason=None):
        """With a reason, the first job of each key fails. Otherwise the jobs keep running, until the memory is full."""
        self.topic_id = self.client.ask("CREATE_TOPIC", name="jobs", partitions=len(self.partitions))[0].topic.topic_id
        for first in range(0, self.jobs_mib * 250, 500):
            records = b"".join(record(b"job", nth, b"%d" % ((first + nth) // jobs_a_key)) for nth in range(500))
            batch = record_batch([], records=records, count=500)
            for partition in self.partitions:
                self.client.publish("jobs", batch, partition)
        before = self.node.rss_bytes()
        rules = {b"per_key": b"1", b"lease": b"1h", b"backoff": b"1h", b"running": b"100000"}
        self.client.ask("EDIT_QUEUE", queue=b"q", create=True, attach=[b"jobs"], changes=[{"name": name, "value": rules[name]} for name in rules])
        [session] = self.open_sessions(*self.enlist("q"), [0])

        def has_taken_all():
            while parts := self.client.ask("TAKE", session=session, most_jobs=scaled(500, 50))[0].parts:
                leases = [{"topic_id": self.topic_id, "partition": part.partition, "offset": offset, "term": job.term, "serial": job.serial}
                          for part in parts for job in part.ranges for offset in range(getattr(job, "from"), job.to)]
                if reason is not None:
                    self.client.ask("SETTLE", session=session, outcomes=[{"job": lease, "kind": RETRY, "reason": reason} for lease in leases])
            if reason is not None:
                return self.counted().ready == 0
            return any(b"queues.memory_bytes" in cause.advice for cause in self.client.ask("DESCRIBE_QUEUE", queue=b"q")[0].causes)
        wait_until(has_taken_all, "no further job can run", scaled(600, 60))
        self.serve("during")
        jobs = self.counted()
        open_jobs = jobs.running + jobs.waiting + jobs.blocked
        without_reserve = self.jobs_mib * MIB * 3 / 4
        if reason is None:
            self.assertTrue(330 < without_reserve / open_jobs < 1200, f"the bytes for each of {open_jobs} jobs")
        else:
            self.assertEqual((open_jobs, jobs.waiting), (self.jobs_mib * 250 * len(self.partitions), open_jobs // jobs_a_key))
            self.budget_mib += open_jobs * 140 // MIB  # for their runs
        peak, told = self.watch.stop(), [witness.end() for witness in self.witnesses]
        self.node.kill()
        self.node.start()
        self.connect()
        again = self.counted()
        self.assertEqual((again.running, again.waiting, again.ready + again.blocked), (jobs.running, jobs.waiting, jobs.ready + jobs.blocked))
        self.account(told)
        self.budget_mib += self.jobs_mib + 2 * 16  # each shard also keeps batches for its workers
        self.report(f"{open_jobs} open jobs add {(peak - before) / MIB:.0f} MiB", max(peak, self.watch.stop()), told)

    def test_running_jobs(self):
        self.fill(1)

    def test_blocked_jobs_behind_retries(self):
        self.fill(2, b"")

    def test_retries_with_long_reasons(self):
        self.fill(1, b"x" * 256)


class LargeJobs(BrokerTest):
    def test_jobs_that_unpack_to_30_mb(self):
        self.take_all(1)

    def test_batches_with_two_such_jobs(self):
        self.take_all(2)

    def test_such_jobs_with_huge_keys(self):
        self.take_all(2, value_bytes=0, key=bytes(30_000_000))

    def take_all(self, jobs_a_batch, value_bytes=30_000_000, key=None):
        jobs, partitions = scaled(16, 8), range(4)
        node = self.broker(settings={"memory.budget_bytes": "64MiB"})
        client = self.enterContext(NativeClient(node.native_port, timeout_s=120))
        topic_id = client.ask("CREATE_TOPIC", name="jobs", partitions=len(partitions))[0].topic.topic_id
        records = [record(bytes(value_bytes), nth, key) for nth in range(jobs_a_batch)]
        batch = record_batch([], codec=1, records=gzip.compress(b"".join(records)), count=jobs_a_batch)
        for nth in range(jobs // jobs_a_batch):
            client.publish("jobs", batch, nth % len(partitions))
        queue_id = client.ask("ENLIST", queue="q", topics=["jobs"], create=True)[0].queue_id
        client.ask("WORK", queue="q", queue_id=queue_id, worker=1, generation=1, topics=[{"topic_id": topic_id, "partitions": partitions}])
        session = client.last_id
        for _ in range(jobs):
            payload = wait_until(lambda: client.ask("TAKE", session=session, most_jobs=1)[1], "a job comes")
            if jobs_a_batch == 1:
                self.assertEqual(payload[16:], batch[16:])
            else:
                self.assertTrue(gzip.decompress(payload[61:]) == records[0], "the job has a batch of its own")
        print(f"bounds  {self._testMethodName}: {jobs} jobs; peak {node.peak_rss_bytes() / MIB:.0f} MiB", flush=True)
        self.assertLessEqual(node.peak_rss_bytes(), 160 * MIB)
