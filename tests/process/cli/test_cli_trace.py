"""`sluice trace`, the broker's part of a trace, and the trace context of the other verbs."""
import base64
import json
import time

import otlp
from gateways import GatewayTest, GuardedGatewayTest
from transactions import Writer

TRACE = "00a56e16726ca9d8b346b385c287dd0c"
CONTEXT = f"00-{TRACE}-{2:016x}-01"


def publishing(offset=None, span=2, **more):
    return otlp.span(TRACE, span, "paid publish", kind=otlp.PRODUCER, **more,
                     attributes={"messaging.destination.name": "paid", "messaging.destination.partition.id": "0", "messaging.kafka.message.offset": offset})


def states(done):
    return {fate["name"]: fate["state"] for record in done.json()["records"] for fate in record["fates"]}


class TraceTest(GatewayTest):
    def setUp(self):
        super().setUp()
        self.receiver = otlp.start(self)
        self.topic("paid", "--partitions", "1")

    def send(self, service, *spans, **origin):
        self.assertEqual(self.receiver.export(otlp.traces(service, spans, **origin)), {})

    def trace(self, *words):
        return self.ok("trace", *words, "--output", "json")


class TheBrokersPart(TraceTest):
    def publish(self):
        self.ok("produce", "paid", given=b"older\n" * 17)
        self.local("queue create mailer --topic paid from=end attempts=1")
        self.ok("produce", "paid", given=b"order", TRACEPARENT=CONTEXT)

    def test_it_says_why_spans_are_missing(self):
        self.publish()
        for group, position in (("stock", 5), ("audit", 18), ("billing", 18)):
            self.local(f"group reset {group} --topic paid:0 --to {position}")
        start = time.time_ns()
        for _ in range(2):
            self.send("shop", otlp.span(TRACE, 1, "POST /orders", start_ns=start, ms=41), publishing(17, parent=1, start_ns=start + 12 * 10**6, ms=3))
        self.send("billing", otlp.span(TRACE, 3, "paid process", parent=2, kind=otlp.CONSUMER, start_ns=start + 4215 * 10**6, ms=180))
        self.assertIn("queue mailer: ready; the queue has no workers", self.ok("trace", TRACE).out.decode())
        worked = self.run_cli("work", "paid", "--queue", "mailer", "--until-empty", "--", "sh", "-c", r"printf 'mailbox is \033full' >&2; exit 1")
        self.assertIn(f"exit status 1 level=error trace_id={TRACE}", worked.err)
        lines = self.ok("trace", TRACE.lstrip("0")).lines()
        self.assertRegex(lines.pop(4), "group stock has not reached this record: 12 are ahead, and .*the group has no members")
        self.assertEqual(lines, ["shop     POST /orders          0 ms     41 ms  █",
                                 "shop       paid publish       12 ms      3 ms  █                paid/0/17",
                                 "billing      paid process     4.2 s    180 ms                 █ waited 4.2 s in the topic",
                                 "         group audit has passed this record without a span",
                                 "           next: sluice group describe stock",
                                 r"         queue mailer: dead after 1 attempt: 'mailbox is \x1bfull'",
                                 "           next: sluice queue redrive mailer --job paid/0/17"])
        self.local(lines[-1].partition("sluice ")[2] + " --yes")
        self.assertEqual(states(self.trace("--record", "paid/0/17")), {"audit": "passed", "stock": "not_reached", "mailer": "ready"})
        self.local("topic trim paid --before end --yes")
        self.assertEqual(states(self.trace(TRACE))["stock"], "deleted")

    def test_a_span_without_an_offset_finds_its_record_and_a_linked_trace_appears_below_it(self):
        start = time.time_ns()
        self.publish()
        self.send("shop", publishing(start_ns=start, ms=(time.time_ns() - start) / 1e6), publishing(span=4))
        self.send("billing", otlp.span(9, 3, kind=otlp.CONSUMER, links=[(TRACE, 2)]))
        told = self.trace(TRACE)
        self.assertEqual([(one["depth"], one["record"], one["marks"]) for one in told.json()["spans"]], [(0, "paid/0/17", []), (1, None, ["linked"]), (0, None, [])])
        self.assertEqual(states(told), {"mailer": "ready", "paid": "not_found"})
        self.assertIn(f"links to {TRACE}", self.ok("trace", "9").lines()[0])

    def test_a_record_without_spans_or_without_a_trace_still_has_its_readers(self):
        self.publish()
        self.local("group reset stock --topic paid:0 --to 3")
        self.assertEqual(states(self.trace("--record", "paid/0/17")), {"stock": "not_reached", "mailer": "ready"})
        untraced = self.run_cli("trace", "--record", "paid/0/3", "--output", "json")
        self.assertEqual((untraced.status, states(untraced)["stock"]), (1, "not_reached"))
        self.assertIn("no valid header traceparent", untraced.err)
        self.refused("trace", "--record", "paid/0/18", says=["there is no record"])

    def test_an_open_and_an_aborted_transaction(self):
        writer = Writer(self.node)
        self.assertEqual(writer.send(b"order", topic="paid"), 0)
        self.send("shop", publishing(0))
        self.assertEqual(states(self.trace(TRACE)), {"paid": "uncommitted"})
        self.assertEqual(writer.end(False), 0)
        self.assertEqual(states(self.trace(TRACE)), {"paid": "aborted"})


