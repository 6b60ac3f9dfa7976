# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Sums up the test reports and the coverage. Fails if no test passed, if one ran twice, or if one was skipped in CI."""

import csv
import os
import sys
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree

SLOWEST = 10

# They run only on request: to record a release, and with an Envoy that is given by its path.
EXPECTED_SKIPS = {"RecordReleaseIT", "EnvoyIT"}

COVERAGE = Path("target/coverage")


def class_name(name: str) -> str:
    """Removes the name of the step, which Surefire appends in parentheses."""
    return name.partition("(")[0]


def short_name(name: str) -> str:
    return class_name(name).rpartition(".")[2]


def branches(run: str, column: str) -> Counter[str]:
    """Sums a column of JaCoCo's reports for each package directly below io.roster.server."""
    sums: Counter[str] = Counter()
    for file in (COVERAGE / run).glob("*/jacoco.csv"):
        for row in csv.DictReader(file.read_text(encoding="utf-8").splitlines()):
            sums[row["PACKAGE"].split(".")[3]] += int(row[column])
    return sums


def print_coverage() -> None:
    gate, full = branches("gate", "BRANCH_COVERED"), branches("all", "BRANCH_COVERED")
    total = full + branches("all", "BRANCH_MISSED")
    print(f"Covered branches; the details are in {COVERAGE}:")
    print(f"{'package':10}{'branches':>10}{'full run':>10}{'gate':>10}{'gate/full':>11}")
    for name in sorted(full):
        print(f"{name:10}{total[name]:10}{full[name]:10}{gate[name]:10}{gate[name] / max(full[name], 1):11.1%}")


@dataclass
class Reports:
    """The sum of Surefire's and Failsafe's reports."""

    seconds: Counter[str] = field(default_factory=Counter)
    files_of: dict[tuple[Path, str, str], set[Path]] = field(default_factory=dict)
    skips: list[tuple[str, str]] = field(default_factory=list)
    failures: list[str] = field(default_factory=list)
    passed: int = 0

    @staticmethod
    def read(steps: tuple[str, ...] = ()) -> "Reports":
        """Reads the reports of these steps, or all."""
        reports = Reports()
        for file in sorted(Path().glob("**/target/*-reports/TEST-*.xml")):
            if not steps or file.stem.partition("-")[2].partition("-")[2] in steps:
                reports.add(file)
        return reports

    def add(self, file: Path) -> None:
        try:
            suite = ElementTree.parse(file).getroot()
        except ElementTree.ParseError:
            self.failures.append(f"{file} is incomplete")
            return
        self.seconds[short_name(suite.attrib["name"])] += round(float(suite.attrib["time"]))
        for case in suite.iter("testcase"):
            owner = class_name(case.attrib["classname"])
            name = case.attrib["name"]
            self.files_of.setdefault((file.parent, owner, name), set()).add(file)
            skip = case.find("skipped")
            if skip is not None:
                reason = (skip.get("message") or skip.text or "").partition("\n")[0]
                self.skips.append((short_name(owner), f"{name}: {reason}"))
            elif case.find("failure") is None and case.find("error") is None:
                self.passed += 1
            else:
                self.failures.append(f"{short_name(owner)} {name}")

    def unexpected_skips(self) -> list[str]:
        """Returns the class of each such test."""
        return [owner for owner, _ in self.skips if owner not in EXPECTED_SKIPS]

    def problems(self) -> list[str]:
        problems = [f"{owner}.{name} ran twice" for (_, owner, name), files in self.files_of.items() if len(files) > 1]
        if os.environ.get("CI"):
            problems += [f"{owner} was skipped in CI" for owner in sorted(set(self.unexpected_skips()))]
        if not self.passed and not self.failures:
            problems.append("no test ran")
        return problems


def main() -> int:
    reports = Reports.read()
    if len(reports.seconds) > 1:
        print("The slowest classes; most run beside others:")
        for owner, time in reports.seconds.most_common(SLOWEST):
            print(f"{time:6} s  {owner}")
    if any(COVERAGE.glob("all/*/jacoco.csv")):
        print_coverage()
    for owner, detail in reports.skips:
        print(f"skipped: {owner} {detail}")
    for failure in reports.failures:
        print(f"failed: {failure}")
    for problem in reports.problems():
        print(f"error: {problem}")
    print(f"{reports.passed} passed, {len(reports.failures)} failed, {len(reports.skips)} skipped")
    return 1 if reports.problems() or reports.failures else 0


if __name__ == "__main__":
    sys.exit(main())
