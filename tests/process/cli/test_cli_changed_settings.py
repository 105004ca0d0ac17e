"""Running programs after a change of their settings: `service run --on-change`, and refused values."""
import functools
import signal
import sys

from console_api import ApiTest

PROGRAM = """
import os, select, signal
signal.signal(signal.SIGHUP, lambda *_: os.write(1, b"reload\\n"))
signal.signal(signal.SIGTERM, signal.SIG_IGN if os.environ["POOL"] == "deaf" else lambda *_: os._exit(7))
signal.signal(signal.SIGINT, signal.SIG_DFL)
print(os.environ["POOL"], flush=True)
while True:
    select.select([], [], [], 0.1)
"""


class ChangedSettings(ApiTest):
    def change(self, value):
        return self.ok("config", "set", f"pool={value}", "--service", "orders", "-o", "json").json()["revision"]

    def run_program(self, *flags):
        self.change(1)
        port = self.node.http_address.rpartition(":")[2]
        process = self.start("service", "run", "orders", "--port", port, "--id", "one", *flags, "--", sys.executable, "-c", PROGRAM)
        self.assertEqual(process.stdout.readline(), b"1\n")
        return process

    def test_a_restart_brings_the_new_variables_also_if_sigterm_is_ignored(self):
        process = self.run_program("--on-change", "restart", "--drain", "0", "--kill-after", "0.2",
                                   "--check", "/v1/status/leader", "--check-every", "0.1")
        for value in ("deaf", "3"):
            self.change(value)
            self.assertEqual(process.stdout.readline().decode(), value + "\n")
            self.await_states("orders", {"one": "up"})
        process.terminate()
        self.assertEqual((process.wait(60), self.states("orders")), (7, {}))
        self.assertNotIn(b"not registered", process.stderr.read())

    def test_an_end_during_the_drain_cancels_the_restart(self):
        process = self.run_program("--on-change", "restart", "--drain", "3600")
        self.change(2)
        self.await_states("orders", {"one": "draining"})
        process.send_signal(signal.SIGINT)
        self.assertEqual((process.wait(60), process.stdout.read()), (130, b""))

    def test_a_signal_leaves_the_program_running(self):
        process = self.run_program("--on-change", "sighup")
        self.change(2)
        self.assertEqual(process.stdout.readline(), b"reload\n")
        self.refused("service", "run", "orders", "--on-change", "KILL", "--", "true", status=2, says=["restart"])

    def test_a_refused_value_names_its_instances(self):
        fnv = functools.reduce(lambda value, byte: (value ^ byte) * 16777619 % 2**32, b"config/orders/pool", 2166136261)
        self.consul().register("orders", "one", Meta={"sluice-refused": f"1-1 {self.change('5O')}-{fnv}"})
        self.consul().register("orders", "two")
        self.assertIn(b"one refuses", self.ok("service", "show", "orders").out)
        for wanted in (["one"], []):
            for items in (self.api.read("settings", service="orders")["items"], self.ok("config", "explain", "--service", "orders", "-o", "json").json()):
                self.assertEqual([one["id"] for one in items[0]["refused_by"]], wanted)
            self.change(50)
