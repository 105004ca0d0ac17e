"""`sluice trace` understands the spans of real instrumentations, and says why others are missing."""
import re

from gateways import Gateway
from telemetry.programs import java_folder, python_programs
from telemetry.site import SOON, TelemetryTest


class Journey(TelemetryTest):
    def stall_group(self, group, topic):
        """The group reads the topic's first record, and ends."""
        self.local(f"produce {topic}", given=b"apples\n")
        self.local(f"consume {topic} --group {group} --from start --count 1")

    def fail_jobs(self, topic, last):
        self.local(f"queue create mailer --topic {topic} attempts=2 backoff=10ms")
        self.launch(self.scratch, ["work", topic, "--queue", "mailer", "--", "sh", "-c", "echo mailbox is full >&2; exit 1"])
        self.await_job("mailer", "dead", last)

    def assert_lines(self, text, *patterns):
        self.assertEqual(len(text.splitlines()), len(patterns), text)
        for line, pattern in zip(text.splitlines(), patterns):
            self.assertRegex(line, f"^{pattern}$", text)


class FirstMinutes(Journey):
    """The commands of docs/start/diagnostics.md, without any address or variable of OpenTelemetry."""

    needs = [java_folder]

    def environment(self, **more):
        return {name: value for name, value in super().environment(**more).items() if name != "SLUICE_BROKER"}

    def typed(self, words):
        return self.ok(*words.split()).out.decode()

    def test_with_the_agent_of_java(self):
        (self.scratch / "orders").write_text("#!/bin/sh\necho WARN few apples are left\n")
        (self.scratch / "orders").chmod(0o755)
        self.finish(self.launch(self.scratch, "service run orders --logs --port 8080 -- ./orders".split()))
        follower = self.launch(self.scratch, "logs orders billing -f".split())
        self.topic("orders.paid", "--partitions", "1")
        self.stall_group("stock", "orders.paid")
        self.local("produce orders.paid", given=b"apples\n" * 16)

        Gateway(self, ["--otlp", "127.0.0.1"], self.scratch / "gateway.log").await_ready()
        shop = self.shop("service run shop --traces -- java -javaagent:opentelemetry-javaagent.jar -jar shop.jar".split())
        self.assertEqual([self.order("apples"), self.order("")], ["orders.paid/0/17", ""])
        self.fail_jobs("orders.paid", "orders.paid/0/17")
        self.stop(shop)

        self.until(lambda: "few apples are left" in self.output_of(follower), "the follower shows the line")
        [failed] = re.findall(r"^(\w{32}) .* shop +POST /orders$", self.typed("trace --service shop --errors --since 1h"), re.MULTILINE)
        self.assertRegex(self.typed(f"logs --trace {failed}"), r"(?s)the order has failed.*the order is empty")
        trace = self.await_trace("--record orders.paid/0/17", 2)["trace_id"]
        self.assert_lines(self.typed(f"logs --trace {trace}"), ".*shop.*paid for apples.*")
        for words in ("--record orders.paid/0/17", trace):
            self.assert_lines(self.typed(f"trace {words}"),
                              r"shop  POST /orders +0 ms .*█",
                              r"shop    orders.paid publish .*█ +orders.paid/0/17",
                              r" +group stock has not reached this record: 16 are ahead, and .*the group has no members",
                              r" +next: sluice group describe stock",
                              r" +queue mailer: dead after 2 attempts: '.*mailbox is full'",
                              r" +next: sluice queue redrive mailer --job orders.paid/0/17")


