# SPDX-License-Identifier: MIT
"""The table, and the way from a failed check to the report."""

import unittest
from unittest import mock

import inspection
from checks import Ledger
from report import Report, table


class Table(unittest.TestCase):
    def test_it_compares_medians_and_marks_what_is_over_twice_as_slow(self):
        fresh = {("add", "ms"): [1000], ("get", "ms"): [2]}
        worn = {("add", "ms"): [2000, 9000, 2500], ("get", "ms"): [4], ("disk", "MB"): [30]}
        self.assertEqual(["| add | 1,000 ms | 2,500 ms | **2.5** | 9,000 ms | 1, 3 |",
                          "| get | 2.0 ms | 4.0 ms | 2.0 | 4.0 ms | 1, 1 |",
                          "| disk |  | 30 MB |  | 30 MB | 0, 1 |"],
                         table(fresh, worn).splitlines()[2:])


class Violations(unittest.TestCase):
    @mock.patch("inspection.REPAIR_SECONDS", 0)
    @mock.patch("report.Report.say", mock.Mock())
    def test_a_write_that_only_one_host_lacks_is_reported(self):
        good, bad = mock.Mock(values=lambda _: {"durable/0": "0"}), mock.Mock(values=lambda _: {})
        fleet = mock.Mock(ledger=Ledger(), report=Report("worn"), hosts=lambda: [good, bad])
        fleet.ledger.acknowledge(*fleet.ledger.next_write())
        inspection.check_ledger(fleet)
        self.assertEqual(1, len(fleet.report.violated))
        self.assertIn("durable/0 is missing", fleet.report.violated[0])
