#!/usr/bin/env python3
"""Fails on an include that looks up, on a link in a Markdown file without a target, on a short manual that is too long,
and on a guarantee whose test is gone.

A folder may include the folders above it in ORDER. Folders in one line must not include each other. Listeners may use
the broker only through broker/api. Only broker/raft may include <raft.h>, and only protocol/transport/net may include Asio. The
public headers of the client library may include the standard library and each other, and one of them Asio. The other
clients use the library only through these headers, as users' programs do. SEES lists what else each may include.
Owner: the map in docs/internals/architecture.md.
"""
import os
import re
import subprocess
import sys

from budgets import check_budgets
from guarantees import check_guarantees
from links import check_links

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
ORDER = [
    ["protocol/base"],
    ["protocol/platform"],
    ["protocol/kafka", "protocol/native", "protocol/sasl"],
    ["protocol/peer"],
    ["protocol/transport/net"],
    ["protocol/transport/web", "protocol/transport/process"],
    ["protocol/gateway"],
    ["storage/io"],
    ["storage/journal", "storage/log", "storage/objects", "storage/sim"],
    ["storage/s3"],
    ["broker/core"],
    ["broker/raft"],
    ["broker/group"],
    ["broker/archive", "broker/shard"],
    ["broker/api"],
    ["broker/service"],
    ["broker/connection"],
    ["broker/kafka", "broker/native", "broker/dns"],
    ["broker/peer"],
    ["broker/http"],
    ["broker/app"],
    ["client"],
    ["client/images", "client/telemetry"],
    ["client/gateway", "client/agent"],
    ["client/cli"],
]
LEVEL = {folder: level for level, folders in enumerate(ORDER) for folder in folders}
# The parts of these folders have an order of their own. Files that it does not name lie below all parts.
PARTS = {
    "client/agent": [["process"], ["capture", "xds"], ["mesh"], ["supervisor"]],
    "broker/service": [["cluster", "requests"], ["archive", "balance", "records", "tables"], ["access", "locks", "nodes", "registry", "topics"],
                       ["groups", "subscriptions"], ["spool", "transactions"], ["recovery", "work"], ["jobs"], ["queues"], ["shard_services"], ["shard_services_paths"], ["search"], ["console"]],
    "client/cli": [["base"], ["verbs"], ["bench", "config", "groups", "key_value", "locks", "owners", "records", "telemetry"],
                   ["objects", "queues", "services", "traces"], ["auth", "images", "logs", "mesh", "rollout", "run", "topics"],
                   ["gateway"], ["backup", "cluster"], ["apply"], ["sandbox"], ["completion"], ["table", "main"]],
    "client/gateway": [["definitions", "exports"], ["base"], ["alerts", "logins"], ["metering"], ["visits"], ["targets", "streams"], ["webhooks"],
                       ["routing", "presence"], ["nats", "otlp", "outcomes", "registry"], ["gateway"], ["program"]],
}
PART_LEVEL = {f"{folder}/{part}": level for folder, order in PARTS.items() for level, parts in enumerate(order) for part in parts}
ALONE = {"raft.h": "broker/raft", "asio.hpp": "protocol/transport/net", "asio/": "protocol/transport/net", "liburing.h": "storage/io",
         "openssl/ssl.h": "protocol/transport/net",
         "CLI/": ("broker/app", "client/gateway", "client/cli"), "cjose/": "protocol/sasl", "curl/": ("protocol/transport/web", "storage/s3"), "pugixml.hpp": "storage/s3",
         "nlohmann/": ("protocol/sasl", "protocol/gateway", "storage/s3", "broker/core", "broker/app", "broker/http", "client/images", "client/gateway", "client/agent", "client/cli"),
         "toml++/": "broker/app",
         "prometheus/": ("broker/http", "client/gateway"), "re2/": ("broker/core", "broker/service", "broker/http"),
         "simdjson.h": ("broker/core", "client/agent", "client/cli"), "llhttp.h": "protocol/transport/web", "uriparser/": "protocol/transport/web", "nghttp2/": ("protocol/transport/web", "broker/http"),
         "ldns/": "broker/dns", "yaml.h": "client/cli", "protozero/": ("client/telemetry", "client/gateway", "client/agent"), "google/protobuf/": "client/gateway"}
