"""The shop runs on five nodes with logins, and loses all disks under load. Its programs are not restarted."""
import collections
import json
import os
import time

from drill import EXAMPLE, Drill  # it sets the path for the next line
from archive_case import ArchiveTest


class Disaster(ArchiveTest, Drill):
    def orders_in(self, topic):
        return collections.Counter(json.loads(line)["order"] for line in self.ok("consume", topic, SLUICE_BROKER=self.admin).lines())

    def test_all_disks_are_lost(self):
        nodes = self.listed_nodes(5, **{"auth.new_directory": "guarded", "topics.auto_create": "false"})
        self.at(self.node, "apply", "-f", EXAMPLE / "shop.yaml")
        self.admin = self.at(self.node, "auth", "user", "create", "operator", "--admin", "--format", "json").json()["line"]
        variables = {"SLUICE_SANDBOX": str(self.scratch), "SLUICE_ADMIN_BROKER": str(self.node.data), "CONSUL_HTTP_ADDR": self.node.http_address,
                     "KAFKA_BOOTSTRAP_SERVERS": ",".join(node.address for node in nodes), "XDG_CACHE_HOME": str(self.scratch)}
        shop = self.open_shop(services=("orders", "billing"), environment=dict(os.environ) | variables)
        mails = self.scratch / "mails"
        mails.touch()
        # The disaster can kill the program of a job, so one write notes the whole line.
        job = f'body=$(cat); printf "%s" "$body" | /usr/bin/python3 mailer.py; printf "%s\\n" "$body" >> {mails}'
        shop.run_service("mailer", f"--instances 1 -- sluice work shop.invoices --queue mailer -- sh -c '{job}'")

        def mailed():
            return [json.loads(line)["order"] for line in mails.read_text().split("\n")[:-1]]
        shop.keep_ordering()
        shop.wait_for("mails", lambda: len(mailed()) > 12)
        done = mailed()[:-2]  # one worker reports a job before it takes the next
        self.ok("produce", "shop.invoices", json.dumps({"order": "reminder", "customer": "17@mail.example"}), "--delay", "30s", SLUICE_BROKER=self.admin)
        placed, began = self.orders_in("shop.orders"), time.monotonic()
        self.point()
        shop.wait_for("orders behind the point", lambda: len(self.orders_in("shop.invoices")) > len(placed) + 5)
        for node in nodes:
            node.kill()
        before = len(mailed())
        for node in nodes:
            self.rebuild(node)

        self.recover("--nodes", "5", "--yes")
        self.start_all(nodes)
        self.await_whole(self.node)
        restored = self.orders_in("shop.orders")
        shop.wait_for("a mail for a new order", lambda: set(mailed()[before:]) - set(restored) - {"reminder"})
        shop.closed.set()
        shop.wait_for("the delayed job", lambda: "reminder" in mailed())
        shop.wait_for("all invoices", lambda: set(self.orders_in("shop.invoices")) >= set(restored))
        invoices = self.orders_in("shop.invoices")
        self.assertLessEqual(set(placed), set(restored))
        self.assertEqual({order: invoices[order] for order in restored}, dict(restored))
        self.assertEqual({invoices[order] for order in placed}, {1})
        self.assertEqual(set(done) & set(mailed()[before:]), set())
        print(f"  {len(restored)} orders, {len(done)} done jobs, and {time.monotonic() - began:.0f} s from the point to the last check")
