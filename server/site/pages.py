# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Copies the site's pages into one directory, corrects their links, and adds the references and the navigation.

The pages are written for GitHub, so they have no markup of Sphinx. There, a link to a reference leads to its sources.
Arguments: the directory, and optionally the URL of the repository.
"""

import re
import shutil
import sys
from pathlib import Path

import grpc_api
import javadoc

ROOT = Path(__file__).resolve().parents[2]
MANUAL = ROOT / "server/docs"
INDEX = MANUAL / "README.md"
INTRODUCTION = ROOT / "README.md"
CHART_VALUES = ROOT / "server/release/chart/values.yaml"
PROTOS = ROOT / "proto/src/main/proto"
SDK = ROOT / "client-sdk/src/main/java/io/roster/client"

# The pages that have another name on the site, or come from outside the manual.
RENAMED = {
    INDEX: "index",
    INTRODUCTION: "introduction",
    ROOT / "server/CHANGELOG.md": "changelog",
    ROOT / "integration-tests/BENCHMARKS.md": "benchmarks",
}

# It also matches code blocks and links with a URL, so that text inside them is left alone.
CODE_OR_LINK = re.compile(
    r"^ *```.*?^ *```|`(?P<code>[^`]+)`|(?P<image>!?)\[(?P<text>[^]]*)]\((?P<path>[^)#:]+)(?P<anchor>#[^)]*)?\)"
    r"|\[[^]]*]\([^)]*\)",
    re.DOTALL | re.MULTILINE,
)


class Site:
    def __init__(self, directory: Path, repository: str) -> None:
        self.directory = directory
        self.repository = repository.rstrip("/")
        self.pages = {page: page.stem for page in MANUAL.glob("*.md")} | RENAMED
        self.references: dict[Path, str] = {}
        self.calls: dict[str, str] = {}

    def write(self) -> None:
        self.directory.mkdir(parents=True)
        texts = self.generate_references()
        texts |= {name: self.linked(page, page.read_text("utf-8")) for page, name in self.pages.items()}
        texts |= sections_of(texts["index"])
        texts["index"] = texts["index"].replace("\n## ", f"\n{self.first_impression()}\n## ", 1)
        texts["index"] += toctree([name for name in texts if name.startswith("section-")])
        for name, text in texts.items():
            (self.directory / f"{name}.md").write_text(text, encoding="utf-8")

    def generate_references(self) -> dict[str, str]:
        pages: dict[str, str] = {}
        if PROTOS.exists():
            api = grpc_api.GrpcApi(PROTOS)
            pages |= api.pages()
            self.calls = {name: api.link(name) for name in api.calls}
            self.references |= {file: grpc_api.page_of(file) for file in PROTOS.rglob("*.proto")}
            self.references[PROTOS / "roster/v1"] = "grpc-api"
        if CHART_VALUES.exists():
            values = CHART_VALUES.read_text("utf-8").partition("\n\n")[2]
            pages["chart-values"] = f"# Helm chart values\n\n```yaml\n{values}```\n"
            self.references[CHART_VALUES] = "chart-values"
        if SDK.exists():
            pages["javadoc"] = javadoc.write(ROOT, self.directory / "extra/javadoc")
            self.references[SDK] = "javadoc"
        return pages

    def first_impression(self) -> str:
        """Returns README's first command and its picture."""
        text = INTRODUCTION.read_text("utf-8")
        command, picture = re.search(r"```sh\n(.*)", text), re.search(r"!\[.*", text)
        if not command or not picture:
            sys.exit("README.md needs a command and a picture for the first page.")
        start = "With JDK 17 or newer, this command builds and starts a server in a checkout:"
        return f"{start}\n\n```sh\n{command[1]}\n```\n\n{self.linked(INTRODUCTION, picture[0])}\n"

    def linked(self, page: Path, text: str) -> str:
        return CODE_OR_LINK.sub(
            lambda found: self.link(page, found) if found["path"] else self.calls.get(found["code"], found[0]), text
        )

    def link(self, page: Path, link: re.Match[str]) -> str:
        target = (page.parent / link["path"]).resolve()
        text, anchor = link["text"], link["anchor"] or ""
        if not target.exists():
            sys.exit(f"{page.relative_to(ROOT)} links to {link['path']}, which does not exist.")
        if name := self.pages.get(target) or self.references.get(target):
            return f"[{text}]({name}.md{anchor})"
        path = target.relative_to(ROOT).as_posix()
        if link["image"] or (target.is_file() and target.is_relative_to(MANUAL)):
            (self.directory / path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(target, self.directory / path)
            return f"{link['image']}[{text}]({path})"
        if self.repository:
            return f"[{text}]({self.repository}/blob/HEAD/{path}{anchor})"
        return f"{text}〔源码中的 `{path}`〕" if page.stem.endswith("-zh") else f"{text} (`{path}` in the sources)"


def sections_of(index: str) -> dict[str, str]:
    """Returns a page for each section of the index, because the sidebar folds only what lies below a page.

    Below it are the pages that the section is the first to link to.
    """
    listed: set[str] = set()
    sections = {}
    for section in index.split("\n## ")[1:]:
        pages = [page for page in dict.fromkeys(re.findall(r"]\(([\w-]+)\.md\)", section)) if page not in listed]
        listed.update(pages)
        sections[f"section-{pages[0]}"] = f"# {section}{toctree(pages)}"
    return sections


def toctree(pages: list[str]) -> str:
    return "\n".join(["", "```{toctree}", ":hidden:", *pages, "```", ""])


if __name__ == "__main__":
    Site(Path(sys.argv[1]), sys.argv[2] if len(sys.argv) > 2 else "").write()
