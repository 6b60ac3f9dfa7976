# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Copies the site's pages into one directory, corrects their links, and adds the navigation.

The pages are written for GitHub, so they have no markup of Sphinx. Arguments: the directory, and optionally the URL of
the repository.
"""

import re
import shutil
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MANUAL = ROOT / "server/docs"
INDEX = MANUAL / "README.md"

# The pages that have another name on the site, or come from outside the manual.
RENAMED = {
    INDEX: "index",
    ROOT / "README.md": "introduction",
    ROOT / "server/CHANGELOG.md": "changelog",
    ROOT / "integration-tests/BENCHMARKS.md": "benchmarks",
}

# It also matches code, so that text which looks like a link is left alone there.
CODE_OR_LINK = re.compile(
    r"^ *```.*?^ *```|`[^`]+`|(?P<image>!?)\[(?P<text>[^]]*)]\((?P<path>[^)#:]+)(?P<anchor>#[^)]*)?\)",
    re.DOTALL | re.MULTILINE,
)


class Site:
    def __init__(self, directory: Path, repository: str) -> None:
        self.directory = directory
        self.repository = repository.rstrip("/")
        self.pages = {page: page.stem for page in MANUAL.glob("*.md")} | RENAMED

    def write(self) -> None:
        self.directory.mkdir(parents=True)
        for page, name in self.pages.items():
            text = self.text_of(page)
            if page == INDEX:
                text += navigation(text)
            (self.directory / f"{name}.md").write_text(text, encoding="utf-8")

    def text_of(self, page: Path) -> str:
        text = page.read_text(encoding="utf-8")
        return CODE_OR_LINK.sub(lambda found: self.link(page, found) if found["path"] else found[0], text)

    def link(self, page: Path, link: re.Match[str]) -> str:
        target = (page.parent / link["path"]).resolve()
        text, anchor = link["text"], link["anchor"] or ""
        if not target.exists():
            sys.exit(f"{page.relative_to(ROOT)} links to {link['path']}, which does not exist.")
        if target in self.pages:
            return f"[{text}]({self.pages[target]}.md{anchor})"
        path = target.relative_to(ROOT).as_posix()
        if link["image"] or (target.is_file() and target.is_relative_to(MANUAL)):
            (self.directory / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(target, self.directory / path)
            return f"{link['image']}[{text}]({path})"
        if self.repository:
            return f"[{text}]({self.repository}/blob/HEAD/{path}{anchor})"
        return f"{text}〔源码中的 `{path}`〕" if page.stem.endswith("-zh") else f"{text} (`{path}` in the sources)"


def navigation(index: str) -> str:
    """Returns the sidebar: each section of the index, with the pages that it is the first to link to."""
    listed: set[str] = set()
    trees = ""
    for section in index.split("\n## ")[1:]:
        caption = section.partition("\n")[0]
        pages = [page for page in dict.fromkeys(re.findall(r"]\(([\w-]+)\.md\)", section)) if page not in listed]
        listed.update(pages)
        if pages:
            trees += "\n".join(["", "```{toctree}", ":hidden:", f":caption: {caption}", *pages, "```", ""])
    return trees


if __name__ == "__main__":
    Site(Path(sys.argv[1]), sys.argv[2] if len(sys.argv) > 2 else "").write()
