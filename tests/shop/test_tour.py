"""Starts `./dev shop`, types the commands of docs/start/tour.md in another shell, and presses Ctrl-C.

`./dev test shop` runs it. It is apart from the process tests, because the shop needs OpenTelemetry's SDK.
"""
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tests/process/harness"))
from leftovers import processes_with  # noqa: E402

LIMIT_S = 180
# The beginning of each command, and what it must show. A command that only reads is repeated until it does.
CHANGES = {"curl $SHOP/orders": r'"trace": "\w{32}"', "sluice config set": "", "sluice apply": r"price\.apples", "sluice queue purge": "",
           "curl -s": "", "sluice rollout": "going back"}
READS = {"sluice tail": r"shop\.ledger", "sluice service list": "billing.*mailer.*orders", "sluice consume": ":310,.*:-310,",
         "sluice group describe": r"shop\.orders", "sluice request billing": r"^240\s*$", "curl $SHOP/price": r"^199\n", "sluice diff": "a sale",
         "sluice queue peek": "shop.invoices/0/0 .* is full", "sluice logs": "is full", "sluice queue list": "mailer",
         "sluice trace --record": "POST /orders(?!.*is missing).*billing.*attempt 3.*dead after 3 attempts",
         "sluice request sales": r"^310\s*$", "sluice gateway status": "sales +python3",
         "sluice service describe": r"mailer-\w+-1\b", "sluice trace --service": "POST /orders"}


class Tour(unittest.TestCase):
    def setUp(self):
        self.scratch = self.enterContext(tempfile.TemporaryDirectory(prefix="the tour "))
        self.shop = self.enterContext(subprocess.Popen(
            ["./dev", "shop"], cwd=ROOT, env=os.environ | {"TMPDIR": self.scratch}, stdout=subprocess.PIPE, text=True,
            start_new_session=True, preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL)))
        self.addCleanup(self.shop.terminate)
        self.greeting = ""
        while "Ctrl-C" not in self.greeting:
            line = self.shop.stdout.readline()
            self.assertTrue(line, "the shop has not opened")
            self.greeting += line
        self.joining, *self.suggested = re.findall(r"^  ((?:\.|curl|sluice) .*)", self.greeting, re.MULTILINE)

    def type_line(self, line):
        (beginning,) = filter(line.startswith, CHANGES | READS)
        status, end = int(line.partition("# exit status ")[2] or 0), time.monotonic() + LIMIT_S
        while True:
            done = subprocess.run(["/bin/bash", "-c", f"{self.joining}\n{line}"], cwd=ROOT, env={}, stdin=subprocess.DEVNULL,
                                  capture_output=True, text=True, timeout=LIMIT_S)
            shown = done.stdout + done.stderr
            if done.returncode == status and re.search((CHANGES | READS)[beginning], shown, re.DOTALL):
                return
            self.assertTrue(beginning in READS and time.monotonic() < end, f"{line}\nexit status {done.returncode}\n{shown}")
            time.sleep(0.5)

    def test_the_tour(self):
        commands = "".join(re.findall(r"^```sh\n(.*?)^```", (ROOT / "docs/start/tour.md").read_text(), re.MULTILINE | re.DOTALL))
        for line in self.suggested:
            self.assertIn(line, commands)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(re.search(r"http://\S+/ui/", self.greeting)[0]) as page:
            self.assertIn(b"<script", page.read())
        for line in commands.splitlines():
            self.type_line(line)

        self.shop.send_signal(signal.SIGINT)
        self.assertEqual(self.shop.wait(LIMIT_S), 0)
        self.assertEqual((list(pathlib.Path(self.scratch).glob("sluice-*")), processes_with(TMPDIR=self.scratch)), ([], {}))


if __name__ == "__main__":
    unittest.main()
