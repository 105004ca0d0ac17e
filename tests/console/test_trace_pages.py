"""The list of traces, the waterfall, and the broker's part."""
import json
import re
import shlex
import time

from selenium.webdriver.common.keys import Keys

import otlp
from native_client import ROOT
from telemetry_shop import RECORD, TAG, TRACE, TelemetryTest, field, framed, naming, record

NAMES, CHOSEN = ".span-row[id] .name", "[aria-selected=true] .name"
MARKS = {"linked": "linked", "no parent": "parent_missing", "loop": "parent_loop", "clock": "before_parent"}
ROWS = """return [...document.querySelectorAll(".span-row[id]")].map((row) =>
  [row.id, row.ariaLevel - 1, [...row.querySelectorAll(".badge")].map((one) => one.textContent)])"""


class BrokersPart(TelemetryTest):
    def agrees_with_the_command(self):
        def timeless(texts):
            return sorted(re.sub(r"its position has not moved for \d+ \w+; ", "", text) for text in texts)
        told = json.loads(self.ok(*shlex.split(self.texts(".terminal code")[0])[1:], "--output", "json").out)
        fates = [fate for one in told["records"] for fate in one["fates"]]
        self.assertEqual(timeless(self.texts(".fates p")), timeless(fate["text"] for fate in fates))
        self.assertCountEqual(self.texts(".fates code"), [fate["next"] for fate in fates if fate.get("next")])

    def test_a_stuck_message_is_explained_in_two_clicks_from_its_log_line(self):
        self.stuck_order()
        self.open("logs?grep=4711", "order 4711 is paid")
        self.page.click("trace 87dd0c")
        self.page.sees("group stock has not reached this record: 12 are ahead", "the group has no members", "waited 313 ms in the topic",
                       "queue mailer: dead after 1 attempt", "mailbox is full", f"sluice queue redrive mailer --job {RECORD}", without=["group billing"])
        self.assertEqual(self.texts(".owed .name"), ["stock", "mailer"])
        self.agrees_with_the_command()
        self.page.click("mailer")
        self.page.sees("Job " + RECORD, "mailbox is full", '"order": 4711', "Redrive")
        self.assertEqual(self.page.clicks, 2)

    def test_jobs_records_spans_and_lines_link_to_each_other(self):
        self.stuck_order()
        self.open(f"queue?name=mailer&job={RECORD}")
        self.page.click("Show its trace")
        self.page.click("orders.paid process", NAMES)
        self.page.click("Its record")
        self.page.sees("offset 17", '"order": 4711')
        self.page.click("Show its trace")
        self.page.click("POST /charges", NAMES)
        self.page.click("Its logs")
        self.has(".line code", ["the charge was slow took_ms=120"])
        self.page.click("Show the trace")
        self.page.click("Logs of the trace")
        self.page.sees("2 lines", "order 4711")
        self.open(f"logs?trace={TRACE}&span=1", "1 line.", "order 4711")
        self.open("traces")
        self.page.fill("Id of a trace", RECORD + "\n")
        self.page.sees("Trace POST /orders")
        self.open("trace?record=orders.paid/0/9", "This record has no trace", "4 are ahead")

    def test_an_open_page_follows_the_record_and_takes_late_spans(self):
        self.stuck_order()
        self.set_position("audit", "orders.paid", 1)
        self.open("trace?id=" + TRACE, "queue mailer: dead")
        self.ok(*shlex.split(self.texts(".fates code")[0])[1:], "--yes")
        self.set_position("audit", "orders.paid", 18)
        self.spans("stock", self.span(9, "reserve", 3, 700, 5, kind=otlp.CONSUMER, error="sold out"))
        self.page.sees("queue mailer: ready", "the queue has no workers", "group audit has passed this record without a span", "group stock has failed at")
        self.agrees_with_the_command()
        self.delete_before("orders.paid", 18)
        self.page.sees("group stock has missed this record: it was deleted before it was read")

    def test_the_record_of_a_span_without_an_offset_is_searched(self):
        self.start_ns = time.time_ns()
        self.store("mail", *(record(b"", traceparent=f"00-{TRACE}-{span:016x}-01") for span in (7, 1, 8)))
        took_ms = (time.time_ns() - self.start_ns) / 1e6
        self.set_position("sender", "mail", 0)
        self.spans("shop", *(self.span(span, "send", None, 0, took_ms, kind=otlp.PRODUCER, attributes=named)
                             for span, named in ((1, naming("mail")), (2, naming("mail")), (3, naming("mail", 99)))))
        self.open("trace?id=" + TRACE, "mail/0/1", "1 is ahead", "no record of that time has the span's traceparent", "it lacks this record")
        self.agrees_with_the_command()

    def test_it_says_what_rights_hide(self):
        self.stuck_order()
        self.guard()
        self.open("trace?id=" + TRACE)
        self.page.log_in(self.add_user("intern", "--consume", "otlp_spans"))
        self.page.sees("topic orders.paid: it is left out", "groups and queues that you may not see are left out", without=["stock", "mailer"])
        self.page.click("Log out")
        self.page.log_in(self.add_user("keeper", "--consume", "orders.paid", "--group", "stock"))
        self.page.sees("Denied", "--consume otlp_spans")
        self.open("trace?record=" + RECORD)
        self.page.sees("group stock has not reached", "you may not read otlp_spans", without=["mailer"])


