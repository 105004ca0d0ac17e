"""The rules for Prometheus and the dashboard for Grafana. They use only the metrics and labels of real processes."""
import contextlib
import json
import pathlib
import re
import subprocess
import unittest

import test_metrics  # imported as a module, because the tests of an imported class would run here too
from alerts import AlertSetUp, unpacked
from broker import wait_until
from cli import LIMIT_S
from consul import Consul
from job_queue import QueueTest
from native_client import ROOT, NativeClient
from nodes import NodesTest, probe

RULES, DASHBOARD = ROOT / "packaging/prometheus/alerts.yml", ROOT / "packaging/prometheus/grafana-dashboard.json"
CASES = pathlib.Path(__file__).with_name("rule_cases.yml")
OF_PROMETHEUS = {"job", "instance"}


def promtool(*words):
    done = subprocess.run([unpacked("promtool"), *words], capture_output=True, text=True, timeout=LIMIT_S)
    assert done.returncode == 0, done.stdout + done.stderr


def queries():
    return [target for panel in json.loads(DASHBOARD.read_text())["panels"] for target in panel.get("targets", ())]


class Rules(unittest.TestCase):
    def test_promtool_accepts_them_and_each_one_has_a_case(self):
        promtool("check", "rules", "--lint-fatal", RULES)
        promtool("test", "rules", CASES)
        self.assertEqual(set(re.findall(r"- alert: (\w+)", RULES.read_text())), set(re.findall(r'alertname="(\w+)"', CASES.read_text())))

    def test_rules_and_causes_name_only_codes_that_exist(self):
        known = set(re.findall(r"^\| `(\w+)` \|", (ROOT / "docs/internals/protocol.md").read_text(), re.MULTILINE)) | {"broker_unreachable"}
        causes = ROOT / "client/gateway/alerts/causes.h"
        sources = [*(ROOT / "client/gateway").rglob("*.cc"), *(ROOT / "client/gateway/definitions").glob("*.h")]
        known |= {prefix + code for file in sources for code in re.findall(r'"(\w+)"', file.read_text()) for prefix in ("", "gateway_")}
        lists = re.findall(r'code[=!]~?"(.*?)"', RULES.read_text()) + re.findall(r'"(.*?)"', causes.read_text())
        self.assertEqual(set(re.findall(r"\w+", " ".join(lists))) - known, {"gateway_unauthenticated"})  # an error of the library


class RealMetrics(AlertSetUp, NodesTest, QueueTest):
    def test_the_dashboard_and_the_rules_find_their_metrics_and_labels(self):
        self.machine()
        self.await_whole(self.join(self.machine(shards=1)))
        self.queue("attempts=1", jobs=["a", "b"])
        self.ok("queue", "mute", "mailer")
        self.drain("exit 1")
        self.ok("consume", "mail", "--group", "billing", "--count", "1")
        self.run_cli("request", "nobody", "x")
        self.enterContext(NativeClient(self.node.native_port)).ask("REGISTER", instance={"service": "orders", "state": "UP"}, token=1)
        gateway, = self.watch(1).gateways
        self.enterContext(contextlib.closing(Consul(self.node))).put("sluice-gateway-1/route/bad", "{")
        gateway.await_problem("bad_route")
        texts = [f"{one['expr']} {one.get('legendFormat', '')}" for one in queries()] + RULES.read_text().split("- alert:")[1:]

        def missing():
            pages = [probe(node.metrics_address, "/metrics")[1] for node in self.brokers] + [gateway.admin("/metrics").body.decode()]
            series = [(name, dict(labels)) for page in pages for name, labels in test_metrics.parse(page)]
            for text in texts:
                found = set(OF_PROMETHEUS)
                for name, selector in re.findall(r"\b((?:sluice|process)_\w+)(\{.*?\})?", text):
                    wanted = {pair for pair in re.findall(r'(\w+)="(.*?)"', selector) if pair[0] not in {"code", "severity", *OF_PROMETHEUS}}
                    matches = [labels for has, labels in series if has == name and wanted <= labels.items()]
                    found.update(*matches)
                    if not matches:
                        yield name + selector
                used = re.findall(r"\b(?:by|on) \((.*?)\)|\{\{(\w+)\}\}|\$labels\.(\w+)|(\w+)[=!]~?\"", text)
                yield from (f"{label} in {text}" for label in set(re.findall(r"\w+", str(used))) - found)
        wait_until(lambda: "sluice_queue_jobs" in "".join(probe(node.metrics_address, "/metrics")[1] for node in self.brokers), "the queue's figures")
        wait_until(lambda: "sluice_cluster_node_replica_bytes{" in probe(self.node.metrics_address, "/metrics")[1], "the controller's figures")
        self.assertEqual(list(missing()), [])

        rules = [{"record": f"query{nth}", "expr": one["expr"].replace("$__rate_interval", "1m")} for nth, one in enumerate(queries())]
        (self.scratch / "queries.yml").write_text(json.dumps({"groups": [{"name": "dashboard", "rules": rules}]}))
        promtool("check", "rules", self.scratch / "queries.yml")
