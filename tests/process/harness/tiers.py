"""The tier of each process test. docs/internals/testing.md says when each tier runs. Owner: runner.py."""
# mypy: disallow-untyped-defs
import functools
import pathlib

TIERS = ("quick", "rest", "bounds")
QUICK = pathlib.Path(__file__).resolve().parents[1] / "quick.txt"


@functools.cache
def quick_marks() -> frozenset[str]:
    """Each mark is the id of a test, or of its class."""
    return frozenset(line.split("#")[0].strip() for line in QUICK.read_text().splitlines()) - {""}


def tier_of(test_id: str) -> str:
    # A module that cannot be imported has lost its marks, so its failure belongs to the first tier.
    if {test_id, test_id.rpartition(".")[0]} & quick_marks() or "._FailedTest." in test_id:
        return "quick"
    return "bounds" if test_id.startswith("test_bounds_") else "rest"
