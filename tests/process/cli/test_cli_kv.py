"""`sluice kv` against real brokers."""
import contextlib
import signal
import urllib.request

import confluent_kafka
from broker import wait_until
from cli import LIMIT_S, CliTest
from gate import Gate
from old_broker import old_broker

USAGE, NO_KEY, CONFLICT, UNAUTHORIZED = 2, 3, 4, 78


class KeysTest(CliTest):
    def kv(self, verb, *words, **more):
        return self.ok("kv", verb, "t", *words, **more)

    def values(self, *prefix):
        return {entry["key"]: entry["value"] for entry in self.kv("list", *prefix, "-o", "json").json()}

    def expect(self, watch, *lines):
        self.assertEqual(tuple(watch.stdout.readline().decode().rstrip("\n") for _ in lines), lines)


class Keys(KeysTest):
    BROKER = {"settings": {"metrics.listen": "127.0.0.1:0"}}

    def total(self, metric):
        with urllib.request.urlopen(f"http://{self.node.metrics_address}/metrics") as page:
            return sum(int(line.split()[1]) for line in page.read().decode().splitlines() if line.startswith(metric))

    def test_put_get_list_and_delete(self):
        for key, value in (("apple", "3"), ("apricot", ""), ("pear", "-4")):
            self.assertEqual(self.kv("put", key, value).err, "")
        self.assertEqual(self.kv("get", "apple").out, b"3\n")
        self.assertEqual(self.values("ap"), {"apple": "3", "apricot": ""})
        self.kv("delete", "apple")
        self.refused("kv", "get", "t", "apple", status=NO_KEY, says=["no key 'apple'"])
        self.assertEqual([line.split() for line in self.kv("list").lines()], [["KEY", "REVISION", "VALUE"], ["apricot", "1", '""'], ["pear", "2", "-4"]])

    def test_any_bytes_come_back(self):
        self.kv("put", "a\x1b", "--file", "-", given=b"\xff\x00\r")
        self.assertEqual(self.kv("get", "a\x1b", "-o", "raw").out, b"\xff\x00\r")
        self.assertEqual(self.kv("get", "a\x1b", "-o", "json").json()["value_base64"], "/wAN")
        self.assertNotIn(b"\x1b", self.kv("list").out)

    def test_conditions(self):
        self.assertEqual(self.kv("put", "a", "1", "--if-absent", "-o", "json").json(), {"revision": 0})
        self.refused("kv", "put", "t", "a", "x", "--if-absent", status=CONFLICT, says=["has revision 0"])
        self.kv("put", "a", "2", "--if-revision", "0")
        self.refused("kv", "delete", "t", "a", "--if-revision", "0", status=CONFLICT, says=["has revision 1"])
        self.kv("delete", "a", "--if-revision", "1")
        self.refused("kv", "put", "t", "a", "x", "--if-revision", "1", status=CONFLICT, says=["does not exist"])
        wait_until(lambda: self.total("sluice_conditional_batches_total") == 3, "three conditional batches")

    def test_a_new_key_has_one_creator_while_the_topic_grows(self):
        self.kv("put", "first", "1", "--if-absent")
        gate = self.enterContext(contextlib.closing(Gate("PUBLISH")))
        gate.broker_port = self.node.native_port
        slow = self.start("kv", "put", "t", "a", "slow", "--if-absent", f"--broker=127.0.0.1:{gate.port}")
        self.assertTrue(gate.reached.wait(LIMIT_S))
        self.ok("topic", "alter", "t", "--partitions", "3", "--yes")
        self.kv("put", "a", "fast", "--if-absent")
        gate.open.set()
        self.assertEqual(slow.wait(LIMIT_S), CONFLICT)

    def test_a_watch_reports_a_key_that_a_trim_deletes(self):
        self.topic("t", "--set", "cleanup.policy=compact,delete")
        self.kv("put", "a", "1")
        watch = self.start("kv", "watch", "t")
        self.expect(watch, "a=1")
        self.ok("topic", "trim", "t", "--before", "end", "--yes")
        self.expect(watch, "a is deleted")

    def test_an_old_broker_gets_no_condition(self):
        old = {"SLUICE_BROKER": f"127.0.0.1:{old_broker(self, self.node.native_port)}"}
        self.kv("put", "a", "1", **old)
        self.refused("kv", "put", "t", "a", "x", "--if-revision", "0", says=["too old"], **old)
        self.assertEqual(self.values(), {"a": "1"})

    def test_mistakes_create_no_topic(self):
        for words in (["a"], ["", "1"], ["a", "1", "--file", "-"], ["a", "1", "--if-absent", "--if-revision", "1"], ["a", "1", "--if-revision", "-1"]):
            self.refused("kv", "put", "t", *words, status=USAGE)
        for verb in ("get", "delete", "list", "watch"):
            self.refused("kv", verb, "t", "a", says=["no topic 't'"])
        self.refused("kv", "put", "no name", "a", "1", says=["no name"])
        self.assertEqual(self.ok("topic", "list", "-o", "json").json(), [])
        self.assertIn("not compacted", self.ok("kv", "list", self.topic("plain")).err)

    def test_a_watch_reports_a_key_whose_tombstone_it_has_missed(self):
        self.topic("t", "--set", "cleanup.policy=compact", "--set", "delete.retention.ms=0")
        for key in "ab":
            self.kv("put", key, "1")
        watch = self.start("kv", "watch", "t")
        self.expect(watch, "a=1", "b=1")
        watch.send_signal(signal.SIGSTOP)
        self.node.kill()
        self.node.start()
        self.kv("delete", "a")
        self.kv("put", "c", "1")
        self.ok("topic", "alter", "t", "--set", "max.compaction.lag.ms=1")
        wait_until(lambda: "a" not in self.ok("consume", "t", "--format", "%k\\n").lines(), "the purge", LIMIT_S)
        watch.send_signal(signal.SIGCONT)
        self.expect(watch, "a is deleted", "c=1")
        watch.send_signal(signal.SIGINT)
        self.assertEqual(watch.wait(LIMIT_S), 0)

    def test_a_conditional_write_waits_for_a_transaction_with_its_key(self):
        self.kv("put", "a", "1")
        producer = confluent_kafka.Producer({"bootstrap.servers": self.node.address, "transactional.id": "x", "compression.type": "lz4"})
        producer.list_topics("t", LIMIT_S)
        producer.init_transactions(LIMIT_S)
        for conflicts, (end, status) in enumerate(((producer.abort_transaction, 0), (producer.commit_transaction, CONFLICT))):
            producer.begin_transaction()
            producer.produce("t", key="a", value="open" * 100)
            producer.flush(LIMIT_S)
            entry = self.kv("get", "a", "-o", "json").json()
            self.assertEqual(entry["value"], "1")
            put = self.start("kv", "put", "t", "a", "1", "--if-revision", str(entry["revision"]))
            wait_until(lambda before=conflicts: self.total("sluice_conditional_conflicts_total") > before, "the conflict")
            end(LIMIT_S)
            self.assertEqual(put.wait(LIMIT_S), status)


class Rights(KeysTest):
    BROKER = {"settings": {"auth.new_directory": "guarded"}}

    def environment(self, **more):
        return super().environment(**{"SLUICE_BROKER": str(self.node.data)} | more)

    def test_a_view_needs_to_read_and_a_change_to_write(self):
        self.kv("put", "a", "1")
        shop = {"SLUICE_BROKER": self.ok("auth", "user", "add", "shop").lines()[0]}
        self.refused("kv", "get", "t", "a", status=UNAUTHORIZED, **shop)
        self.ok("auth", "allow", "shop", "--consume", "t")
        watch = self.start("kv", "watch", "t", **shop)
        self.expect(watch, "a=1")
        self.refused("kv", "put", "t", "a", "x", "--if-revision", "0", status=UNAUTHORIZED, **shop)
        self.ok("auth", "allow", "shop", "--produce", "t")
        self.kv("put", "a", "2", "--if-revision", "0", **shop)
        self.expect(watch, "a=2")
        self.ok("auth", "revoke", "shop", "--consume", "t")
        self.assertEqual(watch.wait(LIMIT_S), UNAUTHORIZED)
