# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Sums up the test reports of all modules. Fails if a test ran twice, or if one was skipped in CI."""

import os
import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

SLOWEST = 20

# They run only on request: to record a release, and against a Nacos server that is given by path.
EXPECTED_SKIPS = {"RecordReleaseIT", "NacosMigrationIT"}


def short_name(name: str) -> str:
    return name.removesuffix("(long)").rpartition(".")[2]


def main() -> int:
    seconds: Counter[str] = Counter()
    reports_of: dict[tuple[Path, str, str], set[Path]] = {}
    skips: list[tuple[str, str]] = []
    passed = failed = 0
    for report in sorted(Path().glob("**/target/*-reports/TEST-*.xml")):
        suite = ElementTree.parse(report).getroot()
        seconds[short_name(suite.attrib["name"])] += round(float(suite.attrib["time"]))
        for case in suite.iter("testcase"):
            owner = case.attrib["classname"].removesuffix("(long)")
            name = case.attrib["name"]
            reports_of.setdefault((report.parent, owner, name), set()).add(report)
            skip = case.find("skipped")
            if skip is not None:
                reason = (skip.get("message") or skip.text or "").partition("\n")[0]
                skips.append((short_name(owner), f"{name}: {reason}"))
            elif case.find("failure") is None and case.find("error") is None:
                passed += 1
            else:
                failed += 1

    print(f"The {SLOWEST} slowest classes; most run beside others:")
    for owner, time in seconds.most_common(SLOWEST):
        print(f"{time:6} s  {owner}")
    for owner, detail in skips:
        print(f"skipped: {owner} {detail}")

    problems = [f"{owner}.{name} ran twice" for (_, owner, name), reports in reports_of.items() if len(reports) > 1]
    if os.environ.get("CI"):
        problems += [f"{owner} was skipped in CI" for owner in sorted({each for each, _ in skips} - EXPECTED_SKIPS)]
    for problem in problems:
        print(f"error: {problem}")
    print(f"{passed} passed, {failed} failed, {len(skips)} skipped")
    return 1 if problems or failed or not passed else 0


if __name__ == "__main__":
    sys.exit(main())
