"""scripts/run-gateway, which `./dev run --gateway` ends with."""
import os
import pathlib
import re
import socket
import subprocess

from broker import wait_until
from cli import CliTest, OnTerminal, binary
from gateways import LIMIT_S
from native_client import ROOT


class DevRun(CliTest):
    BROKER = {"start": False}

    def run_both(self, *words):
        return OnTerminal(self, *self.node.command(), *words, program=str(ROOT / "scripts/run-gateway"))

    def test_its_commands_work_and_ctrl_c_keeps_the_usage(self):
        terminal = self.run_both("--", "--listen", "127.0.0.1:0", "--otlp", "127.0.0.1:0")
        terminal.expect(r"OTLP_ENDPOINT=http://127.0.0.1:\d+")
        self.node.native_port = re.search(r"native=\S+:(\d+)", terminal.screen)[1]
        add, post = re.findall(r"  ((?:sluice gateway|curl) .*)\r?", terminal.screen.replace("\r", ""))
        shell = {"shell": True, "capture_output": True, "env": self.environment(PATH=f"{pathlib.Path(binary()).parent}:{os.environ['PATH']}")}
        subprocess.run(add + " --meter", check=True, **shell)
        wait_until(lambda: b'"offset":0' in subprocess.run(post, **shell).stdout, "the POST is stored")
        terminal.type("\x03")
        self.assertEqual(terminal.end(), 0, terminal.screen)
        self.node.start()
        self.assertEqual([row["calls"] for row in self.ok("gateway", "usage", "--output", "json").json()], [1])

    def test_it_names_the_port_for_nats(self):
        terminal = self.run_both("--", "--listen", "127.0.0.1:0", "--nats", "127.0.0.1:0")
        greeting = r"connect to nats://127.0.0.1:(\d+)\s"
        terminal.expect(greeting)
        with socket.create_connection(("127.0.0.1", int(re.search(greeting, terminal.screen)[1])), LIMIT_S) as client:
            self.assertEqual(client.recv(4), b"INFO")
        terminal.type("\x03")
        self.assertEqual(terminal.end(), 0, terminal.screen)

    def test_a_wrong_flag_of_either_program_ends_both(self):
        for words, status in ((["--nothing"], 2), (["--", "--nothing"], 1)):
            terminal = self.run_both(*words)
            self.assertEqual(terminal.end(), status, terminal.screen)
            self.assertIn("--nothing", terminal.screen)
        self.node.start()
