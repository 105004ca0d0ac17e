"""Gateways with `--alert`, and their receiver. A round takes 200 ms, or its real 15 s with SLUICE_TEST_TIMES=real."""
import collections
import json
import os
import pathlib
import unittest

from broker import wait_until
from cli import LIMIT_S
from gateways import Gateway
from http_service import HttpService

REAL_TIMES = os.environ.get("SLUICE_TEST_TIMES") == "real"
ALERT_LIMIT_S = 200 if REAL_TIMES else LIMIT_S
OF_THE_MACHINE = ("disk_nearly_full", "data_not_on_disk", "writes_slow", "disk_slow", "elections_frequent")


def unpacked(program):
    path = pathlib.Path(__file__).resolve().parents[3] / "build/debian/usr/bin" / program
    if not path.exists():
        raise unittest.SkipTest(f"{program} is missing: scripts/unpack fetches it")
    return str(path)


class Hook:
    """Keeps the posts that it has answered with 200."""

    def __init__(self, test):
        self.service, self.status, self.posts = HttpService(), 200, []
        self.service.scripts["/hush-hush"] = self.take
        self.url = f"http://127.0.0.1:{self.service.port}/hush-hush"
        test.addCleanup(self.service.close)

    def take(self, call):
        body, status = json.loads(b"".join(call.pieces())), self.status
        if status == 200:
            self.headers = call.headers
            self.posts.append(body)
        call.wfile.write(b"HTTP/1.1 %d hush-hush\r\nContent-Length: 0\r\n\r\n" % status)

    def alerts(self):
        return [alert for post in self.posts for alert in post["alerts"]]

    def events(self):
        return [(alert["status"], alert["code"], alert["subject"]) for alert in self.alerts()]

    def await_alert(self, status, code, subject=""):
        try:
            wait_until(lambda: (status, code, subject) in self.events(), f"{code} is {status}", ALERT_LIMIT_S)
        except AssertionError as late:
            raise AssertionError(f"{late}; the hook has {self.alerts()}") from None
        return self.alerts()[self.events().index((status, code, subject))]


Watch = collections.namedtuple("Watch", "hook gateways")


class AlertSetUp:
    MUTED = OF_THE_MACHINE

    def alerting(self, receiver, *flags, line=None, ready=True):
        usual = ["--broker", line or self.broker_text(), "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--cache-dir", "", "--stop-delay", "0",
                 "--alert", receiver, "--alert-except", ",".join(self.MUTED), *([] if REAL_TIMES else ["--alert-every", "200ms"])]
        gateway = Gateway(self, [*usual, *flags], self.scratch / f"alerting-{len(list(self.scratch.glob('alerting-*')))}.log")
        return gateway.await_ready() if ready else gateway

    def watch(self, count, **more):
        """Starts a set of gateways with a hook of its own. The oldest gateway comes first."""
        hook, name = Hook(self), f"sluice-gateway-{count}"
        gateways = [self.alerting(f"json={hook.url}", "--name", name, **more) for _ in range(count)]
        shown = f"{count} of {count} up, {count} with alerts".encode()
        wait_until(lambda: shown in self.run_cli("status", "--broker", str(self.node.data)).out, "the gateways are up")
        return Watch(hook, gateways)

    def pass_rounds(self, gateways, count=6):
        """Six rounds outlast the patience of a younger gateway, and the minute before an end."""
        for gateway, goal in [(one, one.metric("alert_rounds_total") + count) for one in gateways]:
            wait_until(lambda: gateway.metric("alert_rounds_total") >= goal, "the rounds pass", ALERT_LIMIT_S)

    def one_alert_and_one_end(self, watches, code, subject, repair):
        """Returns the alert."""
        gateways = [one for watch in watches for one in watch.gateways]
        alerts = [hook.await_alert("firing", code, subject) for hook, _ in watches]
        self.pass_rounds(gateways)
        self.assertEqual([hook.events() for hook, _ in watches], [[("firing", code, subject)]] * len(watches), watches[0].hook.posts)
        repair()
        for hook, _ in watches:
            hook.await_alert("resolved", code, subject)
        self.pass_rounds(gateways, 2)
        wait_until(lambda: not any(one.metric("alerts") for one in gateways), "no alert is open", ALERT_LIMIT_S)
        self.assertEqual([hook.events() for hook, _ in watches], [[("firing", code, subject), ("resolved", code, subject)]] * len(watches))
        return alerts[0]
