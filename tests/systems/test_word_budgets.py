"""tests/structure/budgets.py notices one word too many, and a page that has left the short manual."""
# mypy: disallow-untyped-defs
import pathlib
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "structure"))
from budgets import check_budgets  # noqa: E402


def problems(pages: list[int], readme: int) -> str:
    with tempfile.TemporaryDirectory() as root:
        docs = pathlib.Path(root, "docs")
        docs.mkdir()
        (docs.parent / "README.md").write_text("word " * readme)
        (docs / "README.md").write_text("".join(f"{nth + 1}. [page]({nth}.md)\n" for nth in range(len(pages))))
        for nth, words in enumerate(pages):
            (docs / f"{nth}.md").write_text("word\n" * words)
        return "\n".join(check_budgets(root))


class WordBudgets(unittest.TestCase):
    def test_full_budgets_pass(self) -> None:
        self.assertEqual(problems([800] * 10, 700), "")

    def test_one_more_word_fails(self) -> None:
        self.assertIn("the short manual has 8001 words", problems([800] * 9 + [801], 700))
        self.assertIn("README.md has 701 words", problems([800] * 10, 701))

    def test_a_shorter_list_fails(self) -> None:
        self.assertIn("has 9 pages", problems([800] * 9, 700))


if __name__ == "__main__":
    unittest.main()