class Searching(TraceTest):
    def test_the_list(self):
        self.assertEqual(self.trace().json(), [])
        self.send("Shop", otlp.span(1, 1, "\x1b[2J", ms=501), otlp.span(2, 1, "root", ms=500, error="no"), version="1")
        self.send("billing", otlp.span(2, 2, parent=1), otlp.span(3, 1, links=[(4, 1)]), version="2")
        for flags, expected in {"": [3, 2, 1], "--service Shop": [2, 1], "--errors": [2], "--slower 500ms": [1], "--version 2": [3, 2],
                                "--service billing --errors": [], "--until 1h": []}.items():
            self.assertEqual([int(one["trace_id"], 16) for one in self.trace(*flags.split()).json()], expected, flags)
        (failed,) = self.trace("--errors").json()
        self.assertEqual([failed[name] for name in ("name", "spans", "errors", "services")], ["root", 2, 1, ["billing", "shop"]])
        self.assertIn("the limit of 2 traces has cut the list", self.trace("--count", "2").err)
        for words in ((), ("1",)):
            self.assertIn(rb"\x1b[2J", self.ok("trace", *words).out)
        self.refused("trace", "5", says=["has no spans; looked back to"])
        for words in ("shop", "1 --errors", "--record paid/0", "--slower fast", "--count 0"):
            self.refused("trace", *words.split(), status=2)

    def test_a_huge_trace_keeps_its_root_and_counts_the_rest(self):
        chain = [otlp.span(TRACE, 100 + nth, parent=nth and 99 + nth or None, start_ns=10**9 + nth) for nth in range(10_000)]
        self.send("shop", *reversed(chain), *[publishing(nth, span=1 + nth, start_ns=1) for nth in range(23)])
        self.send("billing", *[otlp.span(1 + nth, 1, links=[(TRACE, 100)]) for nth in range(22)])
        told = self.ok("trace", TRACE)
        self.assertIn("(9976) work", told.lines()[-1])
        self.assertRegex(told.err, r"(?s)left out 43 spans.*left out 2 linked traces.*readers of 3 records.*10,000 spans; looked")

    def test_the_logs_of_a_trace_come_from_its_services(self):
        for service in ("shop", "mailer"):
            self.receiver.export(otlp.logs(service, [otlp.line("other", trace=1), otlp.line(service, trace=TRACE)]))

        def messages(*more):
            return [line["message"] for line in self.ok("logs", "--trace", TRACE, *more, "--output", "json").json_lines()]
        self.assertEqual(messages(), ["shop", "mailer"])
        self.send("shop", otlp.span(TRACE, 1))
        self.assertEqual((messages(), messages("mailer"), messages("--since", "1h")), (["shop"], ["mailer"], ["shop", "mailer"]))
        self.send("billing", otlp.span(9, 1, links=[(TRACE, 1)]))
        self.assertIn("no logs that you may read: billing", self.ok("logs", "--trace", TRACE).err)
        self.receiver.export(otlp.logs("billing", [otlp.line("linked", trace=9)]))
        self.assertEqual(messages(), ["shop", "linked"])


