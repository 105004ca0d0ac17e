"""What the files of logs, traces and alerts add to the build of the programs. Lines in other files don't count."""
# mypy: disallow-untyped-defs
import collections
import json
import pathlib
import re
import shlex
import subprocess

import bench_servers as servers
from bench_diagnostics_stores import children_cpu, require

PARTS = {"gateway": r"client/gateway/(alerts/|exports/|otlp/|program/alert_)",
         "command line": r"client/(telemetry/|cli/(capture/|logs/|telemetry/|traces/|run/program_telemetry))",
         "broker": r"broker/.*/(telemetry_share|share_keeper)"}


def compile_seconds(unit: dict[str, str], includes: list[str]) -> float:
    """Compiles these lines with the unit's flags, and without the compiler's cache."""
    if not includes:
        return 0
    words, before = shlex.split(unit["command"]), children_cpu()
    with servers.Scratch() as folder:
        (folder / "unit.cc").write_text("\n".join(includes) + "\n")
        subprocess.run([*words[:words.index("-o")], "-w", "-o", folder / "unit.o", "-c", folder / "unit.cc"], cwd=unit["directory"], check=True)
    return children_cpu() - before


def added_seconds(parts: dict[str, str] = PARTS) -> dict[str, float]:
    """`parts` has patterns of files. Each unit with such files is compiled with them and without them."""
    seconds: dict[str, float] = collections.defaultdict(float)
    for unit in json.loads((servers.BUILD / "compile_commands.json").read_text()):
        file = pathlib.Path(unit["file"])
        includes = re.findall(r'^#include ".*"', file.read_text(), re.MULTILINE) if "Unity" in file.parts else [f'#include "{file}"']
        for part, pattern in parts.items():
            others = [line for line in includes if not re.search(f'"{re.escape(str(servers.ROOT))}/{pattern}', line)]
            if others != includes:
                seconds[part] += compile_seconds(unit, includes) - compile_seconds(unit, others)
    require(seconds.keys() == parts.keys(), "a pattern of PARTS fits no file of the build")
    return seconds
