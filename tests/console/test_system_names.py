"""Topics, Configuration and Changes show what the user has made, and hide how Sluice stores it."""
# mypy: disallow-untyped-defs
from browser import NARROW, WIDE
from native_client import ROOT
from test_looks import LooksTest

# The words of the first column that lie on more than one line.
BROKEN_WORDS = """
return [...document.querySelectorAll("[aria-label=Configuration] td:first-child")].flatMap((cell) => {
  const broken = [], texts = document.createTreeWalker(cell, NodeFilter.SHOW_TEXT), range = new Range();
  while (texts.nextNode())
    for (const word of texts.currentNode.data.matchAll(/[a-z]+/g)) {
      range.setStart(texts.currentNode, word.index);
      range.setEnd(texts.currentNode, word.index + word[0].length);
      if (range.getClientRects().length > 1) broken.push(word[0]);
    }
  return broken;
});
"""


class Shop(LooksTest):
    def setUp(self) -> None:
        super().setUp()
        self.ok("apply", "-f", str(ROOT / "client/examples/shop/shop.yaml"), SLUICE_BROKER=str(self.node.data))
        self.ok("bucket", "create", "scans")
        self.topic("otlp_logs.orders")
        self.topic("sluice-gateway-partners.access")

    def test_topics_have_their_queues_and_system_topics_are_one_click_away(self) -> None:
        self.topic("objects.lost")
        self.topic("sluice-gateways.news.of.the.warehouse.in.the.north.of.the.country")
        self.open("topics")
        self.page.sees("shop.invoices", "objects.lost", "sluice-gateways.news", without=["otlp_logs", "objects.scans", "partners"])
        self.page.find("a", "1 queue of shop.invoices")
        self.page.find("a", "0 queues of shop.orders")
        self.page.click("Show 4 system topics")
        self.page.sees("shop.invoices", "otlp_logs.orders", "objects.scans.index", "partners.access")
        self.check("shop-topics")
        self.page.click("Hide 4 system topics")
        self.page.sees(without=["otlp_logs"])
        self.page.fill("Filter", "otlp")
        self.page.sees("otlp_logs.orders")
        self.open("")
        self.page.click("Disk")
        self.page.sees("objects.scans.data")
        self.assertEqual(self.api.read("topics")["total"], 10, "scripts get all topics")
        self.assertEqual([topic["name"] for topic in self.api.read("topics", hide_system="true", offset=1, limit=1)["items"]], ["shop.invoices"])

    def test_the_configuration_hides_system_keys(self) -> None:
        self.open("config")
        self.page.sees("config/billing/price.apples", without=["apply/shop/list", "sluice-gateway/route"])
        self.page.click("Show 4 system keys")
        self.page.sees("apply/shop/list", "sluice-gateway/route/orders")

    def test_no_key_breaks_inside_a_word(self) -> None:
        self.ok("config", "set", "spring.datasource.hikari.connection.validation.timeout=" + "long value " * 30, "--service", "billing")
        self.open("config?system=true", "hikari")
        for width in (NARROW, WIDE):
            self.page.look(width, "light")
            self.assertEqual(self.page.run(BROKEN_WORDS), [], width)
        self.check("shop-config")
        self.open("config?service=billing", "Configuration of billing", "hikari")
        self.check("shop-config-of-service")

    def test_changes_name_what_the_user_has_changed(self) -> None:
        self.ok("service", "route", "orders", "--split", "1.5.*=10")
        self.ok("service", "route", "orders", "--split", "1.5.*=5", "--split", "*=995")
        self.ok("gateway", "webhook", "create", "acme", "--topic", "shop.orders", "--url", "https://acme.example/in")
        self.ok("topic", "alter", "objects.scans.data", "--set", "retention.ms=30d")
        self.ok("bucket", "delete", "scans", "--yes")
        self.open("changes")
        self.page.sees("created traffic split of orders (10 % to 1.5.*, 90 % to *)", "-> 0.5 % to 1.5.*, 99.5 % to *",
                       "created bucket scans (size 10.0 GiB)", "bucket scans: (default) -> lifetime 30 days", "removed bucket scans",
                       "created gateway route ledger (path /ledger; stream shop.ledger; public)", "created webhook acme (topic shop.orders;",
                       without=["route of", '{"', "objects.scans", "apply/shop", "created topic otlp", "webhook.acme"])
        self.check("shop-changes")
        self.page.click("Show")
        self.page.sees("created topic objects.scans.index")
        self.page.click("Next")
        self.page.sees("apply/shop/list")
        self.page.click("Hide 6 system changes")
        self.page.fill("Filter", "traffic split")
        self.page.sees("10 % to", without=["bucket scans"])
        self.consul().register("orders", "orders-1", Port=8080)
        self.open("service?name=orders", "Traffic split", "sluice service describe orders")

    def test_changes_by_hand_to_system_names_stay_visible(self) -> None:
        self.ok("topic", "alter", "objects.scans.data", "--set", "segment.bytes=33554432")
        self.ok("topic", "delete", "otlp_logs.orders", "--yes")
        self.topic("objects.plain.data")
        self.topic("objects.plain.index")
        self.api.post("settings/write", key="sluice-gateway/route/bad", value="[no route")
        self.open("changes", "-> segment.bytes=33554432", "removed topic otlp_logs.orders", "created topic objects.plain.data",
                  "created topic objects.plain.index", "sluice-gateway/route/bad: (unset) -> [no route")