class MorePartitions(TraceTest):
    def test_a_trace_has_its_spans_from_before_each_growth(self):
        self.topic("otlp_spans", "--partitions", "3")
        traces = range(1, 9)
        for nth, partitions in enumerate(("16", "23", "24"), 1):
            self.send("shop", *(otlp.span(trace, nth) for trace in traces))
            self.ok("topic", "alter", "otlp_spans", "--partitions", partitions, "--yes")
            self.assertEqual([len(self.trace(str(trace)).json()["spans"]) for trace in traces], [nth] * 8)
        self.assertEqual([one["spans"] for one in self.trace().json()], [3] * 8)

    def test_a_trace_has_the_spans_of_a_writer_that_hears_late_of_the_usual_16_partitions(self):
        def store(partition, traces):
            records = ({"key": otlp.trace_id(one), "value_base64": base64.b64encode(otlp.to_protobuf(otlp.traces("shop", [otlp.span(one, 1)]))).decode()}
                       for one in traces)
            self.ok("produce", "otlp_spans", "--partition", str(partition), "--format", "json", given="\n".join(map(json.dumps, records)).encode())
        for older in (0, 100):
            with self.subTest(older=older):
                self.topic("otlp_spans", "--partitions", "1")
                store(0, range(100, 100 + older))
                self.ok("topic", "alter", "otlp_spans", "--partitions", "16", "--yes")
                store(15, [99])
                store(0, range(1, 4))
                self.assertEqual([len(self.trace(str(trace)).json()["spans"]) for trace in range(1, 4)], [1] * 3)
            self.ok("topic", "delete", "otlp_spans", "--yes")


class Context(GatewayTest):
    PRINT = 'echo "${TRACEPARENT-none} ${TRACESTATE-none}"'
    OTHER = CONTEXT.replace("a56", "777")

    def test_jobs_get_the_context_of_their_record_and_no_other(self):
        self.topic("paid", "--partitions", "1")
        self.ok("produce", "paid", given=b"a", TRACEPARENT=CONTEXT, TRACESTATE="a=1")
        self.ok("produce", "paid", given=b"b", TRACEPARENT="$(id)", TRACESTATE="a=1")
        self.ok("produce", "paid", "--header", "traceparent=$(id)", given=b"c", TRACEPARENT=CONTEXT)
        copied = json.dumps({"value": "d", "headers": [{"name": "traceparent", "value": self.OTHER}]})
        self.ok("produce", "paid", "--format", "json", given=copied.encode(), TRACEPARENT=CONTEXT, TRACESTATE="a=1")
        done = self.ok("work", "paid", "--queue", "q", "--until-empty", "--", "sh", "-c", self.PRINT, TRACEPARENT=self.OTHER)
        self.assertEqual(done.lines(), [f"{CONTEXT} a=1", "none none", "none none", f"{self.OTHER} none"])

    def test_requests_carry_it(self):
        self.start("reply", "price", "--command", self.PRINT, TRACEPARENT=self.OTHER).stderr.readline()
        self.assertEqual(self.ok("request", "price", "", TRACEPARENT=CONTEXT).lines(), [f"{CONTEXT} none"])
        self.assertEqual(self.ok("request", "price", "").lines(), ["none none"])

    def test_service_run_names_the_program_unless_it_has_names(self):
        def variables(**given):
            return self.ok("service", "run", "shop", "--traces", "--id", "a", "--version", "1.2+3", "--",
                           "sh", "-c", 'echo "$OTEL_SERVICE_NAME|$OTEL_RESOURCE_ATTRIBUTES"', **given).lines()[0]
        self.assertEqual(variables(), "shop|service.version=1.2%2B3,service.instance.id=a")
        self.assertEqual(variables(OTEL_SERVICE_NAME="own", OTEL_RESOURCE_ATTRIBUTES="x=y, service.version=9"), "own|x=y, service.version=9,service.instance.id=a")
        self.assertRegex(variables(OTEL_RESOURCE_ATTRIBUTES="service.name=own"), r"^\|service.name=own,")


class Rights(GuardedGatewayTest):
    def test_what_the_user_may_not_see_is_left_out_and_said(self):
        self.local("auth allow front --produce 'otlp_>'")
        self.local("produce paid --create --partition 0", given=b"order", TRACEPARENT=CONTEXT)
        self.local("group reset stock --topic paid:0 --to 0")
        secret = self.user("shop --produce otlp_logs.shop")
        self.assertEqual(otlp.start(self).export(otlp.traces("shop", [publishing(0)]), secret=secret), {})
        self.refused("trace", TRACE, status=78, says=["otlp_spans"], SLUICE_BROKER=self.lines["shop"])
        for nth, (rights, expected) in enumerate({"": {"paid": "hidden"}, "--consume paid": {}, "--monitor": {"stock": "not_reached"}}.items()):
            self.user(f"reader{nth} --consume otlp_spans {rights}")
            told = self.ok("trace", TRACE, "--output", "json", SLUICE_BROKER=self.lines[f"reader{nth}"])
            self.assertEqual((states(told), "that you may not see" in told.err), (expected, not expected))
