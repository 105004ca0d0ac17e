"""tests/structure/links.py finds each kind of broken reference in a small manual."""
import pathlib
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "structure"))
from links import check_links  # noqa: E402

DOCS = "docs"  # the check reads this file too, so the invented pages are not spelt out
PAGE = f"{DOCS}/start/one.md"
MANUAL = {f"{DOCS}/README.md": "| start | [one](start/one.md) |\n", PAGE: "# One\n## It's here\n[up](#its-here)\n", "main.cc": f"// {PAGE}#one\n"}


class Links(unittest.TestCase):
    def problems(self, changes):
        with tempfile.TemporaryDirectory() as root:
            subprocess.run(["git", "init", "-q", root], check=True)
            for name, text in (MANUAL | changes).items():
                path = pathlib.Path(root, name)
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text)
            return "\n".join(check_links(root))

    def test_a_whole_manual_has_no_problem(self):
        self.assertEqual(self.problems({}), "")

    def test_a_link_needs_its_page_and_its_heading(self):
        self.assertIn("two.md leads nowhere", self.problems({PAGE: "# One\n[two](two.md)\n"}))
        self.assertIn("has no heading #two", self.problems({PAGE: "# One\n[two](#two)\n"}))

    def test_a_message_needs_its_page_and_its_heading(self):
        for named in (f"{DOCS}/one.md", f"{DOCS}/start/two.md", f"{PAGE}#two"):
            self.assertIn(f"main.cc: there is no {named}", self.problems({"main.cc": f'fail("see {named}");\n'}))

    def test_a_page_must_be_in_the_table_of_the_index(self):
        self.assertIn(f"does not list {PAGE}", self.problems({f"{DOCS}/README.md": "Only the text has [one](start/one.md).\n"}))


if __name__ == "__main__":
    unittest.main()
