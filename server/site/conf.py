# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""The settings of Sphinx. MyST parses CommonMark, so a page has the same structure as on GitHub."""

import re
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

project = "Roster"
release = re.findall(r"-Drevision=(\S+)", (Path(__file__).parents[2] / ".mvn/maven.config").read_text("utf-8"))[0]

extensions = ["myst_parser", "sphinx_copybutton"]
exclude_patterns = ["extra"]
# In a block with prompts, the button copies only the commands.
copybutton_prompt_text = "$ "
myst_heading_anchors = 6
# It would turn the two hyphens of an option into a dash.
smartquotes = False
# Some examples are fragments, or have a language that Pygments does not know.
suppress_warnings = ["misc.highlighting_failure"]

html_theme = "furo"
html_title = f"Roster {release}"
templates_path = ["templates"]
html_static_path = ["static"]
html_css_files = ["roster.css"]
html_js_files = ["roster.js"]
html_copy_source = False
html_show_copyright = False
html_use_index = False


def use_github_anchors(_app: Sphinx, page: nodes.document) -> None:
    """Gives each section the anchor that it has on GitHub, so that the links which Roster prints work here too."""
    for section in page.findall(nodes.section):
        slug = section.get("slug")
        if slug and slug not in section["ids"]:
            section["ids"].insert(0, slug)


def prepare_for_search(_app: Sphinx, name: str, _template: str, context: dict[str, Any], _page: object) -> None:
    """Pagefind needs the language of a page, and finds a section only if its heading has the anchor."""
    if name.endswith("-zh"):
        context["language"] = "zh-CN"
    if name.startswith("section-"):
        # It repeats a part of the first page.
        context["body"] = f'<div data-pagefind-ignore="all">{context["body"]}</div>'
    elif "body" in context:
        context["body"] = re.sub(r'<section( id="[^"]+")>(\s*(?:<span.*?)?<h\d)', r"<section>\2\1", context["body"])


def setup(app: Sphinx) -> None:
    app.connect("doctree-read", use_github_anchors, priority=100)
    app.connect("html-page-context", prepare_for_search)
