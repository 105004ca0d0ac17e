#!/usr/bin/python3
"""Adds up each customer's invoices since its own start, and answers requests for the sums. It uses an ordinary NATS client."""
import asyncio
import collections
import json
import os

import nats
from nats.aio.msg import Msg

cents: collections.Counter[bytes] = collections.Counter()  # by customer


async def add_invoice(message: Msg) -> None:
    invoice = json.loads(message.data)
    cents[invoice["customer"].encode()] += invoice["cents"]


async def tell_total(request: Msg) -> None:
    await request.respond(b"%d\n" % cents[request.data])


async def main() -> None:
    client = await nats.connect(os.environ["NATS_URL"], name="sales", max_reconnect_attempts=-1,
                                user=os.environ["SLUICE_USER"], password=os.environ["SLUICE_SECRET"])
    await client.subscribe("shop.invoices", cb=add_invoice)  # this subject is a topic
    await client.flush()
    await client.subscribe("sales.total", queue="sales", cb=tell_total)  # the queue group lets C++ and `sluice request` call it
    await asyncio.Event().wait()


if __name__ == "__main__":
    asyncio.run(main())