BEHIND_THE_API = ("broker/raft", "broker/group", "broker/archive", "broker/shard", "broker/service")
LISTENERS = ("broker/connection", "broker/dns", "broker/kafka", "broker/native")
PUBLIC = "client/include/"
EXAMPLES = "client/examples/"
PLAIN = ("protocol/base/", "protocol/platform/")
# These folders may include only themselves, the library's public headers, and the folders that are listed for them.
SEES = {
    "client/core/": (*PLAIN, "protocol/native/", "protocol/transport/net/"),
    "client/images/": PLAIN,
    "client/telemetry/": PLAIN,
    "client/gateway/": (*PLAIN, "protocol/sasl/", "protocol/gateway/", "protocol/transport/", "broker/core/access/", "client/images/", "client/telemetry/"),
    "client/agent/": (*PLAIN, "protocol/native/connection_line.h", "protocol/transport/net/", "protocol/transport/web/", "client/telemetry/"),
    "client/cli/": (*PLAIN, "protocol/sasl/", "protocol/gateway/", "protocol/native/connection_line.h", "broker/core/", "client/images/", "client/telemetry/",
                    "client/gateway/definitions/", "client/agent/"),
}
# The gateway and the command line may share pure rules of broker/core, but no more headers than this.
MOST_SHARED_RULES = 18
PUBLIC_WITH_ASIO = PUBLIC + "sluice/awaitable.h"


def folder_of(path):
    return max((f for f in LEVEL if path.startswith(f + "/")), key=len, default=None)


def part_of(path):
    """Returns the path up to its subfolder, or up to the ending of a top-level file."""
    return "/".join(re.split(r"[/.]", path)[:3])


def sources():
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard", "*.h", "*.cc", "*.c", ":!*.pb.*"], cwd=ROOT,
                            capture_output=True, text=True, check=True).stdout.split()
    return [path for path in listed if folder_of(path) and os.path.exists(os.path.join(ROOT, path))]


def check_includes(path):
    problems = []
    mine = folder_of(path)
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        for number, line in enumerate(file, 1):
            match = re.match(r'\s*#\s*include\s*([<"])([^>"]+)[>"]', line)
            if not match:
                continue
            quoted, name = match.group(1) == '"', match.group(2)
            theirs = folder_of(name)
            if theirs and theirs != mine and LEVEL[theirs] >= LEVEL[mine]:
                problems.append(f"{path}:{number}: {mine} may not include {theirs}: it does not stand above it")
            part, used = part_of(path), part_of(name)
            if theirs == mine and used in PART_LEVEL and used != part and PART_LEVEL[used] >= PART_LEVEL.get(part, -1):
                problems.append(f"{path}:{number}: {part} may not include {used}: it does not stand above it")
            if theirs in BEHIND_THE_API and mine in LISTENERS:
                problems.append(f"{path}:{number}: {mine} sees the broker through broker/api, not {theirs}")
            base = os.path.dirname(path) if path.startswith(EXAMPLES) else ""  # users copy an example's folder
            if quoted and not theirs and not os.path.exists(os.path.join(ROOT, base, name)):
                problems.append(f"{path}:{number}: \"{name}\" is not a full path from the root")
            if path.startswith(PUBLIC) and (quoted or re.search(r"[/.]", name.removeprefix("sluice/").removesuffix(".h"))):
                if path != PUBLIC_WITH_ASIO or not name.startswith("asio"):
                    problems.append(f"{path}:{number}: a public header may not include {name}")
            for folder, seen in SEES.items():
                if path.startswith(folder) and theirs and not name.startswith((folder, *seen)):
                    problems.append(f"{path}:{number}: {folder} may not include {name}; SEES lists what it may")
            for start, only in () if path.startswith(EXAMPLES) else ALONE.items():
                if not quoted and name.startswith(start) and mine not in (only if isinstance(only, tuple) else (only,)) and path != PUBLIC_WITH_ASIO:
                    problems.append(f"{path}:{number}: <{name}> is for {only} alone")
    return problems


def check_fmt(path: str) -> list[str]:
    """Debian's fmt accepts includes that later versions refuse."""
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        text = file.read()
    if "<fmt/core.h>" in text:
        return [f"{path}: include <fmt/format.h>, because <fmt/core.h> of fmt 12 lacks fmt::format"]
    if "fmt::join" in text and "<fmt/ranges.h>" not in text:
        return [f"{path}: include <fmt/ranges.h>, which has fmt::join since fmt 11"]
    return []


def check_shared_rules(paths: list[str]) -> list[str]:
    shared = set()
    for path in paths:
        if path.startswith(tuple(SEES)):
            with open(os.path.join(ROOT, path), encoding="utf-8") as file:
                shared |= set(re.findall(r'^#include "(broker/core/.*)"', file.read(), re.MULTILINE))
    if len(shared) <= MOST_SHARED_RULES:
        return []
    return [f"the clients include {len(shared)} headers of broker/core, and may include {MOST_SHARED_RULES}. "
            f"Move one to protocol/platform: {', '.join(sorted(shared))}"]


def main():
    problems = [p for path in sources() for p in check_includes(path) + check_fmt(path)] + check_shared_rules(sources())
    problems += check_links(ROOT) + check_budgets(ROOT) + check_guarantees(ROOT)
    for problem in problems:
        print(problem, file=sys.stderr)
    print(f"structure: {len(sources())} files, {len(problems)} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
