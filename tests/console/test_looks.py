"""Every page when it is empty, full and faulty; wide and narrow; dark and light. The pictures go to build/console.

Look at them after each change of a page. full-overview can renew the picture in the README, and full-trace docs/trace.png.
"""
import base64

import clients
import shop
from broker import wait_until
from browser import NARROW, WIDE, PageTest, pictures
from native_client import ROOT
from telemetry_shop import TRACE, TelemetryTest

LISTS = {"": "Over time", "topics": "The disk has", "groups": "", "services": "", "config": "all keys", "changes": "", "access": "Denials", "nodes": "May stop",
         "clients": "connect", "transactions": "no open transaction"}
DETAILS = {"topic?name=payments&tab=settings": "retention.ms", "topic?name=payments&tab=activity": "Writers and readers",
           "records?topic=payments&record=3:120&group=billing&view=back": "(guessed)",
           "group?id=billing": "Positions", "service?name=orders": "Versions that are up"}
AXE = """
axe.run(document, { resultTypes: ["violations"], runOnly: arguments[0] ?? undefined })
  .then((found) => arguments[1](found.violations.map((one) => `${one.id}: ${one.nodes[0].html}`)));
"""
SETTLED = "requestAnimationFrame(() => requestAnimationFrame(() => arguments[0]([document.documentElement.scrollWidth, document.body.scrollHeight])))"


class LooksTest(PageTest):
    def check(self, name):
        if not self.page.run("return Boolean(window.axe)"):
            self.page.devtools("Runtime.evaluate", expression=(ROOT / "broker/console/node_modules/axe-core/axe.min.js").read_text())
        # The structure is the same in both schemes, and the colours are the same at both widths.
        for width, scheme, rules in ((WIDE, "light", None), (WIDE, "dark", ["color-contrast"]), (NARROW, "dark", []), (NARROW, "light", [])):
            self.page.look(width, scheme)
            used_width, height = self.page.driver.execute_async_script(SETTLED)
            found = [] if rules == [] else self.page.driver.execute_async_script(AXE, rules)
            self.assertEqual((found, used_width <= width), ([], True), f"{name}, {width} px, {scheme}")
            self.page.look(width, scheme, min(max(height, 720), 2000))
            picture = self.page.devtools("Page.captureScreenshot", optimizeForSpeed=True)["data"]
            (pictures() / f"{name}-{width}-{scheme}.png").write_bytes(base64.b64decode(picture))
        self.page.look(WIDE, "light")

    def check_all(self, state, views):
        for view, text in views.items():
            with self.subTest(view):
                self.open(view)
                self.page.sees(text, "In a terminal", without=["Loading"])
                self.check(f"{state}-{view.partition('tab=')[2] or view.split('?')[0] or 'overview'}")


class Empty(LooksTest):
    def test_empty_pages_show_the_next_command(self):
        self.check_all("empty", LISTS | {"queues": "sluice work", "groups": "sluice consume", "services": "sluice service run", "changes": "sluice config set"})
        self.topic("payments")
        self.check_all("empty", {"topic?name=payments&tab=activity": "No client", "records?topic=payments": "sluice produce payments"})

    def test_dialogs_and_the_login(self):
        self.topic("payments")
        self.open("topic?name=payments")
        self.page.click("Actions")
        self.check("menu")
        self.page.click("Delete the topic")
        self.page.sees("deleted for good")
        self.check("dialog-delete")
        self.page.click("Close")
        self.page.press("?")
        self.page.sees("close a dialog")
        self.check("dialog-keys")
        self.guard()
        self.page.driver.refresh()
        self.page.log_in("wrong")
        self.page.sees("Error")
        self.check("faulty-login")


class Full(LooksTest):
    def test_full_pages(self):
        self.act_as(self.add_user("anna", "--admin"))
        shop.stock(self)
        self.idle_member("billing", "payments")
        self.open("", "Over time")
        for poll in range(1, 11):
            clients.produce(self.node, "payments", ["{}"] * (900 + poll * 170 % 400), 3)
            if poll == 4:
                self.ok("config", "set", "db.timeout=5s", "--service", "orders", "--comment", "slow queries")
            wait_until(lambda: sum("/status" in name for _, name in self.page.requests()) > poll, "the graphs get a point")
        self.check_all("full", {**LISTS, **DETAILS, "config": "db.pool", "changes": "sale is over", "": "stuck"})

    def test_full_queues(self):
        shop.stock_queues(self)
        self.check_all("full", {"queues": "no workers", "queue?name=mailer": "550 no such user", "queue?name=mailer&job=mail/0/4&tab=dead": "(guessed)"})


class Telemetry(LooksTest, TelemetryTest):
    def test_logs_and_traces(self):
        self.check_all("empty", {"logs": "--logs", "traces": "--otlp"})
        self.stuck_order()
        self.page.sees("POST /orders")
        self.long_import(0x5000)
        self.page.click("Search")
        self.check_all("full", {"traces": "import catalog", f"trace?id={TRACE}": "mailbox is full"})
        self.check_all("chosen", {f"trace?id={TRACE}&span={4:016x}": "Its record"})
        self.check_all("long", {f"trace?id=5000&span={3602:016x}": "5,000 spans"})
        self.open("logs", "4 lines")
        self.page.click("", ".line button")
        self.check("full-logs")


class Faulty(LooksTest):
    def test_pages_without_their_subject_and_without_rights(self):
        self.check_all("missing", dict.fromkeys(DETAILS, "Not found"))
        self.guard()
        self.page.driver.refresh()
        self.page.log_in(self.add_user("intern"))
        self.check_all("denied", {"nodes": "Denied", "records?topic=payments": "Denied", "access": "Your denials", "": "needs the right"})

    def test_a_topic_without_read_is_no_denial(self):
        self.topic("payments")
        self.guard()
        line = self.add_user("shop", "--produce", "payments")
        self.open("topic?name=payments")
        self.page.log_in(line)
        self.page.sees("You lack the right to read the records", without=["Denied"])
        self.assertNotIn(b"payments", self.ok("auth", "status", SLUICE_BROKER=str(self.node.data)).out)

    def test_a_page_without_its_broker(self):
        shop.stock(self)
        self.open("", "no members")
        self.node.kill()
        self.page.sees("has not answered since")
        self.check("faulty-overview")
