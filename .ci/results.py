# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Keeps the results of the gate and the suites in the user's cache, so that a stopped full run can continue.

The gate's result depends on every file, and a suite's result on the files that .ci/paths gives it.

code                                                  prints the hash of the working tree
record SUITE CODE OPTIONS SECONDS EXIT_CODE STEP...   stores a result, and fails unless the suite has passed
passed SUITE CODE OPTIONS                             describes the pass that makes a new run needless, or fails
status SUITE...                                       shows where each suite last passed
"""

import functools
import hashlib
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import NamedTuple

from affected import Rules
from report import Reports

FILE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "roster-build/results.jsonl"


class Result(NamedTuple):
    suite: str
    code: str
    jdk: str
    options: str
    commit: str
    date: str
    seconds: int
    passed: bool
    skipped: int


def git(*arguments: str, **variables: str) -> str:
    return subprocess.check_output(["git", *arguments], env={**os.environ, **variables}, text=True).strip()


def present_code() -> str:
    """Returns Git's hash of all files that it does not ignore, whether they are committed or not."""
    with tempfile.TemporaryDirectory() as folder:
        index = shutil.copy2(git("rev-parse", "--git-path", "index"), folder)
        git("add", "--all", GIT_INDEX_FILE=index)
        return git("write-tree", GIT_INDEX_FILE=index)


@functools.cache
def suites_by_entry(tree: str) -> dict[str, list[str]]:
    """For each file of a tree, with its mode and hash, returns the suites that it affects."""
    rules = Rules()
    entries = git("ls-tree", "-rz", tree).strip("\0").split("\0")
    return {entry: rules.suites_of(rules.tests_of(entry.partition("\t")[2])) for entry in entries}


def code_of(suite: str, tree: str) -> str:
    """Returns a hash of those files of a tree on which a result depends."""
    if suite == "gate":
        return tree
    entries = [entry for entry, suites in suites_by_entry(tree).items() if suite in suites]
    return hashlib.sha256("\0".join(entries).encode()).hexdigest()


def present_jdk() -> str:
    """Names the Java on PATH, which runs isolated tests, and the one in JAVA_HOME, which runs Maven."""
    home = os.environ.get("JAVA_HOME")
    commands = ["java", f"{home}/bin/java"] if home else ["java"]
    versions = [version_of(java) for java in commands if shutil.which(java)]
    return ", ".join(sorted(set(versions)))


def version_of(java: str) -> str:
    return subprocess.run([java, "--full-version"], capture_output=True, text=True, check=False).stdout.strip()


def results_of(suite: str) -> list[Result]:
    """Returns the oldest first."""
    results = []
    for line in FILE.read_text(encoding="utf-8", errors="replace").splitlines() if FILE.exists() else []:
        try:
            results.append(Result(**json.loads(line)))
        except (ValueError, TypeError):
            continue  # A full disk or a crash has cut the line.
    return [each for each in results if each.suite == suite]


def record(suite: str, code: str, options: str, seconds: str, exit_code: str, *steps: str) -> int:
    reports = Reports.read(steps)
    has_passed = exit_code == "0" and not reports.failures and not reports.problems()
    if code_of(suite, code) != code_of(suite, present_code()):
        print(f"The result of {suite} is not kept, because its files have changed since the build.")
        return int(not has_passed)
    commit = git("rev-parse", "--short=8", "HEAD") + ("" if code == git("rev-parse", "HEAD^{tree}") else "+changes")
    date = time.strftime("%Y-%m-%d %H:%M")
    skipped = len(reports.unexpected_skips())
    result = Result(
        suite, code_of(suite, code), present_jdk(), options, commit, date, int(seconds), has_passed, skipped
    )
    try:
        FILE.parent.mkdir(parents=True, exist_ok=True)
        with FILE.open("a", encoding="utf-8") as file:
            # The line break comes first, so that a cut line does not take this one with it.
            file.write("\n" + json.dumps(result._asdict()))
    except OSError as failure:
        print(f"The result of {suite} is not kept: {failure}")
    return int(not has_passed)


def passed(suite: str, code: str, options: str) -> int:
    conditions = (code_of(suite, code), present_jdk(), options)
    alike = [each for each in results_of(suite) if (each.code, each.jdk, each.options) == conditions]
    if not alike or not alike[-1].passed or (alike[-1].skipped and os.environ.get("CI")):
        return 1
    last = alike[-1]
    skipped = f", with {last.skipped} skipped" if last.skipped else ""
    print(f"passed at {last.commit} on {last.date} in {last.seconds} s{skipped}")
    return 0


def status(*suites: str) -> int:
    code, jdk = present_code(), present_jdk()
    row = "{:15}{:18}{:18}{:>7}  {}"
    print(row.format("SUITE", "LAST PASSED AT", "DATE", "TIME", "NOTES"))
    for suite in suites:
        results = results_of(suite)
        last = next((each for each in reversed(results) if each.passed), None)
        notes = notes_on(last, code_of(suite, code), jdk) if last else []
        if results and not results[-1].passed:
            notes.append(f"FAILED at {results[-1].commit} on {results[-1].date}")
        cells = (last.commit, last.date, f"{last.seconds} s") if last else ("never", "", "")
        print(row.format(suite, *cells, "; ".join(notes)).rstrip())
    return 0


def notes_on(result: Result, code: str, jdk: str) -> list[str]:
    notes = ["this code" if result.code == code else "other code"]
    if result.jdk != jdk:
        notes.append(result.jdk)
    if result.options:
        notes.append(result.options)
    if result.skipped:
        notes.append(f"{result.skipped} skipped")
    return notes


def main(command: str, *arguments: str) -> int:
    if command == "record":
        return record(*arguments)
    if command == "passed":
        return passed(*arguments)
    if command == "status":
        return status(*arguments)
    print(present_code())
    return 0


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    sys.exit(main(*sys.argv[1:]))
