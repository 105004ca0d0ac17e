"""`sluice status`: its output and its exit status for a broker that is healthy, full, crowded, stuck, gone or old."""
import json
import shutil
import socket
import struct
import threading

import test_probes  # imported as a module, because the tests of an imported class would run here too
from broker import wait_until
from cli import CliTest
from native_client import KINDS, Messages, NativeClient

OK, WARNINGS, ERRORS, NOT_KNOWN = 0, 3, 4, 5
TOPICS = 10_000


class Status(CliTest):
    def status(self, *flags, **options):
        """Returns (exit status, text, codes of the problems). Checks that the text fits a terminal."""
        plain = self.run_cli("status", *flags, **options)
        self.assertLessEqual(max(len(line) for line in plain.lines()), 80, plain.out.decode())
        told = self.run_cli("status", "--output", "json", *flags, **options)
        self.assertEqual(told.status, plain.status, told.err)
        return plain.status, plain.out.decode(), told.json()

    def needs_room(self):
        space = shutil.disk_usage(self.scratch)
        if space.free < min(space.total / 10, 10 << 30):
            self.skipTest("the disk of this machine is nearly full, and the broker says so")

    def test_a_broker_that_is_well(self):
        self.needs_room()
        status, text, told = self.status()
        self.assertEqual(status, OK, text)
        self.assertIn("\nAll is well.\n", text)
        self.assertRegex(text, r"\nversion +\d+\.\d+\.\d+, up for \d+ second")
        self.assertRegex(text, r"\ntopics +0, with 0 partitions\n")
        self.assertEqual((told["alive"], told["status"], told["problems"], told["topics"], told["shards"]), (True, "ok", [], 0, 2))
        self.assertEqual(told["connections"], {"kafka": 0, "native": 1, "limit": 10000})
        self.assertLess(0, told["disk"]["free_bytes"])
        self.assertLess(told["disk"]["free_bytes"], told["disk"]["total_bytes"])
        self.assertLess(0, told["memory"]["used_bytes"])
        self.assertLessEqual(told["journal"]["used_bytes"], told["journal"]["capacity_bytes"])

    def test_ten_thousand_topics_make_no_larger_answer(self):
        self.needs_room()
        with NativeClient(self.node.native_port, timeout_s=100) as client:
            ids = []
            for nth in range(TOPICS):
                ids.append(client.next_id())
                client.send("CREATE_TOPIC", ids[-1], name=f"topic-{nth}")
                if len(ids) == 200:
                    for id_ in ids:
                        client.await_frame(id_)
                    ids = []
            reply, _ = client.ask("STATUS")
        self.assertEqual(reply.topics, TOPICS)
        self.assertLess(reply.ByteSize(), 4096)
        status, text, told = self.status()
        self.assertEqual((status, told["topics"], told["partitions"]), (OK, TOPICS, TOPICS), text)
        self.assertIn("10,000, with 10,000 partitions", text)

    def test_no_broker(self):
        self.node.terminate()
        done = self.refused("status", says=["cannot reach the broker"])
        self.assertEqual(done.status, 1)
        told = self.run_cli("status", "--output", "json")
        self.assertEqual((told.status, told.json()), (1, {"alive": False, "status": "unreachable"}))

    def test_a_shard_that_is_stuck_is_told_of(self):
        resume = test_probes.Probes.stop_thread(self, self.node, "shard-1")
        try:
            # Nobody answers a connection that belongs to the stopped shard. So many ask at once, and some reach the other shard.
            asking = [self.start("status", "--output", "json", "--timeout", "60") for _ in range(20)]
            answered = wait_until(lambda: [one for one in asking if one.poll() == ERRORS], "a connection of the other shard", limit_s=100)
            said = json.loads(answered[0].stdout.read())
        finally:
            resume()
        self.assertEqual([problem["code"] for problem in said["problems"]], ["shard_stuck"])
        self.assertIsNone(said["journal"])

    def test_a_broker_that_does_not_know_the_question(self):
        with OldBroker() as old:
            status, text, told = self.status("--broker", f"127.0.0.1:{old.port}")
        self.assertEqual(status, NOT_KNOWN, text)
        self.assertIn("older than `sluice status`", text)
        self.assertEqual(told, {"alive": True, "status": "unknown", "version": "0.1.7", "cluster_id": "old", "node": 1})


class OldBroker:
    """Greets native clients, and answers all other requests like releases that do not know them."""

    def __enter__(self):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.listener.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.listener.close()

    def serve(self):
        while True:
            try:
                connection, _ = self.listener.accept()
            except OSError:  # the listener was shut down
                return
            with connection, connection.makefile("rb") as stream:
                while len(prefix := stream.read(16)) == 16:
                    size, _, kind, _, id_ = struct.unpack("<IIHHI", prefix)
                    stream.read(size - 12)
                    self.answer(connection, kind, id_)

    def answer(self, connection, kind, id_):
        if kind == KINDS["HELLO"]:
            node = Messages.Node(id=1, host="127.0.0.1", port=self.port)
            answer, header = "WELCOME", Messages.Welcome(version=1, cluster_id="old", node_id=1, nodes=[node], max_frame_bytes=1 << 20,
                                                         max_header_bytes=1 << 16, max_requests_in_flight=16,
                                                         publish_window_bytes=1 << 20, server_software="sluiced/0.1.7")
        else:
            answer, header = "ERROR", Messages.Error(code=102, message=f"UNKNOWN ({kind}) is not offered by this node")
        data = header.SerializeToString()
        connection.sendall(struct.pack("<IIHHI", 12 + len(data), len(data), KINDS[answer], 0, id_) + data)
