#!/usr/bin/env python3
"""Fails on an include that looks up, and on a link in a Markdown file without a target.

A folder may include the folders above it in ORDER. Folders in one line must not include each other. Listeners may use
the broker only through broker/api. Only broker/raft may include <raft.h>, and only protocol/transport/net may include Asio. The
public headers of the client library may include the standard library and each other, and one of them Asio. The command
line uses only these public headers, as users' programs do. CLI_SEES lists the exceptions, such as the histogram, the
comparison of words, and the record batches of which a backup is made. LIBRARY_SEES lists what the library may include.
Owner: the map in docs/internals/architecture.md.
"""
import os
import re
import subprocess
import sys

from links import check_links

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
ORDER = [
    ["protocol/base"],
    ["protocol/platform"],
    ["protocol/kafka", "protocol/native", "protocol/sasl"],
    ["protocol/peer"],
    ["protocol/transport/net"],
    ["protocol/transport/web", "protocol/transport/process"],
    ["storage/io"],
    ["storage/journal", "storage/log", "storage/sim"],
    ["broker/core"],
    ["broker/raft"],
    ["broker/group"],
    ["broker/shard"],
    ["broker/api"],
    ["broker/service"],
    ["broker/connection"],
    ["broker/kafka", "broker/native", "broker/dns"],
    ["broker/peer"],
    ["broker/http"],
    ["broker/app"],
    ["client"],
    ["client/images", "client/telemetry"],
    ["client/gateway"],
    ["client/cli"],
]
LEVEL = {folder: level for level, folders in enumerate(ORDER) for folder in folders}
# The parts of these folders have an order of their own. Files that it does not name lie below all parts.
PARTS = {
    "broker/service": [["cluster", "requests"], ["balance", "records", "tables"], ["access", "locks", "nodes", "registry", "topics"],
                       ["groups", "subscriptions"], ["spool", "transactions"], ["work"], ["jobs"], ["queues"], ["shard_services"], ["search"], ["console"]],
    "client/gateway": [["definitions", "exports"], ["base"], ["alerts", "logins"], ["metering"], ["visits"], ["targets", "streams"], ["webhooks"],
                       ["routing", "presence"], ["otlp", "registry"], ["gateway"], ["program"]],
}
PART_LEVEL = {f"{folder}/{part}": level for folder, order in PARTS.items() for level, parts in enumerate(order) for part in parts}
ALONE = {"raft.h": "broker/raft", "asio.hpp": "protocol/transport/net", "asio/": "protocol/transport/net", "liburing.h": "storage/io",
         "openssl/ssl.h": "protocol/transport/net",
         "CLI/": ("broker/app", "client/gateway", "client/cli"), "cjose/": "protocol/sasl",
         "nlohmann/": ("protocol/sasl", "broker/core", "broker/app", "broker/http", "client/images", "client/gateway", "client/cli"),
         "toml++/": "broker/app",
         "prometheus/": ("broker/http", "client/gateway"), "re2/": ("broker/core", "broker/service", "broker/http"),
         "simdjson.h": ("broker/core", "client/cli"), "llhttp.h": "protocol/transport/web", "uriparser/": "protocol/transport/web", "nghttp2/": ("protocol/transport/web", "broker/http"),
         "ldns/": "broker/dns", "yaml.h": "client/cli", "protozero/": ("client/gateway", "client/cli"), "google/protobuf/": "client/gateway"}
