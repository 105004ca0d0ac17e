#!/usr/bin/env python3
"""Writes the generated pages of docs/reference: reference.py DIRECTORY_OF_THE_PROGRAMS

Settings and verbs come from the programs' help. Metrics come from the sources, because a broker serves only the families that have
a value. tests/process/test_manual.py checks that the pages are current, and compares the metrics with those of a broker.
"""
# mypy: disallow-untyped-defs
import pathlib
import re
import subprocess
import sys
from typing import Iterable, Iterator, NamedTuple

ROOT = pathlib.Path(__file__).resolve().parents[1]
STRING = r'"((?:[^"\\]|\\.)*)"'
FAMILY = re.compile(rf'(?P<table>\w*)[{{(]?\s*"(?P<name>(?:sluice|process)_\w+)",\s*(?P<help>(?:{STRING}\s*)+)(?:,\s*(?P<type>[\w:]+))?')
FUNCTION = re.compile(r"^\w[^\n(=]* (\w+)\([^{;]*\{\n.*?^\}", re.MULTILINE | re.DOTALL)

SETTINGS = """# Settings of the broker

[Changing settings](../operate/settings.md) says where they go. Topics have [settings of their own](kafka-api.md#topic-settings).
"""
METRICS = """# Metrics

[Monitoring](../operate/monitoring.md) says how to get them, and which deserve an alert. A metric without a value is absent. Sum over
the label `shard` for the node's total. Metrics with the label `partition` need `?partitions=1`, which is too large for every scrape.
The gateway and its registry have [their own metrics](gateway.md#metrics).
"""
VERBS = """# Verbs of the command line

`sluice help VERB` and `man sluice-VERB` explain each flag, with examples. [The command line](cli.md) has what all verbs share.
"""


class Metric(NamedTuple):
    name: str
    type: str
    labels: list[str]
    help: str


def output(*command: str | pathlib.Path) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


def code(*words: str) -> str:
    return " ".join(f"`{word}`" for word in words if word)


def page(opening: str, columns: list[str], rows: Iterable[list[str]]) -> str:
    head, *body = ("| " + " | ".join(cell.replace("|", "\\|") for cell in row) + " |\n" for row in [columns, *rows])
    return f"{opening}\n`./dev reference` writes this page.\n\n{head}{'|---' * len(columns)}|\n{''.join(body)}"


def settings(sluiced: pathlib.Path) -> Iterator[list[str]]:
    for line in section(output(sluiced, "--help"), "Settings .*").splitlines():
        name, text = line.split(maxsplit=1)
        meaning, default = text.removesuffix("]").rsplit(" [", 1)
        yield [code(name), code(default), meaning]


def section(help_text: str, title: str) -> str:
    """The indented lines below each title that matches a regular expression."""
    return "".join(re.findall(rf"^{title}\n((?:  .*\n)+)", help_text, re.MULTILINE))


def verbs(sluice: pathlib.Path, *path: str) -> Iterator[list[str]]:
    """The rows of a verb and of all verbs below it."""
    text = output(sluice, *path, "--help")
    summary, usage = (" ".join(part.split()) for part in text.split("\n\n")[:2])
    if "VERB" not in usage.split():
        flags = re.findall(r"^  (--[\w-]+)", section(text, "Flags"), re.MULTILINE)
        yield [code(usage.removeprefix("sluice ").replace(" [FLAGS]", "")), summary.split(": ", 1)[1], code(*flags)]
    for verb in re.findall(r"^  ([\w-]+)", section(text, "(?:Verbs|Messaging|Platform|Cluster)"), re.MULTILINE):
        yield from verbs(sluice, *path, verb)


def labels_of(family: re.Match[str], functions: dict[str, str]) -> list[str]:
    """The labels that the family's function adds, or the functions that it calls."""
    if family["table"] in ("ShardMetric", "TimeMetric"):
        return ["shard"]
    if family["name"].startswith("sluice_partition_"):
        return ["topic", "partition"]
    if family["table"] == "BalanceMetric":
        return list(dict.fromkeys(re.findall(r'\{\{"(\w+)",', functions.get(family["type"], ""))))
    own = next((body for body in functions.values() if f'"{family["name"]}"' in body), "")
    called = "".join(body for name, body in functions.items() if re.search(rf"(?<![.\w]){name}\(", own))
    return list(dict.fromkeys(re.findall(r'\{"(?!sluice_)(\w+)",', called)))


def type_of(family: re.Match[str]) -> str:
    if family["table"] == "TimeMetric" or "Histogram" in (family["type"] or ""):
        return "histogram"
    return "counter" if family["name"].endswith("_total") else "gauge"


def metrics() -> list[Metric]:
    found = []
    for path in (ROOT / "broker/http").rglob("*.cc"):
        source = path.read_text(encoding="utf-8")
        functions = {function[1]: function[0] for function in FUNCTION.finditer(source)}
        for family in FAMILY.finditer(source):
            help_text = "".join(re.findall(STRING, family["help"])).replace('\\"', '"')
            found.append(Metric(family["name"], type_of(family), labels_of(family, functions), help_text))
    return sorted(found)


def pages(programs: pathlib.Path) -> dict[pathlib.Path, str]:
    metric_rows = ([code(one.name + ("{" + ",".join(one.labels) + "}" if one.labels else "")), one.type, one.help] for one in metrics())
    return {ROOT / "docs/reference/settings.md": page(SETTINGS, ["setting", "default", "meaning"], settings(programs / "sluiced")),
            ROOT / "docs/reference/metrics.md": page(METRICS, ["metric", "type", "meaning"], metric_rows),
            ROOT / "docs/reference/verbs.md": page(VERBS, ["`sluice` ...", "what it does", "flags"], verbs(programs / "sluice"))}


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    for path, text in pages(pathlib.Path(sys.argv[1]).resolve()).items():
        path.write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
