"""Work queues in /api/v1/, in the metrics and in `sluice status`."""
import json
import re
import shlex

import test_metrics  # imported as a module, because the tests of an imported class would run here too
from broker import wait_until
from cli import CliTest
from console_api import ConsoleSetUp
from nodes import NodesTest

SETTINGS = {"http.listen": "127.0.0.1:0", "metrics.listen": "127.0.0.1:0"}
DEAD, WARNINGS = 65, 3


def queue_metrics(*nodes):
    """The sums over the nodes that are not 0, by names such as `jobs dead`."""
    sums = {}
    for node in nodes:
        for (name, labels), value in test_metrics.parse(test_metrics.get(node.metrics_address)[1]).items():
            if name.startswith("sluice_queue_") and "oldest" not in name and value:
                key = " ".join([name.removeprefix("sluice_queue_"), *(text for label, text in labels if label != "queue")])
                sums[key] = sums.get(key, 0) + value
    return sums


class OneNode(ConsoleSetUp, CliTest):
    BROKER = {"settings": SETTINGS | {"log.retention_check_ms": "200"}}

    def setUp(self):
        super().setUp()
        self.api = self.api_of(self.node)
        self.topic("mail", "--partitions", "1")
        self.send_lines("mail", "a", "b")
        self.work_off("mail", "q", DEAD, "no such user")

    def problems(self):
        return {one["code"]: one["severity"] for one in self.run_cli("status", "-o", "json").json()["problems"] if "queue" in one["code"]}

    def test_dead_jobs_are_a_notice_until_they_are_redriven_or_purged(self):
        self.assertEqual((self.problems(), queue_metrics(self.node)), ({"queue_dead": "notice"}, {"jobs dead": 2, "outcomes_total dead": 2}))
        self.assertEqual(len({one["direction"] for one in self.api.read("clients", topic="mail")["items"]}), 2, "the worker counts as a reader")
        (cause,) = self.api.read("queue", name="q")["causes"]
        self.assertRegex(cause["text"], 'Job mail/0/1 died last, .* after 1 attempt: ".*no such user"')
        first = self.api.read("jobs", queue="q", state="dead", limit=1)
        rest = self.api.read("jobs", queue="q", state="dead", cursor=first["cursor"])
        self.assertEqual([one["record"]["value"] for one in first["items"] + rest["items"]], ["a", "b"])
        self.assertEqual(self.api.post("queue/purge", name="q")["jobs"], 0)
        self.ok(*shlex.split(self.api.post("queue/redrive", name="q", job="mail/0/0", plan=True)["command"])[1:], "--yes")
        self.assertEqual(self.api.call("POST", "queue/purge", name="q", dead=True, job="mail/0/0")[0], 409)
        self.assertEqual(self.api.post("queue/purge", name="q", dead=True)["jobs"], 1)
        self.work_off("mail", "q")
        self.assertEqual(self.api.read("job", queue="q", id="mail/0/0")["state"], "finished")
        self.assertEqual((self.problems(), queue_metrics(self.node)), ({}, {"outcomes_total dead": 2, "outcomes_total done": 1, "outcomes_total purged": 1}))

    def test_the_outcomes_begin_new_series_when_a_topic_leaves(self):
        def outcomes():
            return {(dict(labels)["outcome"], dict(labels).get("removed_topics")): value
                    for (name, labels), value in test_metrics.parse(test_metrics.get(self.node.metrics_address)[1]).items()
                    if name == "sluice_queue_outcomes_total" and value}
        for topic in "second", "third":
            self.topic(topic, "--partitions", "1")
            self.send_lines(topic, "a")
            self.work_off(topic, "q")
        wait_until(lambda: outcomes() == {("dead", None): 2, ("done", None): 2}, "the outcomes of all topics")
        self.ok("queue", "set", "q", "--remove-topic", "second", "--yes")
        wait_until(lambda: outcomes() == {("dead", "1"): 2, ("done", "1"): 1}, "new series after the removal")
        self.ok("topic", "delete", "mail", "--yes")
        self.assertEqual(wait_until(lambda: ("dead", "1") not in (now := outcomes()) and now, "the deletion"), {("done", "2"): 1})

    def test_a_trim_names_the_queue_and_each_loss_is_a_warning(self):
        self.api.post("queue/purge", name="q", dead=True)
        self.api.post("queue/pause", name="q")
        self.send_lines("mail", *"cde")
        self.assertIn("Queue q has 3 unfinished jobs", str(self.api.post("topic/trim", name="mail", to="end")["effects"]))
        wait_until(lambda: self.problems() == {"queue_lost": "warning"}, "the status has the loss")
        self.assertEqual((self.run_cli("status").status, queue_metrics(self.node)["outcomes_total lost"]), (WARNINGS, 3))
        self.ok("queue", "set", "q", "keep=false")
        self.assertEqual(self.problems(), {"queue_lost": "warning"})

    def test_a_topic_that_is_created_again_is_a_warning_until_the_advice_is_followed(self):
        self.topic("other", "--partitions", "1")
        self.ok("queue", "set", "q", "--topic", "other")
        for flag, ready in (("--topic", 1), ("--remove-topic", 0)):
            self.ok("topic", "delete", "mail", "--yes")
            self.assertEqual(self.problems(), {})
            self.topic("mail", "--partitions", "1")
            self.send_lines("mail", "c")
            wait_until(lambda: self.problems() == {"queue_topic_recreated": "warning"}, "the status names the queue")
            (cause,) = self.ok("queue", "describe", "q", "-o", "json").json()["causes"]
            self.assertIn(f"`sluice queue set q {flag} mail`", cause["advice"])
            self.ok("queue", "set", "q", flag, "mail", "--yes")
            wait_until(lambda: self.problems() == {}, "the warning ends")
            self.assertEqual(self.ok("queue", "describe", "q", "-o", "json").json()["ready"], ready)

    def test_a_key_a_transaction_and_retention_are_explained(self):
        def causes():
            return {one["code"]: one for one in self.api.read("queue", name="keyed")["causes"]}
        self.topic("t", "--partitions", "1", "--set", "retention.ms=1000")
        self.ok("queue", "create", "keyed", "--topic", "t", "per_key=1", "backoff=1h")
        self.send_records("t", *[{"key": "customer-7", "value": "x"}] * 3)
        self.work_off("t", "keyed", 1)
        wait_until(lambda: "queue_retention" in self.problems(), "the blocked jobs delay retention")
        self.assertGreater(queue_metrics(self.node)["held_bytes"], 0)
        self.open_transaction("writer", "t")
        self.assertLessEqual({"blocked", "retrying", "transaction"}, set(causes()))
        self.assertNotIn("customer", json.dumps(causes()))
        self.ok(*shlex.split(causes()["blocked"]["advice"].split("`")[1])[1:], "--yes")
        self.work_off("t", "keyed")
        self.assertEqual(set(causes()) - {"retention"}, {"transaction"})

    def test_bad_arguments_and_a_plan_for_an_earlier_queue(self):
        for job in ("", "mail", "mail/0", "mail/0/", "mail/-1/0", "mail/0/1x", "mail/0/1/1", "mail/0/" + "9" * 30):
            self.assertEqual(self.api.call("POST", "queue/purge", name="q", job=job)[0], 400, job)
        self.assertEqual([self.api.call("GET", "jobs", **{"queue": "q"} | more)[0] for more in ({"state": "done"}, {"cursor": "?"}, {"queue": "none"})],
                         [400, 400, 404])
        plan = self.api.post("queue/purge", name="q", plan=True)
        self.ok("queue", "delete", "q", "--yes")
        self.ok("queue", "create", "q", "--topic", "mail")
        self.assertEqual(self.api.call("POST", "queue/purge", name="q", expect=plan["expect"])[0], 409)

    def test_each_call_needs_its_rights(self):
        def user(name, *rights):
            return self.api_of(self.node, re.search(r"slu_[\w-]+", self.ok("auth", "user", "add", name, *rights, "--broker", str(self.node.data)).lines()[0])[0])

        def statuses(api):
            reads = (("queue", {"name": "q"}), ("history", {"of": "queue:q"}), ("jobs", {"queue": "q"}), ("job", {"queue": "q", "id": "mail/0/0"}))
            return [*(api.call("GET", call, **given)[0] for call, given in reads),
                    *(api.call("POST", "queue/" + verb, name="q", plan=True)[0] for verb in ("redrive", "pause", "purge"))]
        stranger, monitor = user("stranger", "--consume", "mail"), user("monitor", "--monitor")
        worker, of_other_topic = user("worker", "--consume", "mail", "--group", "q"), user("other", "--consume", "x", "--group", "q")
        self.assertEqual([statuses(api) for api in (stranger, monitor, worker)], [[403] * 7, [200] * 2 + [403] * 5, [200] * 5 + [403] * 2])
        self.assertEqual((stranger.read("queues")["jobs"]["dead"], stranger.read("status")["problems"], stranger.read("topic", name="mail")["queues"]), (0, [], []))
        for api, hidden in ((monitor, "no such user"), (of_other_topic, "mail")):
            self.assertNotIn(hidden, json.dumps([api.read("queues"), api.read("queue", name="q"), api.read("status")]))
        self.assertEqual((of_other_topic.call("GET", "jobs", queue="q")[0], of_other_topic.read("queue", name="q")["may_read"]), (403, False))


class InCluster(ConsoleSetUp, NodesTest):
    def test_the_nodes_count_each_job_and_worker_once_also_after_a_failover(self):
        self.machine()
        nodes = self.grow()
        self.topic("t", "--partitions", "6")
        self.send_records("t", *({"key": str(nth), "value": "x"} for nth in range(12)))
        self.work_off("t", "q", DEAD)
        self.hanging_worker("t", "q")
        expected = {"jobs dead": 12, "outcomes_total dead": 12, "workers": 1}
        wait_until(lambda: queue_metrics(*nodes) == expected, "the metrics have the queue")
        reporter = wait_until(lambda: next(filter(queue_metrics, nodes), None), "a node reports it")
        reporter.kill()
        others = [node for node in nodes if node is not reporter]
        wait_until(lambda: queue_metrics(*others) == expected, "another node reports the same")
        for api in map(self.api_of, others):
            wait_until(lambda: api.read("queues")["jobs"]["dead"] == 12, "each node lists all jobs")