BEHIND_THE_API = ("broker/raft", "broker/group", "broker/shard", "broker/service")
LISTENERS = ("broker/connection", "broker/dns", "broker/kafka", "broker/native")
PUBLIC = "client/include/"
EXAMPLES = "client/examples/"
CLI = "client/cli"
CLI_SEES = (CLI + "/", "client/gateway/definitions/", "client/images/", "client/telemetry/", "protocol/sasl/", "protocol/native/connection_line.h", "broker/core/access/rows.h",
            "broker/core/console/changes.h", "broker/core/topics/topic_defaults.h", "broker/core/console/record_filter.h", "broker/core/console/phrases.h",
            "broker/core/access/image_rights.h", "broker/core/access/issuer_rows.h", "broker/core/request_figures.h", "broker/core/topics/schema_rows.h",
            "broker/core/cluster/cluster_view.h", "broker/core/tables/tables.h", "broker/core/topics/telemetry_share.h", "broker/core/topics/topic_settings.h",
            "broker/core/queues/queue_plan.h", "broker/core/queues/queue_rows.h", "broker/core/queues/queue_settings.h",
            "protocol/base/base64.h", "protocol/base/crc32c.h", "protocol/base/histogram.h", "protocol/base/record_batch.h",
            "protocol/base/partitioner.h", "protocol/platform/mesh_choice.h", "protocol/platform/route_choice.h", "protocol/base/shell_word.h", "protocol/base/size_text.h",
            "protocol/platform/setting_lists.h", "protocol/platform/job_id.h", "protocol/platform/reserved_topics.h", "protocol/base/rounded_wait.h",
            "protocol/base/saved_text.h", "protocol/platform/setting_name.h", "protocol/base/topic_pattern.h", "protocol/base/clock.h", "protocol/platform/label.h",
            "protocol/platform/bucket_names.h", "protocol/platform/bucket_settings.h", "protocol/platform/image_rows.h", "protocol/platform/object_row.h",
            "protocol/platform/refusal_mark.h", "protocol/platform/setting_units.h", "protocol/base/utf8.h", "protocol/base/words.h")
# The agent of the mesh is also a server.
AGENT = CLI + "/mesh/"
AGENT_SEES = CLI_SEES + ("protocol/platform/check_text.h", "protocol/transport/net/", "protocol/transport/web/")
# libsluice links nothing of the broker.
LIBRARY = "client/core/"
LIBRARY_SEES = (LIBRARY, "protocol/base/", "protocol/platform/", "protocol/native/", "protocol/transport/net/")
# The gateway reaches the broker only through the library's public headers.
GATEWAY = "client/gateway"
GATEWAY_SEES = (GATEWAY + "/", "client/images/", "client/telemetry/", "protocol/base/", "protocol/platform/", "protocol/sasl/", "protocol/transport/net/", "protocol/transport/web/",
                "broker/core/access/", "protocol/transport/process/")
PUBLIC_WITH_ASIO = PUBLIC + "sluice/awaitable.h"


def folder_of(path):
    return max((f for f in LEVEL if path.startswith(f + "/")), key=len, default=None)


def part_of(path):
    """Returns the path up to its subfolder, or up to the ending of a top-level file."""
    return "/".join(re.split(r"[/.]", path)[:3])


def sources():
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard", "*.h", "*.cc", "*.c"], cwd=ROOT,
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
            if mine == CLI and theirs and not name.startswith(AGENT_SEES if path.startswith(AGENT) else CLI_SEES):
                problems.append(f"{path}:{number}: {CLI} may see the library's public headers, not {name}")
            if mine == GATEWAY and theirs and not name.startswith(GATEWAY_SEES):
                problems.append(f"{path}:{number}: {GATEWAY} may see the library's public headers, not {name}")
            if path.startswith(LIBRARY) and theirs and not name.startswith(LIBRARY_SEES):
                problems.append(f"{path}:{number}: libsluice may see the native protocol and protocol/transport/net, not {name}")
            for start, only in () if path.startswith(EXAMPLES) else ALONE.items():
                if not quoted and name.startswith(start) and mine not in (only if isinstance(only, tuple) else (only,)) and path != PUBLIC_WITH_ASIO:
                    problems.append(f"{path}:{number}: <{name}> is for {only} alone")
    return problems


def main():
    problems = [p for path in sources() for p in check_includes(path)] + check_links(ROOT)
    for problem in problems:
        print(problem, file=sys.stderr)
    print(f"structure: {len(sources())} files, {len(problems)} problems")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
