"""The rights of queues that depend on their definitions: no way leads around the rules for `keep` and for dropping jobs."""
import re
import shlex
import subprocess

from broker import wait_until
from cli import LIMIT_S, binary
from native_client import NativeError
from rights import GROUP, NEW_TOPIC, TOPIC, UNAUTHORIZED, RightsTest, allow, deny, secret_of
from share_member import ShareMember, jobs_of

READ_TOPICS, READ_QUEUES = allow("read", "topic", "shop.>"), allow("read", "group", "shop.>")
READER = [READ_TOPICS, READ_QUEUES]
TUNER = [*READER, allow("alter_configs", "group", "shop.>")]
TOPIC_DENIED, GROUP_DENIED = 29, 30


class QueueRights(RightsTest):
    def setUp(self):
        super().setUp()
        self.other_id = self.create_topic(NEW_TOPIC)
        self.users(reader=READER, tuner=TUNER, writer=[*TUNER, allow("write", "topic", TOPIC)],
                   keeper=[*TUNER, allow("alter_configs", "topic", "shop.>")], purger=[*READER, allow("delete", "group", GROUP)])
        self.await_coordinator()

    def denied(self, says=""):
        return self.assertRaisesRegex(NativeError, f"^{UNAUTHORIZED}.*{says}")

    def enlist(self, user, *topics, queue=GROUP, **fields):
        return self.native(user).ask("ENLIST", queue=queue, topics=topics, create=True, **fields)[0]

    def edit(self, user, *topics, create=False, **settings):
        changes = [{"name": name.encode(), "value": value and value.encode()} for name, value in settings.items()]
        return self.native(user).ask("EDIT_QUEUE", queue=GROUP.encode(), create=create, attach=[one.encode() for one in topics], changes=changes)[0]

    def configure(self, user, name, value, queue=GROUP):
        return self.kafka(user).answers("IncrementalAlterConfigs", [(32, queue, [(name, 0, value)])], False)[queue]

    def reset(self, user, topic=TOPIC, queue=GROUP):
        return self.kafka(user).answers("AlterShareGroupOffsets", queue, [(topic, [(0, 1)])])

    def describe(self, queue=GROUP, user="root"):
        return self.native(user).ask("DESCRIBE_QUEUE", queue=queue.encode())[0]

    def definition(self, queue=GROUP):
        """Returns `keep`, `per_key` and the topics."""
        described = self.describe(queue)
        values = {one.name: one.value.decode() for one in described.settings}
        return values["keep"], values["per_key"], *described.queue.topics

    def sluice(self, user, *words):
        address = f"sluice://{user}:{secret_of(user)}@127.0.0.1:{self.node.native_port}"
        done = subprocess.run([binary(), *words], env={"SLUICE_BROKER": address, "HOME": str(self.scratch)}, capture_output=True, text=True, timeout=LIMIT_S)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done

    def work(self, user, topic_id):
        """Opens a session of id 77."""
        client = self.native(user)
        client.send("WORK", 77, queue=GROUP, queue_id=self.enlist("root").queue_id, worker=1, generation=self.changes,
                    topics=[{"topic_id": topic_id, "partitions": [0]}])
        client.await_frame(77, "WORKING")
        return client

    def test_a_reader_works_without_keep_and_its_log_has_the_commands(self):
        done = self.sluice("reader", "work", TOPIC, "--queue", GROUP, "--until-empty", "--", "cat")
        self.assertEqual((done.stdout, self.definition()), ("payment", ("false", "off", TOPIC)))
        keep, delete, create = map(shlex.split, re.findall(r"`sluice (queue (?:set|delete|create) .*?)`", done.stderr)[-3:])
        self.sluice("writer", *keep)
        self.assertEqual(self.definition(), ("true", "off", TOPIC))
        self.sluice("purger", *delete, "--yes")
        self.sluice("writer", *create)
        self.assertEqual(self.definition(), ("true", "1", TOPIC))

    def test_a_new_queue_keeps_if_its_creator_may_keep_all_its_topics(self):
        for nth, (user, topics, keep) in enumerate((("writer", [TOPIC], "true"), ("keeper", [NEW_TOPIC, TOPIC], "true"),
                                                    ("writer", [NEW_TOPIC, TOPIC], "false"))):
            self.assertEqual(bool(self.enlist(user, *topics, queue=f"shop.{nth}").hint), keep == "false")
            self.assertEqual(self.definition(f"shop.{nth}"), (keep, "off", *topics))

    def test_a_pattern_that_finds_its_first_topic_later_gets_no_keep(self):
        self.assertIn("keep=true", self.enlist("reader", TOPIC, queue_id=self.enlist("reader").queue_id).hint)
        self.assertEqual(self.definition(), ("false", "off", TOPIC))

    def test_settings_need_the_right_on_each_topic(self):
        for settings in ({"keep": "true"}, {"per_key": "1"}):
            with self.denied("'write' or 'alter_configs'"):
                self.edit("tuner", TOPIC, create=True, **settings)
        self.assertIn(b"keep=true", self.edit("tuner", TOPIC, NEW_TOPIC, create=True, attempts="3").note)
        for user in ("tuner", "writer"):
            for value in ("true", None):  # the default is true
                with self.denied("each topic"):
                    self.edit(user, keep=value)
            self.assertEqual(self.configure(user, "sluice.keep", "true"), TOPIC_DENIED)
            self.assertEqual(self.kafka(user).answers("AlterConfigs", [(32, GROUP, [])], False), {GROUP: TOPIC_DENIED})
        self.edit("keeper", keep="true")
        self.edit("tuner", paused="true")
        self.assertEqual(self.definition()[0], "true")

    def test_settings_before_the_queue_give_a_reader_no_keep(self):
        ways = {"shop.native": lambda queue: self.enlist("tuner", TOPIC, queue=queue),
                "shop.member": lambda queue: ShareMember(self.kafka("tuner"), queue, TOPIC),
                "shop.reset": lambda queue: self.reset("tuner", queue=queue),
                GROUP: lambda queue: self.edit("tuner", TOPIC, create=True)}
        for queue, create in ways.items():
            self.assertEqual([self.configure("tuner", *setting, queue) for setting in (("sluice.keep", "true"), ("sluice.per_key", "1"))], [0, 0])
            create(queue)
            self.assertEqual(self.definition(queue), ("false", "off", TOPIC))
            wait_until(lambda: self.node.log_lines(f"sluice queue set {queue} keep=true"), "the broker's log has the command")

    def test_the_owner_of_a_topic_is_warned_of_queues_that_it_may_not_see(self):
        self.enlist("root", TOPIC, queue="care.mail")
        self.sluice("root", "produce", TOPIC, "job")
        for verb in ("trim", TOPIC, "--before", "end"), ("alter", TOPIC, "--set", "retention.bytes=1"):
            told = self.sluice("keeper", "topic", *verb, "--dry-run").stderr
            self.assertIn("queues that you may not see", told)
            self.assertNotIn("care.mail", told)
            self.assertIn("care.mail", self.sluice("root", "topic", *verb, "--dry-run").stderr)

    def test_a_reader_adds_no_topic_to_a_queue_that_keeps(self):
        self.assertEqual(self.configure("root", "sluice.keep", "true"), 0)
        self.assertEqual(self.reset("root"), {TOPIC: 0})
        self.assertEqual(self.reset("reader", NEW_TOPIC), {NEW_TOPIC: TOPIC_DENIED})
        with self.denied():
            self.edit("writer", NEW_TOPIC)
        [refusal] = self.enlist("reader", TOPIC, NEW_TOPIC).refused
        member = self.kafka("reader")
        self.assertEqual(member.answers("ShareGroupHeartbeat", GROUP, "m", 0, None, [NEW_TOPIC]), TOPIC_DENIED)
        epoch = member.ask("ShareGroupHeartbeat", GROUP, "m", 0, None, [TOPIC, "shop.later"])["epoch"]
        self.create_topic("shop.later")
        self.assertEqual(member.answers("ShareGroupHeartbeat", GROUP, "m", epoch, None, None), TOPIC_DENIED)
        self.sluice("reader", "work", "shop.>", "--queue", GROUP, "--until-empty", "--", "true")
        self.assertEqual(self.definition(), ("true", "off", TOPIC))
        self.sluice("keeper", *shlex.split(re.search("`sluice (.*?)`", refusal.message)[1]))
        self.assertEqual(self.definition(), ("true", "off", NEW_TOPIC, TOPIC))

    def test_a_queue_that_keeps_and_has_no_topic_takes_none_from_a_reader(self):
        self.edit("tuner", create=True, per_key="1")
        self.assertEqual([error.code for error in self.enlist("tuner", TOPIC).refused], [UNAUTHORIZED])
        self.assertEqual(self.definition(), ("true", "1"))

    def test_dropping_the_jobs_of_a_native_queue_needs_delete(self):
        self.assertEqual(self.configure("root", "share.delivery.count.limit", "3"), 0)  # that does not make the queue Kafka's
        self.enlist("root", TOPIC)
        ShareMember(self.kafka("keeper"), GROUP, TOPIC).leave()  # nor does a member
        self.assertEqual(self.reset("keeper"), GROUP_DENIED)
        self.assertEqual(self.kafka("keeper").answers("DeleteShareGroupOffsets", GROUP, [(TOPIC,)]), GROUP_DENIED)
        self.assertEqual(self.kafka("keeper").answers("DeleteGroups", [GROUP]), {GROUP: GROUP_DENIED})
        with self.denied("delete"):
            self.native("keeper").ask("EDIT_QUEUE", queue=GROUP.encode(), detach=[TOPIC.encode()])
        self.assertEqual(self.describe().queue.jobs.ready, 1)
        self.assertEqual(self.reset("purger"), {TOPIC: 0})
        self.assertEqual(self.describe().queue.jobs.ready, 0)
        self.assertEqual([self.reset("reader", queue="shop.kafka") for _ in range(2)], [{TOPIC: 0}] * 2)

    def test_a_topic_without_read_shows_no_job_and_no_reason(self):
        self.sluice("root", "work", "shop.>", "--queue", GROUP, "--until-empty", "--", "sh", "-c", "echo secret >&2; exit 65")
        self.users(half=[READ_QUEUES, allow("read", "topic", TOPIC)], monitor=[allow("describe", one, "*") for one in ("topic", "group")])
        self.assertIn("secret", str(self.describe()))
        self.assertNotIn("secret", str(self.describe(user="monitor")))
        self.assertNotIn(NEW_TOPIC, str(self.describe(user="half")))
        half = self.native("half")
        self.assertEqual([one.job.topic.decode() for one in half.ask("PEEK_JOBS", queue=GROUP.encode())[0].jobs], [TOPIC])
        with self.denied():
            half.ask("REDRIVE_JOBS", queue=GROUP.encode())
        with self.denied():
            self.work("half", self.other_id)

    def test_a_revoked_right_ends_the_sessions_of_both_kinds(self):
        self.edit("root", TOPIC, create=True, **{"from": "end"})
        for rule in (deny("read", "topic", TOPIC), deny("read", "group", GROUP)):
            worker, member = self.work("reader", self.topic_id), ShareMember(self.kafka("reader"), GROUP, TOPIC)
            member.begin_fetch(wait_ms=600_000)
            wait_until(lambda: self.describe().queue.workers == 2, "both have sessions")
            self.grant("reader", rule)
            with self.denied():
                worker.await_frame(77, "ERROR")
            self.assertEqual(jobs_of(member.client.take("ShareFetch")), [])
            wait_until(lambda: self.describe().queue.workers == 0, "the sessions have ended")
            self.revoke("reader", rule)
