"""The example shop for a drill. Each case has a shop of its own, so the cases can run side by side."""
import contextlib
import http.client
import json
import pathlib
import shlex
import subprocess
import sys
import threading
import unittest

HERE = pathlib.Path(__file__).resolve().parent
EXAMPLE = HERE.parents[1] / "client/examples/shop"
sys.path[:0] = [str(EXAMPLE), str(HERE.parent / "process/harness")]
from shop import PATIENCE_S, WORKERS, Shop, free_port, sluice  # noqa: E402

TELL_VARIABLES = "import json, os, sys; print(json.dumps(dict(os.environ)), flush=True); sys.stdin.read()"


class DrillShop(Shop):
    """`services` has the process of each service, `front` that of the gateway, and `statuses` the answers to keep_ordering()."""

    def __init__(self, environment):
        super().__init__(environment)
        self.services, self.front, self.statuses, self.closed = {}, None, [], threading.Event()

    def open(self, gateway_flags="", services=("orders",)):
        self.front = self.start_gateway(gateway_flags)
        for name in services:
            self.services[name] = self.run_orders("1.0.0") if name == "orders" else self.run_service(name, WORKERS[name])
        return self

    def close(self):
        self.closed.set()
        for program in self.programs.values():
            program.kill()
            program.wait()

    def is_running(self):
        return True  # a drill ends programs on purpose

    def sluice(self, *words):
        return sluice(*words, environment=self.environment)

    def command(self, *words):
        return subprocess.run(["sluice", "--broker", self.environment["SLUICE_ADMIN_BROKER"], *words], env=self.environment,
                              capture_output=True, text=True, timeout=5 * PATIENCE_S)

    def set_fault(self, version, fault):
        """faulty_orders.py lists the faults."""
        draft = self.directory / "next-fault"
        draft.write_text(fault)
        return draft.replace(self.directory / f"fault-of-{version}")

    def run_orders(self, version, fault="", check="--check /health --check-every 1"):
        """Returns when the instance is up, unless its fault prevents that."""
        program = shlex.join([sys.executable, str(HERE / "faulty_orders.py"), str(self.set_fault(version, fault))])
        process = self.run_service("orders", f"--version {version} --instances 1 --port {free_port()} {check} -- {program}")
        if fault not in ("crash", "deaf"):
            self.wait_for(f"orders {version}", lambda: self.sluice("service", "resolve", "orders", "--version", version))
        return process

    def try_order(self):
        """Returns the status, or 0 without an answer."""
        with contextlib.closing(http.client.HTTPConnection(self.gateway.removeprefix("http://"), timeout=PATIENCE_S)) as connection:
            try:
                connection.request("POST", "/orders", b"customer=17@mail.example&item=apples")
                answer = connection.getresponse()
                answer.read()
                return answer.status
            except (OSError, http.client.HTTPException):
                return 0

    def keep_ordering(self, per_second=2):
        """The customers don't wait for each other."""
        def run():
            while not self.closed.wait(1 / per_second):
                threading.Thread(target=lambda: self.statuses.append(self.try_order()), daemon=True).start()
        threading.Thread(target=run, daemon=True).start()


class Drill(unittest.TestCase):
    def open_sandbox(self, *flags):
        """Returns its variables. The sandbox ends with its input."""
        sandbox = self.enterContext(subprocess.Popen(["sluice", "sandbox", "-f", EXAMPLE / "shop.yaml", *flags, "--", sys.executable, "-c", TELL_VARIABLES],
                                                     stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        return json.loads(sandbox.stdout.readline())

    def open_shop(self, gateway_flags="", services=("orders",), environment=None):
        shop = DrillShop(environment or self.open_sandbox())
        self.addCleanup(shop.close)
        return shop.open(gateway_flags, services)
