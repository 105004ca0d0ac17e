"""The page Logs: its filters, following, and what it says about the lines that it does not show."""
import json
import shlex
import urllib.parse

import clients
import otlp
from telemetry_shop import TAG, TRACE, TelemetryTest, field, framed, log_record, record, span_records

LINES = ".line code"


class LogPage(TelemetryTest):
    def test_filters_stay_in_the_address_and_choose_the_lines_of_their_command(self):
        self.log("shop", self.line(1, "a", otlp.DEBUG), self.line(3, "Müller", otlp.WARN, trace=0xff00a7), version="1.0+b", instance="s1")
        self.log("shop", self.line(5, "c", attributes={"status": 503}), version="1.0+b2", instance="s2", resource={"host.name": "m1"})
        self.log("billing", self.line(2, "d", otlp.ERROR), self.line(4, "e", trace=TRACE))
        everything = ["c status=503", "e", "Müller", "d", "a"]
        for asked, lines in (({}, everything), ({"service": "Billing"}, ["e", "d"]), ({"level": "warn"}, ["Müller", "d"]),
                             ({"grep": "üll"}, ["Müller"]), ({"grep": "müller"}, []), ({"grep": "müller", "ignore_case": "true"}, ["Müller"]),
                             ({"grep": "status=503"}, everything[:1]), ({"grep": "503"}, everything[:1]), ({"grep": "service.name"}, []),
                             ({"version": "1.0+b"}, ["Müller", "a"]), ({"instance": "s2"}, everything[:1]), ({"instance": "m1"}, everything[:1]),
                             ({"trace": "FF00A7"}, ["Müller"]), ({"grep": TRACE}, ["e"]),
                             ({"since": "1h", "service": "shop billing"}, everything), ({"until": "1h"}, [])):
            with self.subTest(asked):
                self.visit("logs?" + urllib.parse.urlencode(asked), f"{len(lines)} line")
                self.has(LINES, lines)
                printed = self.ok(*shlex.split(self.texts(".terminal code")[0])[1:], "--output", "json").lines()
                self.assertEqual([json.loads(line)["message"] for line in reversed(printed)], [line.split()[0] for line in lines])
        self.visit("logs", "5 lines")
        self.page.click("billing", ".chips button")
        self.has(LINES, ["e", "d"])
        self.page.fill("Text", "d\n")
        self.has(LINES, ["d"])
        self.page.driver.refresh()
        self.page.sees("1 line.", "sluice logs billing --grep d")
        self.page.driver.back()
        self.has(LINES, ["e", "d"])

    def test_names_and_instances_have_the_labels_of_the_command_line(self):
        self.log("shop", self.line(1, "a"), instance="shop-80", resource={"host.name": "m1"})
        self.log("shop", self.line(2, "b"), instance="0a1b2c3d-0000-4000-8000-000000000000")
        for topic, name, text in (("______", "заказы", "c"), ("______", "оплата", "d"), ("______-fa3c3923", "заказы", "e")):
            given = json.dumps(log_record(name, self.line(ord(text), text))).encode()
            self.ok("produce", f"otlp_logs.{topic}", "--create", "--format", "json", given=given)
        for asked, lines in (({"instance": "m1:80"}, ["a"]), ({"instance": "0a1b2c3d"}, ["b"]), ({"service": "заказы"}, ["e", "c"])):
            self.visit("logs?" + urllib.parse.urlencode(asked), f"{len(lines)} line")
            self.has(LINES, lines)

    def test_a_trace_is_found_after_its_topic_has_grown(self):
        self.spans("shop", otlp.span(TRACE, 1))
        self.log("shop", self.line(1, "own", trace=TRACE))
        self.log("billing", self.line(2, "of a service without spans", trace=TRACE))
        self.ok("topic", "alter", "otlp_spans", "--partitions", "23", "--yes")
        self.visit(f"logs?trace={TRACE}", "only the services with spans are searched: shop")

    def test_a_trace_is_found_if_its_writer_hears_late_of_the_usual_16_partitions(self):
        def store(partition, *traces):
            self.send_records("otlp_spans", *span_records("shop", *(otlp.span(one, 1) for one in traces)), flags=("--partition", partition))
        self.topic("otlp_spans", "--partitions", "1")
        store("0", *range(1, 100))
        self.ok("topic", "alter", "otlp_spans", "--partitions", "16", "--yes")
        store("15", 100)
        store("0", TRACE)
        self.log("shop", self.line(1, "own", trace=TRACE))
        self.log("billing", self.line(2, "of a service without spans", trace=TRACE))
        self.visit(f"logs?trace={TRACE}", "only the services with spans are searched: shop")

    def test_a_trace_has_the_lines_of_the_traces_that_link_to_it(self):
        self.spans("shop", otlp.span(TRACE, 1))
        self.spans("billing", otlp.span(9, 1, links=[(TRACE, 1)]))
        self.log("billing", self.line(1, "own", trace=TRACE), self.line(2, "linked", trace=9), self.line(3, "other", trace=8))
        self.visit(f"logs?trace={TRACE}", "2 lines")
        self.has(LINES, ["linked", "own"])

    def test_wrong_filters_say_what_to_write(self):
        for asked, text in (("since=yesterday", "such as 5m"), ("since=1h&until=2h", "Until lies before Since"), ("level=loud", "The levels are"),
                            ("trace=xyz", "hexadecimal"), ("count=1e9", "1 to 2000"), ("service=shpo", "shpo has no logs")):
            self.open("logs?" + asked, text)

    def test_following_shows_each_line_once_and_new_services_join(self):
        self.open("logs", "There are no logs yet")
        self.page.click("Follow")
        self.log("shop", self.line(1, "one"))
        self.has(LINES, ["one"])
        self.node.keep_ports()
        self.node.restart()
        self.log("shop", self.line(2, "two"))
        self.log("billing", self.line(3, "three"))
        self.has(LINES, ["three", "two", "one"])
        self.page.sees("sluice logs --follow")
        self.log("shop", *(self.line(10 + nth, str(nth)) for nth in range(300)))
        self.has(LINES, [str(nth) for nth in range(299, 99, -1)])

    def test_a_wrong_clock_sorts_only_among_lines_of_the_same_ten_seconds(self):
        self.topic("otlp_logs.shop", "--set", "message.timestamp.type=CreateTime", "--set", "retention.ms=-1")
        values = [otlp.to_protobuf(otlp.logs("shop", [self.line(at_ms, text)])) for at_ms, text in ((9, "second"), (5, "first"), (-10 ** 9, "late"))]
        clients.produce(self.node, "otlp_logs.shop", values, timestamps=[1_000, 2_000, 60_000])
        self.open("logs")
        self.has(LINES, ["late", "second", "first"])

    def test_it_says_what_a_limit_and_retention_have_cut(self):
        for part in (range(99), range(99, 100), range(100, 400)):
            self.log("shop", *(self.line(nth, f"line {nth}.") for nth in part))
        self.delete_before("otlp_logs.shop", 1)
        self.open("logs")
        self.page.sees("The limit of 200 lines has cut the result. Looked back to", "line 200.", without=["line 199.", "retention"])
        self.page.click("Older lines")
        self.page.sees("line 199.", "Retention has deleted records of otlp_logs.shop from before", without=["line 200."])
        self.page.driver.back()
        self.page.click("Show up to 2,000")
        self.page.sees("301 lines. Looked back to the oldest record")

    def test_it_says_what_rights_hide(self):
        for service in ("shop", "billing", "vault"):
            self.log(service, self.line(1, "of " + service))
        self.guard()
        self.open("logs")
        self.page.log_in(self.add_user("intern", "--consume", "otlp_logs.shop", "--produce", "otlp_logs.billing"))
        self.page.sees("of shop", "otlp_logs.billing is left out", "you may not see are left out", without=["of billing", "vault"])
        self.assertNotIn(b"otlp_logs", self.ok("auth", "status").out)
        self.open("logs?service=vault", "Denied", "--consume otlp_logs.vault")

    def test_hostile_lines_stay_text_and_cannot_hang_the_page(self):
        deep = b""
        for _ in range(5000):
            deep = field(5, field(1, deep))
        self.store("otlp_logs.shop", record(b"\x0a\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"), record(b"plain text"), record(framed(*[b""] * 250_000)),
                   record(framed(field(5, deep), field(5, field(1, b"bad \xff byte")))),
                   log_record("bank", self.line(1, "w" * 250_000), otlp.line(TAG + "\x1b[2J\u202e\n" + TAG, time_ns=2 ** 64 - 1,
                              attributes={"__proto__": TAG} | {f"k{nth}": nth for nth in range(5000)}), instance=TAG))
        self.open("logs")
        self.page.sees(TAG + "␛[2J\\u202e", "bad \ufffd byte", "[[[null]]]", "(250,000 characters)", "Left out 3 records in an unknown form", without=["bank"])
        self.page.click("", ".line button")
        self.page.sees("4,873 more attributes", "instance " + TAG)
        self.stays_text()
