#!/usr/bin/python3
"""Fails if a call, an argument or a field of a release's openapi.json has vanished, or has changed its type.

The releases' tests run with today's file, so they can't notice that. It needs the releases' commits.
"""
import json
import re
import subprocess
import sys

sys.dont_write_bytecode = True
from releases import ROOT, VERSIONS  # noqa: E402

FILE = "broker/http/api/openapi.json"
# Release 0.3.0 has corrected these fields of 0.2.0: an unknown value is null (docs/reference/corrected-results.md).
BECAME_NULLABLE = re.compile(r"0\.2\.0: GET /(?:topics?|groups?) .*\.(?:\w+_per_second|records|bytes|lag|cause\.\w+) was \[('\w+')\], and is \[('null', \1|\1, 'null')\]")


def fields(api):
    """Returns the set of types at each place of each call. A place without a type has an empty set."""
    found = {}

    def walk(node, place, within):
        if (reference := node.get("$ref")) and reference not in within:
            target = api
            for name in reference.split("/")[1:]:
                target = target[name]
            walk(target, place, within | {reference})
        types = node.get("type", [])
        found.setdefault(place, set()).update([types] if isinstance(types, str) else types, ["null"] * bool(node.get("nullable")))
        below = [(f"{place}.{name}", one) for name, one in node.get("properties", {}).items()]
        below += [(f"{place}[]", node.get(key)) for key in ("items", "additionalProperties")]
        below += [(place, one) for key in ("allOf", "oneOf", "anyOf") for one in node.get(key, [])]
        below += [(place, one) for one in (node.get("schema"), *node.get("content", {}).values())]
        below += [(f"{place} {status}", one) for status, one in node.get("responses", {}).items()]
        below += [(f"{place} body", node.get("requestBody"))] + [(f"{place} argument ", one) for one in node.get("parameters", [])]
        for where, one in below:
            if isinstance(one, dict):
                walk(one, where + name_of(one) if where.endswith(" ") else where, within)

    def name_of(parameter):
        return parameter.get("name") or api["components"]["parameters"][parameter["$ref"].rpartition("/")[2]]["name"]

    for path, calls in api["paths"].items():
        for method, call in calls.items():
            walk(call if isinstance(call, dict) else {method: call}, f"{method.upper()} {path}", frozenset())
    return found


def losses(released, today):
    now = fields(today)
    return [f"{place} is gone" if place not in now else f"{place} was {sorted(types)}, and is {sorted(now[place])}"
            for place, types in fields(released).items() if now.get(place) != types and (types or place not in now)]


def main():
    today, problems = json.loads((ROOT / FILE).read_text()), []
    for release in list(VERSIONS)[1:]:  # the first one has no console
        text = subprocess.run(["git", "show", f"{release}:{FILE}"], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
        problems += [f"{VERSIONS[release]}: {loss}" for loss in losses(json.loads(text), today)]
    problems = [problem for problem in problems if not BECAME_NULLABLE.fullmatch(problem)]
    print(*problems, f"openapi: {len(problems)} fields of releases are gone or changed", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
