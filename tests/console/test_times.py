"""All pages take times in the same fields and forms, and follow new entries with the same button."""
# mypy: disallow-untyped-defs
import time

from selenium.webdriver.common.keys import Keys

import clients
from test_looks import LooksTest

HOUR_S = 3600


class Times(LooksTest):
    def setUp(self) -> None:
        super().setUp()
        self.topic("orders")
        clients.produce(self.node, "orders", ["apples", "pears", "plums"], timestamps=[int(time.time() - hours * HOUR_S) * 1000 for hours in (5, 3, 1)])

    def search(self, since: str, until: str) -> None:
        self.page.fill("Since", since)
        self.page.fill("Until", until + Keys.ENTER)

    def test_each_page_refuses_the_same_mistakes(self) -> None:
        for view, title in (("changes", "Changes"), ("logs", "Logs"), ("traces", "Traces"), ("records?topic=orders&partition=0", "Topic")):
            self.open(view)
            self.page.find("h1", title)
            for since, until, error in (("yesterday", "now", "Since takes a duration"), ("1h", "2h", "Until lies before Since"),
                                        ("2026-01-01", "2026-02-30", "Until takes a duration")):
                self.search(since, until)
                self.page.sees(error, without=["plums", "created topic"])
            self.search("2026-01-01T12:00", "5m")
            self.page.sees("--since 2026-01-01T12:00 --until 5m", without=["takes a duration"])

    def test_records_of_a_period_and_then_the_new_ones(self) -> None:
        self.open("topic?name=orders", "Following", "Stop following")
        self.page.click("Time or offset")
        self.search("4h", "2h")
        self.page.sees("pears", "Searched back to", without=["apples", "plums", "the start"])
        self.check("period-records")
        self.page.click("Follow")
        self.page.sees("Following", "plums", without=["Live"])

    def test_changes_of_a_period(self) -> None:
        self.open("changes", "created topic orders")
        self.search("2h", "1h")
        self.page.sees("no such changes")
        self.search("2h", "now")
        self.page.sees("created topic orders")

    def test_links_of_earlier_releases(self) -> None:
        moment = time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime(time.time() - 2 * HOUR_S))
        self.open(f"records?topic=orders&to={moment}")
        self.page.sees("apples", "pears", without=["plums"])
        self.open(f"changes?to={moment}", "no such changes")
        self.open(f"changes?from={moment}", "created topic orders")
        self.assertEqual(self.page.find("input", "Since").get_attribute("value"), moment)

    def test_a_dialog_takes_a_duration(self) -> None:
        self.set_position("billing", "orders", 3)
        self.open("group?id=billing")
        self.page.click("Move position")
        self.page.fill("Time", "4 hours")
        self.page.sees("Time takes a duration", without=["moves from"])
        self.check("period-dialog")
        self.page.fill("Time", "4h")
        self.page.sees("moves from 3 to 1")
