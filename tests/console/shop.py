"""The topics, groups, services and settings of a small shop."""
import json

BROKEN = '{"order":17,"total":-1,"customer":73314510714175489}'


def stock(test):
    """The group billing stands before the broken record, at offset 120 of partition 3."""
    test.topic("payments", "--partitions", "4")
    for partition in range(4):
        test.send_records("payments", *({"key": str(100 + nth), "value": json.dumps({"order": 100 + nth, "total": 5 + nth % 90})}
                                        for nth in range(120)), flags=("--partition", str(partition)))
        test.set_position("billing", "payments", 120, partition)
    test.send_records("payments", {"key": "17", "value": BROKEN, "headers": [{"name": "trace", "value": "00-4bf92f35"}]},
                      *[{"key": "18", "value": '{"order":18,"total":12}'}] * 40, flags=("--partition", "3"))
    test.send_lines("orders", *(f"order {nth}" for nth in range(30)))
    test.ok("consume", "orders", "--group", "shipping")
    test.ok("config", "set", "log.level=info", "db.pool=16")
    test.ok("config", "set", "db.pool=64", "--service", "orders", "--profile", "prod")
    test.ok("config", "set", "db.pool=8", "--service", "orders", "--profile", "prod", "--comment", "sale is over")
    for nth, version in enumerate(("1.4.2", "1.4.2", "1.5.0")):
        test.consul().register("orders", f"orders-{nth}", Address=f"10.0.0.{nth + 1}", Port=8080, Meta={"version": version},
                               Check={"TTL": "1h", "Status": "passing"})


def stock_queues(test):
    """The queue mailer has 4 done jobs, 2 dead ones, 1 that waits, 1 that runs and 2 that are ready. The queue invoices has no worker."""
    def send(*names, flags=()):
        test.send_records("mail", *({"key": name, "value": json.dumps({"to": name + "@example.com", "template": "welcome"})} for name in names), flags=flags)
    test.topic("mail", "--partitions", "1")
    send("ann", "bob", "cleo", "dan")
    test.work_off("mail", "mailer")
    send("eve", "finn")
    test.work_off("mail", "mailer", 65, "550 no such user")
    send("gus", flags=("--delay", "3d"))
    send("hal", "ida", "jo")
    test.hanging_worker("mail", "mailer")
    test.ok("queue", "create", "invoices", "--topic", "mail")
