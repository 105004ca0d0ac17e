"""The shop's own test: sluice sandbox -f shop.yaml -- pytest

Each service logs in as its user of shop.yaml, so a missing right fails here, and the sandbox prints its line.
"""
import json
import urllib.error
from typing import Any

import pytest

from shop import Shop, sluice


@pytest.fixture(scope="session")
def shop() -> Shop:
    return Shop().open()


def billed(topic: str, receipt: dict[str, str]) -> list[Any]:
    """Returns the records that billing has written to the topic for this order."""
    sluice("group", "wait", "billing", "--timeout", "120")
    return [json.loads(line) for line in sluice("consume", topic, "--grep", receipt["order"]).splitlines()]


def test_an_order_is_billed_once_and_the_ledger_adds_up(shop: Shop) -> None:
    receipt = shop.order("1@mail.example", "apples")
    assert [invoice["cents"] for invoice in billed("shop.invoices", receipt)] == [240]
    assert [entry["cents"] for entry in billed("shop.ledger", receipt)] == [240, -240]


def test_bad_orders_are_set_aside_and_block_nothing(shop: Shop) -> None:
    with pytest.raises(urllib.error.HTTPError, match="400"):
        shop.post("/orders", "item=apples")
    sluice("produce", "shop.orders", "no JSON")
    receipt = shop.order("2@mail.example", "unicorns")
    assert [order["item"] for order in billed("shop.refused", receipt)] == ["unicorns"]
    assert billed("shop.ledger", receipt) == []
    assert "no JSON" in sluice("consume", "shop.refused")


def test_a_new_price_needs_no_restart(shop: Shop) -> None:
    with pytest.raises(urllib.error.HTTPError, match="404"):
        shop.post("/price", "plums")
    sluice("config", "set", "price.plums=150", "--service", "billing")
    assert shop.wait_for("the price", lambda: shop.post("/price", "plums")) == 150
    assert billed("shop.invoices", shop.order("3@mail.example", "plums"))[0]["cents"] == 150


def test_a_nats_client_follows_the_invoices_and_answers_requests(shop: Shop) -> None:
    assert int(sluice("request", "sales.total", "6@mail.example")) == 0
    shop.order("6@mail.example", "apples")
    shop.order("6@mail.example", "pears")
    shop.wait_for("the sum", lambda: int(sluice("request", "sales.total", "6@mail.example")) == 550)


def test_a_mail_that_always_fails_is_kept_with_its_reason(shop: Shop) -> None:
    shop.order("4@full.example", "pears")
    shop.wait_for("the dead job", lambda: "the mailbox of 4@full.example is full" in sluice("queue", "peek", "mailer", "--dead"))


def test_a_trace_and_its_lines_lead_through_all_services(shop: Shop) -> None:
    trace = shop.order("5@mail.example", "pears")["trace"]

    def rows() -> list[tuple[int, str]]:
        return [(span["depth"], span["service"]) for span in json.loads(sluice("trace", trace, "--output", "json"))["spans"]]

    def writers() -> set[str]:
        return {json.loads(line)["service"] for line in sluice("logs", "--trace", trace, "--output", "json").splitlines()}

    shop.wait_for("the spans", lambda: rows() == [(0, "orders"), (1, "orders"), (2, "billing"), (3, "mailer")])
    shop.wait_for("the lines", lambda: writers() == {"orders", "billing", "mailer"})


def test_no_service_has_lacked_a_right(shop: Shop) -> None:
    assert json.loads(sluice("auth", "status", "--output", "json"))["denials"] == []
