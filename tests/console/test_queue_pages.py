"""The pages of work queues."""
import urllib.parse

import shop
from browser import PageTest, pictures

HOSTILE = "<img src=x onerror=alert(1)>`'"


class Queues(PageTest):
    def confirm(self, action, outcome):
        self.page.click(action, "dialog button")
        self.page.find("[role=status]")
        self.page.sees(outcome)
        self.page.click("Close")

    def test_a_dead_job_is_found_and_redriven(self):
        shop.stock_queues(self)
        self.open("", "Queue 'mailer': 2 jobs are dead")
        self.page.driver.save_screenshot(str(pictures() / "queue-problem.png"))
        self.page.click("Show the queue")
        self.page.click("Show the job", ".notice.warning a")
        self.page.sees("Job mail/0/5", "550 no such user", '"to": "finn@example.com"')
        self.page.click("Redrive…")
        self.confirm("Redrive", "has redriven 1 job")
        self.assertEqual([one["id"] for one in self.api.read("jobs", queue="mailer", state="dead")["items"]], ["mail/0/4"])
        for tab, text in (("Ready", "mail/0/5"), ("Running", "mail/0/7"), ("Blocked", "is blocked"), ("Partitions", "mail 0 node 1 3 1 1 0 1"),
                          ("Waiting", "mail/0/6"), ("Settings", "attempts 10 default")):
            self.page.click(tab, ".tabs a")
            self.page.sees(text)
            self.page.driver.save_screenshot(str(pictures() / f"queue-{tab.lower()}.png"))

    def test_pause_pages_and_purge_with_hostile_text(self):
        self.topic("t", "--partitions", "1")
        self.send_lines("t", HOSTILE)
        self.work_off("t", HOSTILE, 65, HOSTILE + "\u202e")
        self.send_lines("t", *["x"] * 60)
        self.open("queue?name=" + urllib.parse.quote(HOSTILE), HOSTILE + "\\u202e", "sluice queue peek QUEUE --dead")
        self.page.click("Pause")
        self.confirm("Pause", "Pause the queue")
        self.page.sees("The queue is paused", "Resume", "-> paused=true")
        self.page.click("Ready")
        self.page.click("Next")
        self.page.sees("t/0/60", without=["t/0/49"])
        self.page.click("Dead")
        self.page.choose("Actions for t/0/0", "Purge")
        self.assertEqual(self.page.run("return document.querySelectorAll('main img').length"), 0)
        self.page.fill("Type the name", HOSTILE)
        self.confirm("Purge", "has dropped 1 job")
        self.page.sees("No job that you may read is dead", "1 purged")
