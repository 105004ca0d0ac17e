#!/usr/bin/python3
"""Mails one invoice. It needs no client: `sluice work` runs it for each job, with the invoice as its input.

An exit status of 0 finishes the job. After a failure the queue tries again, and keeps standard error as the reason.
"""
import json
import os
import sys
import time

from spans import CONSUMER, Span


def send_mail(address: str) -> None:
    """Stands for a mail server. `sluice service run` makes the variable from the setting send.seconds."""
    time.sleep(float(os.environ.get("SEND_SECONDS", 0)))
    if address.endswith("@full.example"):
        raise OSError(f"the mailbox of {address} is full")


if __name__ == "__main__":
    try:
        with Span("send mail", CONSUMER, os.environ.get("TRACEPARENT")) as span:
            span.name_record(*os.environ["SLUICE_JOB"].split("/"))
            invoice = json.load(sys.stdin)
            send_mail(invoice["customer"])
            span.log("info", f"mailed an invoice to {invoice['customer']}")
    except OSError as error:
        sys.exit(str(error))