class ThreeLanguages(Journey):
    needs = [java_folder, python_programs]

    def test_one_trace_leads_from_java_through_a_queue_to_cpp_and_through_a_topic_to_python(self):
        self.open_gateway()
        for topic in ("orders.paid", "invoices", "mail"):
            self.topic(topic, "--partitions", "1")
        self.stall_group("archive", "mail")
        self.local("queue create billing --topic orders.paid attempts=2 backoff=10ms")
        self.billing()
        self.shop(**SOON)
        self.order("apples")
        self.finish(self.python("service run ledger --traces -- opentelemetry-instrument python relay.py ledger invoices mail".split()))
        self.finish(self.java("service run auditor --traces -- java -javaagent:opentelemetry-javaagent.jar -cp shop.jar Audit".split()))
        self.fail_jobs("mail", "mail/0/1")

        told = self.await_trace("--record orders.paid/0/0", 10)
        self.check_json(told)
        self.check_text(told["trace_id"], told["spans"][6]["trace_id"])
        self.check_the_linked_trace_alone(told["trace_id"])
        self.check_attempts()

    def check_json(self, told):
        self.assertEqual([(one["depth"], one["service"], one["name"], one["record"], one["waited_ms"] is not None, one["marks"]) for one in told["spans"]], [
            (0, "shop", "POST /orders", None, False, []),
            (1, "shop", "orders.paid publish", "orders.paid/0/0", False, []),
            (2, "billing", "orders.paid process", "orders.paid/0/0", True, []),
            (3, "billing", "price request", None, False, []),
            (4, "billing", "price reply", None, False, []),
            (3, "billing", "invoices publish", "invoices/0/0", False, []),
            (4, "ledger", "recv", None, False, ["linked"]),
            (5, "ledger", "invoices process", "invoices/0/0", True, []),
            (6, "ledger", "mail send", "mail/0/1", False, []),
            (2, "auditor", "orders.paid process", "orders.paid/0/0", True, [])])
        self.assertNotIn("offset", str(told["spans"][8]["attributes"]))
        self.assertEqual({one["record"]: [(fate["name"], fate["state"]) for fate in one["fates"]] for one in told["records"]}, {
            "orders.paid/0/0": [("billing", "finished")], "invoices/0/0": [], "mail/0/1": [("archive", "not_reached"), ("mailer", "dead")]})
        self.assertEqual(told["gaps"], [])

    def check_text(self, trace, linked):
        self.assert_lines(self.local(f"trace {trace}").out.decode(),
                          r"shop     POST /orders .*█",
                          r"shop       orders.paid publish .* orders.paid/0/0",
                          r"billing      orders.paid process .* waited .* in the topic",
                          r"billing        price request .*█",
                          r"billing          price reply .*█",
                          r"billing        invoices publish .* invoices/0/0",
                          rf"ledger           recv .* linked trace {linked}",
                          r"ledger             invoices process .* waited .* in the topic",
                          r"ledger               mail send .* mail/0/1",
                          r" +record mail/0/1",
                          r" +group archive has not reached this record: .*",
                          r" +next: sluice group describe archive",
                          r" +queue mailer: dead after 2 attempts: '.*mailbox is full'",
                          r" +next: sluice queue redrive mailer --job mail/0/1",
                          r"auditor      orders.paid process .* waited .* in the topic",
                          r" +record orders.paid/0/0",
                          r" +queue billing: finished.*")
        self.assertEqual({(one["service"], one["message"]) for one in self.lines_of(trace) + self.lines_of(linked)},
                         {("shop", "paid for apples"), ("billing", "billed orders.paid/0/0"), ("ledger", "copied 2.40")})

    def check_the_linked_trace_alone(self, origin):
        self.assertRegex(self.local("trace --record mail/0/1").out.decode(), rf"invoices process .* invoices/0/0; links to {origin}")

    def check_attempts(self):
        job = self.order("unicorns")
        self.await_job("billing", "dead", job)
        told = self.await_trace(f"--record {job}", 8)
        self.assertEqual([(one["attempt"], "no such fruit" in one["message"]) for one in told["spans"] if one["kind"] == "consumer"], [(1, True), (2, True)])
        self.assertEqual([(one["name"], one["state"]) for one in told["records"][0]["fates"]], [("audit", "not_reached"), ("billing", "dead")])
