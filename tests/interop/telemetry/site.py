"""A broker and a gateway on their default ports, and services that start with the lines of docs/develop/telemetry.md."""
import contextlib
import http.client
import os
import pathlib
import re
import shlex
import shutil
import socket
import subprocess

import surroundings
from broker import wait_until
from builds import HERE, LIGHT_JVM
from gateways import GatewayTest
from telemetry.programs import SOURCES, java_folder, js_folder, python_programs

DOCS = HERE.parents[1] / "docs"
PATIENCE_S = 180  # Java's agent needs many CPU seconds to start
SOON = {"OTEL_BSP_SCHEDULE_DELAY": "100", "OTEL_BLRP_SCHEDULE_DELAY": "100"}


def block_of(heading, kind="sh", page="develop/telemetry.md"):
    return re.search(rf"## {re.escape(heading)}\n.*?```{kind}\n(.*?)```", (DOCS / page).read_text(), re.DOTALL)[1]


def command_of(heading):
    """The words behind `sluice` in the manual."""
    return shlex.split(re.search(r"^sluice (.*)", block_of(heading), re.MULTILINE)[1], comments=True)


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class TelemetryTest(GatewayTest):
    """The keywords of the methods that start a service are its variables."""

    maxDiff = None

    def setUp(self):
        if not surroundings.has_own_network():
            self.skipTest("the default ports need a network namespace")
        super().setUp()
        self.outputs = {}

    def broker(self, *flags, **options):
        node = super().broker(*flags, start=False, **options)
        node.port, node.native_port = 9092, 4150
        return node.start()

    def open_gateway(self, *flags):
        return self.gateway("--otlp", "127.0.0.1", *flags)

    def launch(self, folder, words, **variables):
        path = self.scratch / f"service-{next(self.numbers)}.log"
        with open(path, "wb") as output, contextlib.chdir(folder):
            process = self.start(*words, stdout=output, stderr=subprocess.STDOUT, **variables)
        self.outputs[process] = path
        return process

    def output_of(self, process):
        return self.outputs[process].read_text(errors="replace")

    def finish(self, process):
        self.assertEqual(process.wait(PATIENCE_S), 0, self.output_of(process))
        return self.output_of(process)

    def stop(self, process):
        process.terminate()
        process.wait(PATIENCE_S)
        return self.output_of(process)

    def until(self, condition, what):
        try:
            return wait_until(condition, what, PATIENCE_S)
        except AssertionError as error:
            raise AssertionError("\n---\n".join([str(error), *(self.output_of(one)[-2000:] for one in self.outputs)])) from None

    def java(self, words, **variables):
        return self.launch(java_folder(), words, JAVA_TOOL_OPTIONS=" ".join(LIGHT_JVM), **variables)

    def shop(self, words=None, **variables):
        process = self.java(words or command_of("Java"), **variables)
        self.until(lambda: listens(8080) or process.poll() is not None, "the shop listens")
        self.assertIsNone(process.poll(), self.output_of(process))
        return process

    def order(self, item, **headers):
        """Returns the record's place, or nothing if the order has failed."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 8080, timeout=PATIENCE_S)) as connection:
            connection.request("POST", "/orders", item.encode(), headers)
            return connection.getresponse().read().decode()

    def python(self, words=None, **variables):
        return self.launch(SOURCES / "python", words or command_of("Python"), PATH=f"{python_programs()}:{os.environ['PATH']}", **variables)

    def javascript(self, **variables):
        (self.scratch / "telemetry.js").write_text(block_of("JavaScript", "js"))
        shutil.copy(SOURCES / "js" / "checkout.js", self.scratch)
        return self.launch(self.scratch, command_of("JavaScript"), NODE_PATH=str(js_folder() / "node_modules"), **variables)

    def billing(self, **variables):
        folder = pathlib.Path(os.environ["SLUICED"]).with_name("examples")
        self.assertTrue((folder / "traced_billing").exists(), "`./dev interop telemetry` builds the example")
        return self.launch(folder, command_of("C++"), **variables)

    def await_trace(self, words, spans):
        def whole():
            done = self.run_cli("trace", *words.split(), "--output", "json", "--broker", str(self.node.data))
            return done.status == 0 and len(done.json()["spans"]) >= spans and done.json()
        return self.until(whole, f"`sluice trace {words}` has {spans} spans")

    def lines_of(self, trace):
        return self.local(f"logs --trace {trace} --output json").json_lines()

    def await_job(self, queue, state, job):
        self.until(lambda: job.encode() in self.local(f"queue peek {queue} --{state}").out, f"{job} is {state}")
