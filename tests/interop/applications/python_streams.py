"""Quix Streams and Faust count in a store that has a compacted changelog."""
import json

from builds import HERE, interpreter

from .trial import INPUT, OUTPUT, Trial, producing

FOLDER = "applications/python"


def count(site, script, arguments, changelog, exact):
    command = [interpreter(FOLDER), "-B", HERE / FOLDER / script, *arguments]
    site.topics.create(INPUT, OUTPUT)
    trial = Trial(site, lambda: command, producing(site.topics, INPUT))
    trial.survive([changelog])
    trial.check_output(OUTPUT, exact)


def quix(site, exact):
    arguments = [json.dumps(site.settings("Quix Streams and Faust")), "exactly-once" if exact else "at-least-once"]
    count(site, "quix_counter.py", arguments, "changelog__quix--orders--default", exact)


def faust(site):
    count(site, "faust_counter.py", [site.address], "faust-counts-changelog", exact=False)
