"""The pages of records label transactions, and step over markers."""
from browser import PageTest
from gaps import GapsSetUp


class RecordsWithGaps(GapsSetUp, PageTest):
    def test_labels_and_steps(self):
        self.transact("t")
        self.open("records?topic=t&record=0:2", "offset 2", "aborted", "open transaction")
        for step, offset in (("Next", 4), ("Next", 6), ("Previous", 4), ("Previous", 2)):
            self.page.click(step)
            self.page.sees(f"offset {offset}")