class Waterfall(TelemetryTest):
    def shown_row(self, key, depth, badges):
        self.page.run("document.getElementById(arguments[0]).click()", key)
        self.has(".span-details .facts code", [key[32:]])
        facts = dict(zip(self.texts(".span-details .facts dt"), self.texts(".span-details .facts dd")))
        row = {"id": key[32:].lstrip("0"), "depth": depth} | otlp.given_only(
            marks=[MARKS[badge] for badge in badges if badge in MARKS], record=facts.get("Record"),
            attempt=sum(int(badge.split()[1]) for badge in badges if badge.startswith("attempt")))
        if "Waited" in facts:
            amount, unit = facts["Waited"].split()[:2]
            row["waited_ms"] = round(float(amount) * {"ms": 1, "s": 1000}[unit])
        return row

    def test_the_traces_that_the_command_line_shares(self):
        for nth, case in enumerate(json.loads((ROOT / "tests/client/cli/traces.json").read_text())["cases"]):
            with self.subTest(case["name"]):
                base = nth << 16
                self.spans("shop", *(self.span(
                    int(one["id"], 16), "work", int(one.get("parent", "0"), 16) or None, one["start_ms"], one["end_ms"] - one["start_ms"],
                    base + int(one.get("trace", "1"), 16), kind=getattr(otlp, one.get("kind", "internal").upper()), attributes=one.get("attributes"),
                    links=[(base + int(link["trace"], 16), int(link["span"], 16)) for link in one.get("links", [])]) for one in case["spans"]))
                self.visit(f"trace?id={base + 1:x}", "Service and name")  # without its leading zeros
                self.assertEqual([self.shown_row(*row) for row in self.page.run(ROWS)], case["rows"])

    def test_the_list_has_the_filters_of_its_command(self):
        self.spans("shop", self.span(1, "fast", None, 0, 90, 1), self.span(1, "slow", None, 1, 1200, 2), version="1.0")
        for _ in range(2):
            self.spans("shop", self.span(1, "broken", None, 2, 5, 3, error="no"), version="1.0.1")
        self.spans("billing", self.span(2, "charge", 1, 5, 1, 1, links=[(77, 1)]))
        for asked, names in (("", ["broken", "slow", "fast"]), ("service=billing", ["fast"]), ("slower=500ms", ["slow"]), ("errors=true", ["broken"]),
                             ("version=1.0", ["slow", "fast"]), ("since=3h&until=2h", []), ("count=1", ["fast"])):
            with self.subTest(asked):
                self.visit("traces?" + asked, f"{len(names)} trace", "Looked")
                self.assertEqual(self.texts("td a"), names)
                printed = self.ok(*shlex.split(self.texts(".terminal code")[0])[1:], "--output", "json").out
                self.assertEqual([one["name"] for one in json.loads(printed)], names)
        self.page.sees("The limit of 1 trace has cut the list", "shop billing 2 90 ms")
        self.page.click("Only errors", "input")
        self.page.sees("1 error shop 1 5 ms", "--errors")
        self.open("traces?slower=fast", "such as 500ms")
        self.open("trace?id=0", "no id of a trace")
        self.page.press("/")
        self.page.fill("A part of a name", f"00-{TRACE}-{1:016x}-01\n")
        self.page.sees("No span of this trace was found", TRACE)

    def test_five_thousand_spans_by_keyboard_search_and_zoom(self):
        self.long_import(TRACE)
        self.open("trace?id=" + TRACE, "5,000 spans of 4 services")
        self.assertLess(len(self.texts(NAMES)), 100)
        self.page.click("Fold all")
        self.has(NAMES, ["import catalog", *(f"batch {nth}" for nth in range(20))])
        self.page.click("Next error")
        self.has(CHOSEN, ["quote 3600"])
        self.page.driver.refresh()
        self.has(CHOSEN, ["quote 3600"])
        for key, name in ((Keys.DOWN, "quote 3601"), (Keys.LEFT, "batch 14"), (Keys.LEFT, "batch 14"), (Keys.DOWN, "batch 15"), (Keys.END, "index 4998")):
            self.page.find("[role=tree]").send_keys(key)
            self.has(CHOSEN, [name])
        self.page.fill("Find a span", "batch 7\n")
        self.page.click("Zoom in")
        self.has("[aria-level='1'] .name", ["batch 7"])
        self.has(".axis .track span", ["0 ms", "200 ms", "400 ms", "600 ms"])

    def test_a_very_deep_trace_keeps_its_earliest_spans(self):
        self.spans("shop", *(self.span(nth, f"call {nth}", nth - 1 or None, nth, 1) for nth in range(1, 10_008)))
        self.open(f"trace?id={TRACE}&span={10_000:016x}", "Left out 7 spans, beyond the limit of 10,000")
        self.has("[aria-level='10000'] .name", ["call 10000"])

    def test_links_and_records_beyond_their_limits_are_counted(self):
        self.spans("shop", self.span(1, "root", None, 0, 1, links=[(TRACE, nth) for nth in range(1, 131)]),
                   *(self.span(1, "poll", None, 2, 1, trace, links=[(TRACE, 1)]) for trace in range(1, 24)),
                   *(self.span(nth, "send", 1, 1, 1, kind=otlp.PRODUCER, attributes=naming("gone", nth)) for nth in range(2, 26)))
        self.open("trace?id=" + TRACE, "with 20 linked traces", "Left out 3 linked traces", "Left out 2 links", "The readers of 4 records are left out")

    def test_hostile_spans_stay_text(self):
        events = [{"name": TAG, "attributes": otlp.pairs({TAG: [TAG, {"a": b"\xff"}]})}] * 300
        self.spans(TAG, self.span(1, TAG + "\u202e" + "w" * 100_000, None, 0, -5, error=TAG + "\0", kind=otlp.PRODUCER, attributes=naming(TAG, 1), events=events),
                   otlp.span(TRACE, 2, "", start_ns=2 ** 64 - 1, ms=0, kind=99), otlp.span(TRACE, 3, "__proto__", parent=2, start_ns=0), version=TAG)
        malformed = field(1, bytes.fromhex(TRACE)) + field(2, b"\4") + field(11, b"\xff")
        self.store("otlp_spans", record(b"\x0a\x7f", TRACE), record(framed(malformed), TRACE), record(b"", TRACE, linked_from='")|('), record(b"x", TAG))
        self.open(f"trace?id={TRACE}&span={1:016x}", TAG + "\\u202ewww", TAG + "␀", "ends before it starts", "172 more events", '{"a":"/w=="}',
                  "Left out 1 record in an unknown form", "topic " + TAG)
        self.stays_text()
        self.open(f"trace?id={TRACE}&span={4:016x}", "attributes or events are malformed")
        self.open("traces", "1 trace.", "1 record without the id of a trace")
        self.stays_text()
