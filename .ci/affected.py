# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Finds the tests and suites that a file can affect, by the rules of .ci/paths.

With a commit as its argument, it prints three lines about the changes since then: the changed files' number and whether
any of them is code, the affected suites, and the affected test classes or "all".
"""

import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Iterable
from fnmatch import fnmatchcase
from pathlib import Path

FIXTURES = "server/registry/src/fixtures/java"
# The directories that each module compiles as its tests.
SOURCE_ROOTS = [
    ["server/registry/src/test/java", FIXTURES],
    ["server/src/test/java", FIXTURES],
    ["client-sdk/src/test/java"],
    ["integration-tests/src/test/java"],
]
READERS_OF_ALL_FILES = ("DocumentationTest", "SuitesTest")
NOT_CODE = (".md", ".png", ".svg")
COMMENT_LINE = re.compile(r"\n *(?://|/\*|\*).*")


def rows(file: str) -> list[list[str]]:
    lines = Path(file).read_text(encoding="utf-8").splitlines()
    return [line.split() for line in lines if line.strip() and not line.startswith("#")]


class Sources:
    """The Java sources of the tests in the working tree, and which of them use each other."""

    def __init__(self) -> None:
        self.texts: dict[str, str] = {}
        self.direct_users: dict[str, set[str]] = defaultdict(set)
        for roots in SOURCE_ROOTS:
            self.add_module(roots)
        self.tests = {path for path in self.texts if path.endswith(("Test.java", "IT.java"))}

    def add_module(self, roots: list[str]) -> None:
        paths = {
            ".".join(file.relative_to(root).with_suffix("").parts): file
            for root in roots
            for file in Path(root).rglob("*.java")
        }
        for name, file in paths.items():
            text = self.texts[str(file)] = COMMENT_LINE.sub("", file.read_text(encoding="utf-8"))
            package = name.rpartition(".")[0]
            neighbors = {f"{package}.{word}" for word in set(re.findall(r"[A-Z]\w*", text))}
            qualified = set(re.findall(r"io\.[a-z0-9_.]+[A-Z]\w*", text))
            for used in (neighbors | qualified) & paths.keys():
                self.direct_users[str(paths[used])].add(str(file))

    def tests_using(self, sources: Iterable[str]) -> set[str]:
        found = set(sources)
        waiting = list(found)
        while waiting:
            new = self.direct_users[waiting.pop()] - found
            found |= new
            waiting += new
        return found & self.tests

    def users_of(self, path: str) -> set[str]:
        if not path.endswith(".java"):
            name = Path(path).name
            return self.tests_using(source for source, text in self.texts.items() if name in text)
        if path not in self.texts:
            return set()  # It was deleted, so its users have changed too.
        # JUnit may load a class that no test names.
        return self.tests_using([path]) or {test for test in self.tests if test.startswith(path.partition("/")[0])}

    def tagged(self, tag: str) -> set[str]:
        """Includes the tests that may inherit the tag."""
        sources = {source for source, text in self.texts.items() if f'@Tag("{tag}")' in text}
        return (sources & self.tests) | self.tests_using(sources - self.tests)

    def matching(self, pattern: str) -> set[str]:
        return {test for test in self.tests if fnmatchcase(test, pattern) or Path(test).stem == pattern}


class Rules:
    """The rules of .ci/paths for the tests in the working tree."""

    def __init__(self) -> None:
        self.sources = Sources()
        self.always = {test for name in READERS_OF_ALL_FILES for test in self.sources.matching(name)}
        self.suites = {row[0]: self.sources.tagged(row[0]) - self.always for row in rows(".ci/suites")}
        self.lines = [(row[0], "users" in row, self.named(row[1:])) for row in rows(".ci/paths")]

    def named(self, words: list[str]) -> set[str]:
        tests: set[str] = set()
        for word in set(words) - {"users"}:
            found = self.suites.get(word) or self.sources.matching(word)
            if not found:
                sys.exit(f".ci/paths: {word} (expected: a suite, a test class, or a pattern that matches one)")
            tests |= found
        return tests

    def tests_of(self, path: str) -> set[str]:
        for pattern, has_users, named in self.lines:
            if fnmatchcase(path, pattern):
                return self.always | named | (self.sources.users_of(path) if has_users else set())
        return self.sources.tests

    def suites_of(self, tests: set[str]) -> list[str]:
        return [suite for suite, own in self.suites.items() if not own.isdisjoint(tests)]


def changed_since(commit: str) -> list[str]:
    """Includes deleted files, both names of a renamed one, and what is not committed."""
    commands = (["diff", "--name-only", "--no-renames", "-z", commit], ["ls-files", "-oz", "--exclude-standard"])
    output = "".join(subprocess.check_output(["git", *command], text=True) for command in commands)
    return [path for path in output.split("\0") if path]


def main(commit: str) -> None:
    rules = Rules()
    changed = changed_since(commit)
    tests = {test for path in changed for test in rules.tests_of(path)}
    print(len(changed), "true" if any(not path.endswith(NOT_CODE) for path in changed) else "false")
    print(*rules.suites_of(tests))
    print("all" if tests == rules.sources.tests else " ".join(sorted({Path(test).stem for test in tests})))


if __name__ == "__main__":
    main(*sys.argv[1:])
