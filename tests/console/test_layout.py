"""What a page shows first, what it keeps quiet about, and how its menus and its navigation work."""
from selenium.webdriver import ActionChains
from selenium.webdriver.common.keys import Keys

import shop
from broker import wait_until
from browser import NARROW, WIDE, PageTest

IN_SIGHT = """
const boxes = [...document.querySelectorAll(arguments[0])].map((one) => one.getBoundingClientRect());
return boxes.length > 0 && boxes.every((box) => box.width > 0 && box.left >= 0 && box.top >= 0 && box.right <= innerWidth && box.bottom <= innerHeight);
"""


class Layout(PageTest):
    BROKER = {"settings": PageTest.BROKER["settings"] | {"groups.stuck_ms": "600000"}}

    def setUp(self):
        super().setUp()
        self.page.look(WIDE, "light")

    def texts(self, selector):
        return self.page.run("return [...document.querySelectorAll(arguments[0])].map((one) => one.innerText)", selector)

    def in_sight(self, selector):
        wait_until(lambda: self.page.run(IN_SIGHT, selector), f"{selector} is in sight")

    def focus_after(self, key, text):
        self.page.press(key)
        wait_until(lambda: self.page.driver.switch_to.active_element.text == text, f"'{text}' has the focus")

    def test_problems_of_one_kind_share_a_box_and_leave_the_figures_in_sight(self):
        self.send_lines("t", *["x"] * 1000)
        for nth in range(9):
            self.set_position(f"g{nth}", "t", 120 * nth)
        self.open("", "9 groups have lag and no members", "880 records")
        self.assertEqual((len(self.texts(".problems .notice")), self.texts(".ranked a")), (1, ["g0", "g1", "g2"]))
        self.in_sight(".tile, .plot, .notice")
        self.page.click("Show 6 more")
        self.page.sees("g8")
        widths = self.page.run("return [...document.querySelectorAll('.meter span')].map((one) => one.style.width)")
        self.assertEqual((widths[0], widths[-1]), ("100%", "4%"))
        self.page.click("g8")
        self.page.sees("Group g8")

    def test_a_working_group_with_some_lag_is_quiet(self):
        self.send_lines("t", "a", "b", "c")
        self.set_position("billing", "t", 1)
        self.idle_member("billing", "t")
        for view, text in (("groups", "billing Stable 1 2"), ("group?id=billing", "Positions")):
            self.open(view, text)
            self.assertEqual(self.texts(".badge, .notice"), [], view)

    def test_a_menu_by_keyboard_and_by_mouse(self):
        self.send_lines("t", '{"a":1}')
        self.open("records?topic=t&record=0:0", "JSON (guessed)")
        self.page.tab_to("Format of the value")
        for key, text in ((Keys.ENTER, "JSON"), (Keys.UP, "Open a schema…"), (Keys.HOME, "JSON"), (Keys.DOWN, "text"), ("2", "text"),
                          (Keys.ESCAPE, "JSON (guessed)"), (Keys.DOWN, "JSON"), (Keys.TAB, "Copy")):
            self.focus_after(key, text)
        self.page.look(NARROW, "light")
        self.page.click("Format of the value")
        self.in_sight("[role=menu]")
        self.page.press("h", Keys.ENTER)
        self.page.sees("7b 22 61", without=["Open a schema"])
        self.page.click("Actions")
        self.in_sight("[role=menu]")
        self.page.click("Topic t", "h1")
        self.page.sees(without=["Delete the topic"])
        self.page.choose("Actions", "Delete the topic")
        self.page.sees("deleted for good")
        self.focus_after(Keys.ESCAPE, "Actions")

    def test_graphs_mark_only_related_changes(self):
        shop.stock(self)
        self.open("group?id=billing", "Last 5 minutes")
        for service in ("bill", "orders", "billing"):
            self.ok("config", "set", "retries=5", "--service", service)
        wait_until(lambda: "billing/retries" in str(self.texts(".marks li")), "the graph has a mark")
        self.assertEqual(len([text for text in self.texts(".marks li") if "topic payments" not in text]), 1)
        self.open("topic?name=orders&tab=activity", "Bytes in")
        for name in ("payments", "orders"):
            self.api.post("topic/settings", name=name, settings={"retention.ms": "3600000"})
        self.page.sees("topic orders: ", without=["payments", "retries"])
        ActionChains(self.page.driver).move_to_element(self.page.find(".plot")).perform()
        wait_until(lambda: ":" in self.texts("figcaption")[0], "the caption has the time under the pointer")
        self.page.choose("Last 5 minutes", "Last day")
        wait_until(lambda: any("span=1d" in name for _, name in self.page.requests()), "the page asks for a day")

    def test_a_topic_opens_with_its_records_and_old_addresses_work(self):
        self.send_lines("t", "first record")
        for view, text, current in (("topic?name=t", "first record", ["Topics", "Records"]), ("topic?name=t&span=1d", "Last day", ["Topics", "Activity"]),
                                    ("records?topic=t&text=first", "1 match", ["Topics", "Records"]),
                                    ("topic?name=t&tab=partitions", "0 node 1 0 1", ["Topics", "Partitions"]),
                                    ("settings?service=orders", "Configuration of orders", ["Configuration"]), ("constructor", "No such page", [])):
            self.open(view, text)
            self.assertEqual(self.texts("[aria-current]"), current)

    def test_the_navigation_has_room_for_all_pages(self):
        self.open("", "All is well")
        self.in_sight("header nav a")
        self.page.look(NARROW, "light")
        self.page.sees(without=["Configuration"])
        self.page.click("Menu")
        self.in_sight("header nav a")
        self.page.click("Nodes")
        self.page.sees("May stop", without=["Configuration"])

    def test_the_first_load_is_small_and_larger_pages_come_later(self):
        self.open("", "All is well")
        sizes = self.page.run("return performance.getEntries().filter((one) => one.name.includes('/ui/')).map((one) => one.transferSize)")
        self.assertLessEqual(sum(sizes), 90_000)
        self.node.keep_ports()
        self.node.kill()
        self.page.click("Logs")
        self.page.sees("The broker has not sent this page")
        self.node.start()
        self.page.click("Reload")
        self.page.sees("There are no logs yet")
