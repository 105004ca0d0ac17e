"""Types both blocks of docs/start/gateway.md, with the usual ports. The test's network has only loopback."""
import os
import pathlib
import re
import signal
import subprocess
import sys
import urllib.parse

from broker import wait_until
from cli import LIMIT_S, CliTest, binary
from issuer import Signer
from native_client import ROOT
from surroundings import has_own_network


def commands_of(block):
    return re.split(r"(?<!\\)\n", block.strip())


class FirstMinutes(CliTest):
    BROKER = {"start": False}

    def setUp(self):
        if not has_own_network():
            self.skipTest("the page's ports and names need a network of the test's own")
        super().setUp()
        self.node.native_port = 4150
        self.node.start()
        (self.scratch / "pages/orders").mkdir(parents=True)
        (self.scratch / "pages/orders/17").write_text("order 17")
        (self.scratch / "orders").write_text(f"#!/bin/sh\nexec {sys.executable} -m http.server --bind 127.0.0.1 --directory pages 8080\n")
        (self.scratch / "orders").chmod(0o755)
        self.shell = {"shell": True, "executable": "bash", "cwd": self.scratch, "stdin": subprocess.DEVNULL,
                      "env": self.environment(SLUICE_BROKER="", PATH=f"{pathlib.Path(binary()).parent}:{os.environ['PATH']}")}
        self.jobs = []

    def type(self, command):
        """Returns the output. For a command with &, it returns a function that reads the output so far."""
        if not re.search(r"&( +#.*)?$", command):
            done = subprocess.run(command, capture_output=True, text=True, timeout=LIMIT_S, **self.shell)
            self.assertEqual(done.returncode, 0, f"{command}\n{done.stdout}{done.stderr}")
            return done.stdout
        path = self.scratch / f"job-{len(self.jobs)}"
        with open(path, "w") as output:
            # The shell passes Ctrl-C on to its job, and ends with it.
            self.jobs.append(subprocess.Popen(f"set -m\ntrap 'kill -INT $!' TERM\n{command}\nwait; wait", stdout=output, stderr=subprocess.DEVNULL, **self.shell))
        self.addCleanup(self.interrupt, self.jobs[-1])
        return path.read_text

    @staticmethod
    def interrupt(job):
        job.send_signal(signal.SIGTERM)
        job.wait(LIMIT_S)

    def sees(self, output, text):
        wait_until(lambda: text in output(), f"the output has {text}")
        return output

    def await_route(self, path):
        self.sees(lambda: self.type(f"curl -i -X DELETE localhost:8000{path}"), " 405 ")

    def routes_for_everybody(self, block):
        gateway, service, *routes, get, listen, post, webhook, status = commands_of(block)
        self.sees(self.type(gateway), "ready listen=127.0.0.1:8000")
        self.type(service)
        # A call before a service is up raises a problem, and the status has that until the gateway's next report.
        self.sees(lambda: self.type("sluice service resolve orders || true"), ":8080")
        for command in routes:
            self.type(command)
        self.sees(lambda: self.type(get), "order 17")
        self.await_route("/live")
        events = self.sees(self.type(listen), "id: ")
        self.assertIn(f"# {self.type(post).strip()};", post)
        self.sees(events, 'data: {"page":"/cart"}\n')
        self.assertRegex(self.type(webhook), r"^whsec_\S+\n$")
        self.assertRegex(self.type(status), r"(?s) up .*:8000\n.*\nclicks .*\nlive .*\norders .*\nacme .*All is well")

    def routes_with_logins(self, block):
        front, gateway, partner, *changes, usage = commands_of(block)
        self.type(front)
        self.sees(self.type(gateway), "ready listen=127.0.0.1:8000")
        second_gateway, secret = self.jobs[-1], urllib.parse.urlsplit(self.type(partner)).password
        for command in changes:
            self.type(command)
        self.await_route("/my/orders")
        self.sees(self.type("sluice reply orders.price --echo 2>&1 &"), "serving 'orders.price'")
        self.sees(lambda: self.type(f"curl -H 'Authorization: Bearer {secret}' -d apples localhost:8000/price"), "apples")
        self.assertIn(" 401 ", self.type("curl -i localhost:8000/price"))
        self.customers_see_their_own_records()
        self.assertIn("All is well", self.type("sluice gateway status"))
        self.interrupt(second_gateway)  # it writes its counts at the end
        self.assertRegex(self.type(usage), r"CALLER +ROUTE +CALLS +FAILED +IN +OUT\nUser:acme +price +[1-9]")

    def customers_see_their_own_records(self):
        """The page's issuer does not exist, so the broker gets its keys from a file."""
        signer = Signer("https://id.example/realms/shop", "shop-api")
        (self.scratch / "keys.json").write_text(signer.key_set())
        self.type("sluice auth issuer set customers --keys keys.json")
        listen = f"curl -N --fail --retry 20 --retry-all-errors -H 'Authorization: Bearer {signer.token('carla')}' localhost:8000/my/orders &"
        events = self.sees(self.type(listen), "id: ")
        self.type(r"printf 'dora=lost\ncarla=shipped\n' | sluice produce shop.status --key-delimiter =")
        self.assertNotIn("data: lost", self.sees(events, "data: shipped")())
        self.interrupt(self.jobs[-1])

    def test_both_blocks(self):
        first, second = re.findall(r"```sh\n(.*?)```", (ROOT / "docs/start/gateway.md").read_text(), re.DOTALL)
        self.routes_for_everybody(first)
        for job in reversed(self.jobs):
            self.interrupt(job)
        self.type(f"sluice auth user add anna --admin --broker {self.node.data} | sluice login && sluice auth require login --yes")
        self.routes_with_logins(second)
