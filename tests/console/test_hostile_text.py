"""Text of clients is shown as it is. PageTest fails on any violation of the pages' policy."""
import base64
import urllib.parse

import clients
from broker import wait_until
from browser import NARROW, WIDE, PageTest
from native_client import NativeClient

TAG = "<img src=x onerror=alert(1)>"
# Each text, and how a page shows it.
HOSTILE = {TAG: TAG, "a\"b'c`d${e}": "a\"b'c`d${e}", "nul\0line\nfeed": "nul␀line␊feed", "..": "..", "#?&=%2F+ /": "#?&=%2F+ /",
           "\u202etxt.exe": "\\u202etxt.exe", "__proto__": "__proto__", "w" * 30_000: "w" * 40}
ALL = "".join(HOSTILE)[:200]


class HostileText(PageTest):
    def shows(self, view, *texts):
        self.open(view, *texts)
        self.page.look(NARROW, "light")
        wait_until(lambda: self.page.run("return document.documentElement.scrollWidth") <= NARROW, f"{view[:40]} fits a narrow screen")
        self.page.look(WIDE, "light")
        self.assertEqual(self.page.run("return document.querySelectorAll('img, body script').length"), 0)

    def test_records(self):
        texts = [*HOSTILE, "w" * 65_536, '{"<b>": "</pre>\\u0000", "__proto__": 1e999}', "", "null"]
        self.topic("t", "--partitions", "1")
        self.send_records("t", *({"key": text, "value": text, "headers": [{"name": text[:300], "value": text}]} for text in texts),
                          {"value_base64": base64.b64encode(b"\xff\xfe\xc0").decode()}, {"value": None})
        self.shows("records?topic=t", *HOSTILE.values(), "(empty)", "(null)", "ff fe c0")
        for offset, shown in enumerate([TAG, "a\"b'c`d${e}", "nul␀line\nfeed", "..", "#?&=", "\\u202etxt", "__proto__", "w" * 30_000, "w" * 65_536, "1e999"]):
            self.shows(f"records?topic=t&record=0:{offset}", f"offset {offset}", "Download")
            self.assertIn(shown, self.page.find("pre", "The value").get_attribute("textContent"))
        self.page.fill("Text", TAG + "\n")
        self.page.sees("1 match")

    def test_groups_and_clients(self):
        self.send_lines("t", "a", "b")
        names = [name for name in HOSTILE if len(name) < 200] + ["w" * 255]
        for name in names:
            self.set_position(name, "t", 1)
        self.shows("groups", *HOSTILE.values())
        links = [link for link in self.page.links() if "#group?" in link]
        self.assertEqual({urllib.parse.parse_qs(link.split("?", 1)[1])["id"][0] for link in links}, set(names))
        for name in names:
            self.shows("group?" + urllib.parse.urlencode({"id": name}), "Group " + HOSTILE.get(name, name), "Positions")
        self.idle_member(TAG, "t", client="<b>'member\n")
        clients.produce(self.node, "t", ["x"], client_id=TAG + "w" * 5000)
        with NativeClient(self.node.native_port, greet=False) as client:
            client.ask("HELLO", min_version=1, max_version=1, client_name="\u202etxt.exe")
        self.shows("topic?name=t&tab=activity", TAG + "www", *HOSTILE.values())
        self.shows("", "<b>'member␊ (127.0.0.1)")
        self.shows("access", "<b>'member␊")
        self.open("group?id=..")
        self.page.choose("Actions", "Delete the group")
        self.page.fill("Type the name", "..")
        self.page.click("Delete")
        self.page.sees("__proto__", without=[".. Empty"])

    def test_settings_services_and_users(self):
        for nth, text in enumerate(HOSTILE):
            self.api.post("settings/write", key=f"config/orders/{nth}", value=text, comment=text[:200])
        self.api.put(urllib.parse.quote(f"config/{TAG}/\u202etxt.exe"), b"\xff\xfe")
        self.api.register("orders", TAG, Tags=[ALL[:28]], Meta={"version": "<b>1</b>"}, Check={"TTL": "1h", "Status": "passing"})
        self.api.ask("PUT", "/v1/agent/check/pass/service:" + urllib.parse.quote(TAG) + "?note=" + urllib.parse.quote(ALL))
        self.add_user("billing", "--comment", TAG, "--group", "<b x=1", "--consume", "t")
        self.shows("settings", *HOSTILE.values(), "ff fe")
        self.shows("settings?" + urllib.parse.urlencode({"service": TAG}), "\\u202etxt.exe")
        self.shows("changes", *HOSTILE.values())
        self.shows("services", TAG, "<b>1</b>")
        self.start("rollout", "orders", "1.5.0", "--min-calls", "0")
        self.shows("service?name=orders", TAG, "nul␀line␊feed", "1.5.0 at 0 %")
        self.shows("access?who=billing", "group <b x=1", "billing - " + TAG)
        for page in ("topic?name=", "records?topic=", "service?name=", "group?id=", "access?who=", "topics?sort=", ""):
            self.shows(page + urllib.parse.quote(ALL), "In a terminal")
