#!/usr/bin/python3
"""Keeps a guarded node and a guarded cluster of a release, so that tests open them with later versions:

    tests/released/make_guarded_data.py COMMIT

writes node-COMMIT.tar.zst, cluster-COMMIT.tar.zst and guarded-COMMIT.json beside this file. Run it once for each release.
releases.py says where the release's programs come from. The cluster's third node is stopped before the last changes, so it
has to catch up. All other nodes are killed.
"""
# mypy: disallow-untyped-defs
import json
import os
import pathlib
import sys
import tempfile

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "process" / "harness"))
sys.dont_write_bytecode = True
from archives import pack  # noqa: E402
from guarded_site import Site  # noqa: E402
from releases import VERSIONS, programs_of  # noqa: E402


def main() -> None:
    if len(sys.argv) != 2 or sys.argv[1] not in VERSIONS:
        sys.exit(__doc__)
    release, expected = sys.argv[1], {}
    programs = programs_of(release)
    os.environ["SLUICED"] = str(programs / "sluiced")
    for kind, count in (("node", 1), ("cluster", 3)):
        with tempfile.TemporaryDirectory() as directory:
            with Site(pathlib.Path(directory), count, programs) as site:
                site.start()
                site.fill()
                for node in site.nodes[2:]:
                    node.terminate()
                site.change(site.nodes[0], 3)
                expected[kind] = site.observe(site.nodes[0])
            pack(HERE / f"{kind}-{release}.tar.zst", {str(node.data.relative_to(directory)): node.data for node in site.nodes})
    (HERE / f"guarded-{release}.json").write_text(json.dumps(expected, indent=1) + "\n")


if __name__ == "__main__":
    main()
