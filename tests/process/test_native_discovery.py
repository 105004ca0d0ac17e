"""The frames of discovery, sent by hand to a real broker."""
import signal

from broker import wait_until
from consul import ConfigTest
from native_client import Messages, NativeClient, NativeError


class Frames(ConfigTest):
    def client(self):
        client = NativeClient(self.node.native_port)
        self.addCleanup(client.close)
        return client

    def test_a_registration_that_resumes_takes_nothing_from_a_newer_one(self):
        older, newer, instance = self.client(), self.client(), {"service": "orders", "state": "UP"}
        key = older.ask("REGISTER", instance=instance, token=1)[0].key
        newer.ask("REGISTER", instance=instance, token=2)
        self.assertEqual(older.await_frame(older.last_id)[2].what, Messages.InstanceEvent.TAKEN_OVER)
        with self.assertRaisesRegex(NativeError, "^902"):
            self.client().ask("REGISTER", instance=instance, token=1, resumes=True)
        with self.assertRaisesRegex(NativeError, "^901"):
            older.ask("DEREGISTER", key=key, token=1)
        self.client().ask("REGISTER", instance=instance, token=2, resumes=True)
        self.assertEqual(self.states("orders"), {"orders": "up"})

    def test_a_removed_instance_does_not_resume_under_another_host(self):
        log = self.scratch / "log"
        program = self.start("reply", "orders.price", "--echo", "--register", stderr=self.enterContext(log.open("wb")))
        wait_until(lambda: self.run_cli("request", "orders.price", "x").status == 0, "an answer")
        instance, = self.states("orders")
        program.send_signal(signal.SIGSTOP)
        self.node.kill()
        self.node.settings["kafka.advertise"] = "localhost"  # the host of all programs on loopback
        self.node.start()
        self.ok("service", "remove", "orders", instance)
        program.send_signal(signal.SIGCONT)
        wait_until(lambda: "has removed it" in log.read_text() or self.states("orders"), "its return")
        self.assertEqual(self.states("orders"), {})

    def test_clients_write_only_sound_routes(self):
        for key, value in (("instance/a/b/c", b"{}"), ("route/Orders", b"{}"), ("route/a", b"{"), ("route/a", b'{"split":[]}')):
            with self.assertRaisesRegex(NativeError, "^103"):
                self.client().ask("WRITE_ROWS", payload=value, table="_discovery", parts=[{"key": key, "value_bytes": len(value)}])

    def test_clients_write_only_sound_policies_and_only_off_ends_on(self):
        def write(value, key="policy/a"):
            self.client().ask("WRITE_ROWS", payload=value or b"", table="_discovery", parts=[{"key": key} | ({"value_bytes": len(value)} if value else {})])

        for value in (b"{", b"[]", b'{"mesh":true}', b'{"mesh":"ON"}', b'{"mseh":"on"}', b'{"deadline_ms":-1}', b'{"deadline_ms":86400001}', b'{"retry":1}'):
            self.assertRaisesRegex(NativeError, "^103.*a policy is JSON", write, value)
        for key in ("policy/", "policy/A", "policy/a/b"):
            self.assertRaisesRegex(NativeError, "^103", write, b"{}", key)
        self.assertNotIn("catalog", (self.node.data / "node.json").read_text())
        write(b'{"mesh":"on"}')
        self.assertIn("catalog", (self.node.data / "node.json").read_text(), "an earlier release would ignore the policy")
        for value in (None, b"{}", b'{"retry":true}', b'{"mesh":"unset"}'):
            self.assertRaisesRegex(NativeError, "^103.*--mesh off", write, value)
        write(b'{"mesh":"off"}')
        write(None)

    def test_the_limits_of_routes_and_endpoints(self):
        client, value = self.client(), b'{"split":[{"versions":"*","weight":1}]}'

        def write(names):
            client.ask("WRITE_ROWS", payload=value * len(names), table="_discovery", parts=[{"key": f"route/s{name}", "value_bytes": len(value)} for name in names])

        for first in range(0, 10_000, 2_000):
            write(range(first, first + 2_000))
        with self.assertRaisesRegex(NativeError, "^502"):
            write([10_000])
        write([1])
        self.refused("service", "policy", "s1", "--retry", says=["10000 routes and policies"])
        with self.assertRaisesRegex(NativeError, "8 endpoints"):
            client.ask("REGISTER", instance={"service": "a", "endpoints": [{"name": f"e{nth}", "port": 1} for nth in range(9)]})

    def test_a_node_follows_150_000_prefixes(self):
        clients, prefixes = [self.client() for _ in range(4)], [f"{nth:02}" for nth in range(50)]
        for client, table in zip(clients, ("_config", "_discovery", "_config")):
            for _ in range(1_000):
                client.ask("READ_ROWS", table=table, prefixes=prefixes, follow=True)
        with self.assertRaisesRegex(NativeError, "150000 prefixes"):
            clients[3].ask("READ_ROWS", table="_config", prefixes=["a"], follow=True)
        self.assertTrue(clients[3].ask("READ_ROWS", table="_config", prefixes=["a"])[0].synced)
