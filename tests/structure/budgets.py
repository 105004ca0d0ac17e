"""Keeps the README and the short manual short. The numbered list in the manual's index names the pages of the short manual.
Words are counted as `wc -w` does. check_structure.py calls it.
"""
# mypy: disallow-untyped-defs
import pathlib
import re

from links import INDEX, LINK

PAGES, MOST_WORDS, MOST_README_WORDS = 10, 8_000, 700


def words_in(path: pathlib.Path) -> int:
    """A missing page has none, and the check of links reports it."""
    return len(path.read_text(encoding="utf-8").split()) if path.is_file() else 0


def check_budgets(root: str) -> list[str]:
    index = pathlib.Path(root, INDEX)
    pages = re.findall(rf"(?m)^\d+\. {LINK.pattern}", index.read_text(encoding="utf-8"))
    words = {page: words_in(index.parent / page.partition("#")[0]) for page in pages}
    problems = []
    if len(words) != PAGES:
        problems.append(f"{INDEX}: its numbered list has {len(words)} pages, and should have the {PAGES} of the short manual")
    if (total := sum(words.values())) > MOST_WORDS:
        problems.append(f"{INDEX}: the short manual has {total} words, and may have {MOST_WORDS}. Move rare cases to docs/reference: "
                        + ", ".join(f"{page} has {count}" for page, count in words.items()))
    if (total := words_in(pathlib.Path(root, "README.md"))) > MOST_README_WORDS:
        problems.append(f"README.md has {total} words, and may have {MOST_README_WORDS}. Move details to the manual")
    return problems
