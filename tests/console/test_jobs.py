"""The twelve jobs that people come to a console for. Each begins on the first page. The first four use only the keyboard.

The tests count clicks. `./dev bench console` measures the seconds.
"""
from selenium.webdriver.common.keys import Keys

import clients
import shop
from broker import wait_until
from browser import PageTest, WithBrowser
from nodes import NodesTest


class ByKeyboard(PageTest):
    def setUp(self):
        super().setUp()
        shop.stock(self)

    def test_1_is_anything_wrong(self):
        self.set_position("billing", "payments", 161, 3)
        self.open("", "All is well", "1 of 1 up")
        self.idle_member("billing", "payments")
        self.send_lines("payments", "one more", flags=("--partition", "3"))
        self.page.sees("Warning", "Partition 3 of payments has been stuck at 161", "Look at the record there", without=["All is well"])
        self.assertEqual(self.page.clicks, 0)

    def test_2_why_is_this_group_behind_and_3_which_record_broke_it(self):
        self.idle_member("billing", "payments")
        self.open("", "stuck")
        self.page.enter("Groups")
        self.page.enter("billing")
        self.page.sees("Group billing", "Partition 3 of payments has been stuck at 120", "billing-7f (127.0.0.1)", "db.pool: 64 -> 8")
        self.assertEqual(self.page.clicks, 2)
        self.page.enter("Show the record at 120")
        self.page.sees("billing is here", '"customer": 73314510714175489', "JSON (guessed)", "00-4bf92f35")
        self.assertEqual(self.page.clicks, 3)

    def test_4_where_is_this_record(self):
        self.open("", "Latest changes")
        self.page.press("/")
        self.page.press("paym")
        self.page.sees("topic payments", without=["group billing"])
        self.page.enter("topic payments")
        self.page.tab_to("Text", "input")
        self.page.press("17", Keys.TAB, "value.total < 0", Keys.ENTER)
        self.page.sees("Searched back to the start: 521 records", "1 match.", shop.BROKEN, without=['"order": 117'])
        link = self.page.driver.current_url
        self.page.open("about:blank")
        self.page.open(link, "1 match.", shop.BROKEN)


