# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Sums up the test reports and the coverage. Fails if no test passed, if one ran twice, or if one was skipped in CI."""

import csv
import os
import sys
from collections import Counter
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
    """Sums a column of JaCoCo's report for each package directly below io.roster.server."""
    sums: Counter[str] = Counter()
    with (COVERAGE / run / "jacoco.csv").open(encoding="utf-8") as report:
        for row in csv.DictReader(report):
            sums[row["PACKAGE"].split(".")[3]] += int(row[column])
    return sums


def print_coverage() -> None:
    gate, full = branches("gate", "BRANCH_COVERED"), branches("all", "BRANCH_COVERED")
    total = full + branches("all", "BRANCH_MISSED")
    print(f"Covered branches; the details are in {COVERAGE}:")
    print(f"{'package':10}{'branches':>10}{'full run':>10}{'gate':>10}{'gate/full':>11}")
    for name in sorted(full):
        print(f"{name:10}{total[name]:10}{full[name]:10}{gate[name]:10}{gate[name] / max(full[name], 1):11.1%}")


def main() -> int:
    seconds: Counter[str] = Counter()
    reports_of: dict[tuple[Path, str, str], set[Path]] = {}
    skips: list[tuple[str, str]] = []
    failures: list[str] = []
    passed = 0
    for report in sorted(Path().glob("**/target/*-reports/TEST-*.xml")):
        suite = ElementTree.parse(report).getroot()
        seconds[short_name(suite.attrib["name"])] += round(float(suite.attrib["time"]))
        for case in suite.iter("testcase"):
            owner = class_name(case.attrib["classname"])
            name = case.attrib["name"]
            reports_of.setdefault((report.parent, owner, name), set()).add(report)
            skip = case.find("skipped")
            if skip is not None:
                reason = (skip.get("message") or skip.text or "").partition("\n")[0]
                skips.append((short_name(owner), f"{name}: {reason}"))
            elif case.find("failure") is None and case.find("error") is None:
                passed += 1
            else:
                failures.append(f"{short_name(owner)} {name}")

    if len(seconds) > 1:
        print("The slowest classes; most run beside others:")
        for owner, time in seconds.most_common(SLOWEST):
            print(f"{time:6} s  {owner}")
    if (COVERAGE / "all/jacoco.csv").exists():
        print_coverage()
    for owner, detail in skips:
        print(f"skipped: {owner} {detail}")
    for failure in failures:
        print(f"failed: {failure}")

    problems = [f"{owner}.{name} ran twice" for (_, owner, name), reports in reports_of.items() if len(reports) > 1]
    if os.environ.get("CI"):
        problems += [f"{owner} was skipped in CI" for owner in sorted({each for each, _ in skips} - EXPECTED_SKIPS)]
    if not passed and not failures:
        problems.append("no test ran")
    for problem in problems:
        print(f"error: {problem}")
    print(f"{passed} passed, {len(failures)} failed, {len(skips)} skipped")
    return 1 if problems or failures else 0


if __name__ == "__main__":
    sys.exit(main())
