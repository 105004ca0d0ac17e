"""Kafka's applications, unmodified, through kills and compaction (`./dev interop applications`).

Each application has a module. trial.py has their common scenario, and site.py the brokers.
"""
import functools
import typing

from members import BUILDERS

from . import connect, flink, karapace, mirror_maker, python_streams, readers, spring, streams, transactions
from .site import GUARDED, ONE, THREE, Shape

OPEN, WITH_RIGHTS = (ONE, THREE), (GUARDED, THREE)


class Check(typing.NamedTuple):
    title: str
    shape: Shape
    run: typing.Callable  # takes a Site


def on(shapes, name, function, **options):
    return [Check(f"{name}/{shape.name}", shape, functools.partial(function, **options)) for shape in shapes]


CHECKS = [
    *on(OPEN, "streams-at-least-once", streams.run, exact=False),
    *on((ONE, GUARDED, THREE), "streams-exactly-once", streams.run, exact=True),
    *on(OPEN, "streams-3.9", streams.run, exact=True, profile="streams-3"),
    *on(OPEN, "connect-at-least-once", connect.run, exact=False),
    *on(WITH_RIGHTS, "connect-exactly-once", connect.run, exact=True),
    *on(OPEN, "mirror-maker-at-least-once", mirror_maker.run, exact=False),
    *on(WITH_RIGHTS, "mirror-maker-exactly-once", mirror_maker.run, exact=True),
    *on(WITH_RIGHTS, "karapace", karapace.run),
    *on(OPEN, "quix-at-least-once", python_streams.quix, exact=False),
    *on(WITH_RIGHTS, "quix-exactly-once", python_streams.quix, exact=True),
    *on(OPEN, "faust", python_streams.faust),
    *on(WITH_RIGHTS, "spring", spring.run),
    *on(OPEN, "flink-incrementing", flink.run, naming="INCREMENTING"),
    *on(WITH_RIGHTS, "flink-pooling", flink.run, naming="POOLING"),
    *on((ONE,), "readers-debian", readers.debian),
    *(check for language in BUILDERS for check in on((ONE,), f"readers-{language}", readers.of_language, language=language)),
    *on(OPEN, "writers", transactions.writers),
    *on(OPEN, "kafka-transactions", transactions.tool),
]
