"""The soak's checkers notice each kind of broken history, and growth."""
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "soak"))
from growth import Growth  # noqa: E402
from ledger import Received, Register, Sent  # noqa: E402


class Histories(unittest.TestCase):
    def setUp(self):
        self.sent = Sent()
        self.sent.acknowledged.update(self.sent.take(3))

    def reader(self, *records, **rules):
        reader = Received("the reader", self.sent, **rules)
        for number, offset in records:
            reader.add(number, (0, offset))
        return reader

    def test_a_record_may_come_again_from_its_place(self):
        self.assertEqual(self.reader((0, 0), (1, 1), (0, 0), (2, 2)).missing(), [])

    def test_a_loss_counts_unless_the_reader_may_miss_records(self):
        self.assertEqual(self.reader((0, 0), (2, 2)).missing(), [1])
        self.assertEqual(self.reader((0, 0), (2, 2), lossy=True).missing(), [])

    def test_each_wrong_record_is_named(self):
        for second, rules, words in (((0, 1), {}, "twice, at"), ((0, 0), {"once": True}, "0 twice"), ((1, 0), {}, "both 0 and 1"), ((7, 1), {}, "nobody")):
            with self.subTest(words), self.assertRaisesRegex(AssertionError, words):
                self.reader((0, 0), second, **rules)
        with self.assertRaisesRegex(AssertionError, "after 1"):
            self.reader((1, 0), (0, 1))

    def test_a_refused_record_and_a_confirmed_job_must_not_come(self):
        reader = self.reader((0, 0))
        self.sent.refused.add(0)
        self.assertRaisesRegex(AssertionError, "refused", reader.missing)
        reader.confirmed.add(0)
        self.assertRaisesRegex(AssertionError, "confirmed", reader.add, 0, (0, 0))

    def test_a_restored_topic_may_lack_only_its_start(self):
        reader = self.reader((0, 0), (1, 1), (2, 2))
        reader.check_stored({(0, 1): 1, (0, 2): 2})
        for stored in ({}, {(0, 0): 0, (0, 1): 1}, {(0, 0): 0, (0, 2): 2}, {(0, 2): 1}, {(0, 2): 2, (0, 3): 2}):
            with self.subTest(stored):
                self.assertRaises(AssertionError, reader.check_stored, stored)

    def test_a_value_never_goes_back(self):
        register = Register("the key")
        register.acknowledge(register.take())
        unknown = register.take()
        register.read(1)
        register.read(unknown)
        for wrong in (1, 3):
            self.assertRaises(AssertionError, register.read, wrong)


class Resources(unittest.TestCase):
    def test_five_percent_are_too_much_and_a_peak_is_not(self):
        growth = Growth()
        for nth in range(60):
            growth.add({"leaks": 100 + nth / 9, "creeps": 100 + nth / 20, "creeps, of which a part": 1 + nth, "peaks": 200 if nth % 10 == 9 else 100})
        self.assertEqual(growth.too_much(), ["leaks"])


if __name__ == "__main__":
    unittest.main()
