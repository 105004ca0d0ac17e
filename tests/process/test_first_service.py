"""Types in docs/start/first-service.md as a reader would, and then kills its service during a backlog."""
import os
import pathlib
import re
import subprocess

from broker import wait_until
from cli import CliTest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PAGE = (ROOT / "docs/start/first-service.md").read_text(encoding="utf-8")


class FirstService(CliTest):
    def follow_page(self, programs):
        for code, name in re.findall(r"```cpp\n(// (\S+)\n.*?)```", PAGE, re.DOTALL):
            (self.scratch / name).write_text(code)
        script = "".join(re.findall(r"```sh\n(.*?)```", PAGE, re.DOTALL))
        clone = self.scratch / "clone"  # the page names build/release
        (clone / "build").mkdir(parents=True)
        (clone / "build/release").symlink_to(programs)
        (clone / "client").symlink_to(ROOT / "client")
        variables = {**os.environ, "SLUICE": str(clone), "SLUICE_BROKER": f"127.0.0.1:{self.node.native_port}",
                     "PATH": f"{programs}:{os.environ['PATH']}"}
        done = subprocess.run(["bash", "-ec", script], cwd=self.scratch, env=variables, capture_output=True, text=True, timeout=300)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for promised in re.findall(r"# prints (.*)", script):
            self.assertIn(promised, done.stdout)
        return variables

    def invoices(self):
        return self.ok("consume", "invoices", "--format", r"%k\n").lines()

    def test_every_order_gets_an_invoice(self):
        programs = pathlib.Path(os.environ["SLUICED"]).resolve().parent
        self.topic("orders.placed", "--partitions", "3")
        variables = self.follow_page(programs)
        orders = 0
        for ending in ("terminate", "terminate", "kill", None):
            before = len(self.invoices())
            backlog = "".join(f'{{"key": "{orders + nth}", "value": "apples"}}\n' for nth in range(1000))
            self.ok("produce", "orders.placed", "--format", "json", given=backlog.encode())
            orders += 1000
            service = subprocess.Popen([self.scratch / "billing"], env=variables)
            self.addCleanup(service.wait)
            self.addCleanup(service.kill)
            wait_until(lambda: len(self.invoices()) > before + 20, "the service works", limit_s=90)
            if ending == "terminate":
                service.terminate()
                self.assertEqual(service.wait(60), 0)
                self.assertEqual(len(self.invoices()), len(set(self.invoices())), "SIGTERM repeats no order")
            elif ending == "kill":
                service.kill()
        wait_until(lambda: len(set(self.invoices())) == orders + 1, "each order has an invoice", limit_s=120)
