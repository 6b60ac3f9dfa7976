# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Runs the JDK's javadoc on the public packages of the SDK."""

import os
import re
import subprocess
from pathlib import Path

PACKAGES = ["io.roster.client", "io.roster.client.grpc"]

PAGE = """# Javadoc

The [Java client](java-client.md) has these types. Begin with `RosterClient`.

"""


def write(root: Path, output: Path) -> str:
    """Returns the page of the site that leads to the Javadoc."""
    sources, jar = root / "client-sdk/src/main/java", root / "client-sdk/target/roster-client-all.jar"
    # The jar has the libraries that the sources import.
    if not jar.exists() or any(file.stat().st_mtime > jar.stat().st_mtime for file in sources.rglob("*.java")):
        build = [str(root / "mvnw"), "-q", "-pl", "client-sdk", "-am", "-Dmaven.test.skip", "package"]
        subprocess.run(build, cwd=root, check=True)
    program = Path(os.environ["JAVA_HOME"], "bin/javadoc") if "JAVA_HOME" in os.environ else "javadoc"
    options = ["-quiet", "-Xdoclint:none", "-encoding", "UTF-8", "-notimestamp", "-notree", "-nohelp"]
    options += ["-windowtitle", "Roster SDK", "-header", '<a href="{@docRoot}/../javadoc.html">Roster manual</a>']
    subprocess.run([program, *options, "-d", output, "-cp", jar, "-sourcepath", sources, *PACKAGES], check=True)

    links = []
    for page in sorted(output.glob("io/**/[A-Z]*.html")):
        # Pagefind indexes articles, and finds a method only if its heading has the anchor.
        html = re.sub(r'(<section class="detail")( id="[^"]+")>(\s*<h3)[^>]*', r"\1>\3\2", page.read_text("utf-8"))
        # For a common word, the manual should come first.
        html = re.sub(r"(?s)(<main[^>]*>)(.*)(</main>)", r'\1<article data-pagefind-weight="0.5">\2</article>\3', html)
        page.write_text(html, "utf-8")
        links.append(f'- <a href="{page.relative_to(output.parent).as_posix()}"><code>{page.stem}</code></a>\n')
    return PAGE + "".join(links)
