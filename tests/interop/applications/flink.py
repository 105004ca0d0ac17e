"""A job of Flink with two sinks that write exactly once. Their transactions have Flink's default timeout of an hour.

After a kill the job continues from its last checkpoint. A new producer then commits that checkpoint's transactions, and the
later ones are aborted. A forgotten one would hold back the output for an hour.
"""
from . import jvm
from .trial import INPUT, LATEST, OUTPUT, Trial, producing


def run(site, naming):
    program, checkpoints = jvm.program("flink", "FlinkCounter"), site.directory / "checkpoints"
    site.topics.create(INPUT, OUTPUT)
    site.topics.create(LATEST, policy="compact")
    file = site.write_settings("flink", site.settings("Flink"))

    def command():
        complete = sorted(checkpoints.glob("*/chk-*/_metadata"), key=lambda path: int(path.parent.name.removeprefix("chk-")))
        return [*program, file, naming, checkpoints.as_uri(), *complete[-1:]]

    trial = Trial(site, command, producing(site.topics, INPUT))
    trial.survive([LATEST])
    trial.check_output(OUTPUT, exact=True)
    trial.check_last_values(LATEST)
