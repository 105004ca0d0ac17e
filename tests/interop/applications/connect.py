"""A distributed worker of Connect, in which Debezium follows PostgreSQL and routes the rows of an outbox.

The connector is posted once. After each kill the worker finds it and its position in the compacted topics.
"""
import json

from consul_trial import free_port

from . import jvm, manual, rest
from .postgres import Postgres
from .trial import Trial

HEADING, EVENTS = "Connect and Debezium", "outbox.event.order"
OFFSETS, CONFIGS, STATUS = "connect-offsets", "connect-configs", "connect-status"
TABLE = "create table outbox (id uuid primary key default gen_random_uuid(), aggregatetype text, aggregateid text, payload jsonb);"
# The successor of a killed worker gets its tasks after seconds, and not after five minutes.
QUICK_WORKER = {"session.timeout.ms": 6000, "heartbeat.interval.ms": 1000, "scheduled.rebalance.max.delay.ms": 0,
                "producer.transaction.timeout.ms": 25_000, "offset.flush.interval.ms": 500, "plugin.discovery": "service_load"}


def run(site, exact):
    program = jvm.java(f"{jvm.libraries('connect')}:{jvm.libraries('debezium')}", "org.apache.kafka.connect.cli.ConnectDistributed")
    database, port = Postgres(site), free_port()
    database.send(TABLE)
    settings = site.settings(HEADING) | QUICK_WORKER | {"listeners": f"http://127.0.0.1:{port}"}
    connector = json.loads(*manual.blocks(manual.APPLICATIONS, HEADING, "json")) | {"database.hostname": "127.0.0.1", "database.port": database.port}
    if not exact:
        del settings["exactly.once.source.support"], connector["exactly.once.support"]
    file = site.write_settings("worker", settings)

    def insert(key, value):
        database.send(f"insert into outbox values (default, 'order', '{key}', '{value}');")

    trial = Trial(site, lambda: [*program, file], insert, EVENTS)
    rest.call(site, port, "PUT", "/connectors/shop/config", connector)
    trial.continues("on its snapshot")
    for _ in range(3):  # each call replaces a record of CONFIGS
        rest.call(site, port, "PUT", "/connectors/shop/resume")
    trial.survive([OFFSETS], [CONFIGS, STATUS])
    trial.check_output(EVENTS, exact)
    assert trial.values(EVENTS)["quiet"] == trial.feed.sent["quiet"], "Debezium has lost its position, and taken another snapshot"
    assert rest.call(site, port, "GET", "/connectors/shop/config") == connector | {"name": "shop"}
    assert [site.topics.policy(topic) for topic in (OFFSETS, CONFIGS, STATUS)] == ["compact"] * 3
