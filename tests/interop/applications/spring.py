"""A listener of Spring Kafka, whose container commits its output and its positions in one transaction."""
from . import jvm
from .trial import INPUT, LATEST, OUTPUT, Trial, by_key, producing


def run(site):
    program = jvm.program("spring", "SpringCopier")
    site.topics.create(INPUT, OUTPUT)
    site.topics.create(LATEST, policy="compact")
    file = site.write_settings("spring", site.settings("Spring Kafka") | {"auto.offset.reset": "earliest", "group.instance.id": "only"})
    trial = Trial(site, lambda: [*program, file], producing(site.topics, INPUT))
    trial.survive([LATEST])
    trial.check_output(OUTPUT, exact=True)
    trial.check_last_values(LATEST)
    assert by_key(site.topics.read(OUTPUT, {"isolation.level": "read_uncommitted"})) != trial.feed.sent, "no transaction was aborted"
