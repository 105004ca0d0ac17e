"""Kafka Streams with a repartition topic, a store and a window store. Version 3.9 uses transactions v1."""
from . import jvm
from .trial import INPUT, OUTPUT, Trial, producing

WINDOWS, REPARTITION = "counter-hourly", "counter-keys-repartition"
CHANGELOGS = {"counter-counts-changelog": "compact", "counter-windows-changelog": "compact,delete"}


def run(site, exact, profile="streams"):
    program = jvm.program(profile, "StreamsCounter")
    site.topics.create(INPUT, OUTPUT, WINDOWS)
    settings = site.settings("Kafka Streams") | {
        "state.dir": site.directory / "state", "statestore.cache.max.bytes": 0, "commit.interval.ms": 300, "repartition.purge.interval.ms": 1000,
        "group.instance.id": "only"}  # a static member need not wait for the session of the killed one
    file = site.write_settings("streams", settings if exact else settings | {"processing.guarantee": "at_least_once"})
    trial = Trial(site, lambda: [*program, file], producing(site.topics, INPUT))
    trial.survive(CHANGELOGS)
    for topic in (OUTPUT, WINDOWS):
        trial.check_output(topic, exact)
    assert {topic: site.topics.policy(topic) for topic in CHANGELOGS} == CHANGELOGS
    site.until(lambda: 1 not in trial.values(REPARTITION)["quiet"], "Streams deletes the records that it has processed")