class ByMouse(PageTest):
    def setUp(self):
        super().setUp()
        shop.stock(self)

    def test_5_what_arrives_right_now(self):
        self.open()
        self.page.click("Topics")
        self.page.click("orders")
        self.page.sees("Following", "order 29")
        clients.produce(self.node, "orders", ["from a clock that is behind"], timestamps=[1000])
        self.page.sees("from a clock that is behind", without=["skipped"])
        clients.produce(self.node, "orders", [f"burst {nth}" for nth in range(3000)], linger_ms=500)
        self.page.sees("burst 2999", "2,900 records skipped")

    def test_6_who_changed_this_and_undo(self):
        line = self.guard()
        self.ok("config", "set", "db.pool=2", "--service", "orders", "--profile", "prod", "--comment", "a slip")
        self.open()
        self.page.log_in(line)
        self.page.click("Changes")
        self.page.sees("anna 127.0.0.1 orders,prod/db.pool: 8 -> 2 a slip")
        self.page.click("Undo orders,prod/db.pool: 8 -> 2")
        self.page.sees("config/orders,prod/db.pool: 2 -> 8", "sluice config rollback")
        self.page.click("Undo")
        self.page.sees("Done")
        self.assertEqual((self.page.clicks, self.ok("config", "get", "db.pool", "--service", "orders").lines()), (3, ["8"]))

    def test_7_process_again_from_a_time(self):
        self.open("", "no members")
        self.page.click("Why?")
        self.page.click("Move position")
        self.page.sees("Partition 3 of payments moves from 120 to 0, and reads 120 records again.")
        self.assertFalse(self.page.run("return document.querySelector('dialog .danger')").is_enabled())
        self.page.fill("Type the name", "billing")
        self.page.click("Move")
        self.page.sees("Done", "521 records")
        self.assertEqual((self.page.clicks, self.api.read("group", id="billing")["lag"]), (3, 521))

    def test_7_skip_the_broken_record(self):
        self.open("group?id=billing")
        self.page.choose("Actions", "Skip one record")
        self.page.sees("Partition 3 of payments moves from 120 to 121, and skips 1 record.", without=["Partition 0 of payments"])

    def test_7_remove_a_member_and_mute_its_group(self):
        self.idle_member("billing", "payments")
        self.open("group?id=billing", "Joins and leaves")
        self.page.choose("Actions for billing-7f", "Remove the member")
        self.page.sees("loses its place")
        self.page.click("Remove")
        self.page.sees("an operator removed it")
        self.open("groups", "billing")
        self.open("group?id=billing", "Joins and leaves")
        self.page.choose("Actions", "Mute the group")
        self.page.sees("sluice group mute billing")
        self.page.click("Mute")
        self.page.sees("Done", "only the losses of this group")

    def test_7_process_a_dead_letter_again(self):
        self.send_records("orders.dead", {"value": "once more", "headers": [{"name": "kafka_dlt-original-topic", "value": "payments"},
                                                                          {"name": "kafka_dlt-original-partition", "value_base64": "AAAAAg=="}]})
        self.open("records?topic=orders.dead", "once more")
        self.page.click("", "tbody a")
        self.page.click("Send again")
        self.page.sees("came from payments", "One record is added to partition 2 of payments")
        self.page.click("Send")
        self.page.sees("Done")
        self.assertEqual((self.page.clicks, self.ok("consume", "payments", "--grep", "once").lines()), (3, ["once more"]))

    def test_8_who_writes_and_who_reads(self):
        clients.produce(self.node, "orders", ["x"], client_id="nightly-import")
        self.open()
        self.page.click("Topics")
        self.page.click("1 group and the clients of orders")
        self.page.sees("writes User:ANONYMOUS 127.0.0.1:", "reads User:ANONYMOUS", "nightly-import", "B/s", "shipping Empty 0 1")
        self.assertEqual(self.page.clicks, 2)

    def test_9_what_fills_the_disk(self):
        self.open("", "% used")
        clients.produce(self.node, "orders", ["x" * 100_000] * 20)
        self.page.click("Disk")
        self.page.sees("orders 50 1.9 MiB", "Full at this rate\nin ")
        self.assertEqual((self.page.clicks, self.page.find("tbody a").text), (1, "orders"))

    def test_10_which_instances_are_up(self):
        program = self.start("service", "run", "orders", "--endpoint", "http=8081", "--version", "2.0.0", "--", "sleep", "600")
        self.open()
        self.page.click("Services")
        self.page.sees("orders-8081", "1.4.2 (2), 1.5.0 (1), 2.0.0 (1)")
        program.kill()
        self.page.sees("1 down", without=["orders-8081", "2.0.0"])
        self.assertEqual(self.page.clicks, 1)

    def test_11_why_is_this_client_refused(self):
        line, billing = self.guard(), self.add_user("billing")
        self.refused("consume", "payments", status=78, SLUICE_BROKER=billing)
        self.open()
        self.page.log_in(line)
        self.page.sees("User:billing lacked a right")
        self.page.click("Show access")
        self.page.sees("topic payments")
        self.assertEqual(self.page.clicks, 1)
        self.ok(*self.page.find("tbody code").text.split()[1:])
        wait_until(lambda: self.run_cli("consume", "payments", SLUICE_BROKER=billing).status == 0, "the command has permitted it")
        self.ok("auth", "issuer", "add", "corp", "http://127.0.0.1:1", "--audience", "sluice", "--logins")
        self.ok("auth", "user", "link", "billing", "corp", "pod-7")
        for text in ("Its keys can't be fetched", "tokens of http://127.0.0.1:1 for sluice", "corp:pod-7"):
            self.page.sees(text)


class WithThreeNodes(WithBrowser, NodesTest):
    def test_12_may_i_stop_this_machine(self):
        self.machine()
        self.open()
        self.page.click("Nodes")
        self.page.sees("May stop: no", "It is the only node")
        nodes = self.grow()
        self.page.sees("Node 3", "May stop: yes", without=["May stop: no"])
        nodes[2].kill()
        self.page.sees("May stop: no", "Node 3 is down or not in sync")
        self.assertEqual(self.page.clicks, 1)
        self.page.click("Overview")
        self.page.sees("Warning", "2 of 3 up")
        nodes[2].start()
        self.page.sees("All is well", "3 of 3 up")
