# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Draws benchmarks.svg from the comparison table in BENCHMARKS.md, so that the two cannot disagree."""

import math
import re
from pathlib import Path
from xml.sax.saxutils import escape

HERE = Path(__file__).parent

# The rows of the table that the chart shows, and their captions.
ROWS = {
    "register: new instances, 1/s": "Registrations",
    "query: lists of 100 instances, 1/s": "Queries",
    "config-reads: configurations of 1 KB, 64 at a time, 1/s": "Configuration reads",
    "fanout: until the last subscriber has a change, p50, ms": "One change to 1,000 subscribers",
    "outage: restart until 5,000 clients are back, s": "Restart under 5,000 clients",
    "startup: RSS after the start, MiB": "Memory after startup",
    "durable: configurations, 1 at a time, 1/s": "Configuration writes, one at a time",
    "durable: configurations, 64 at a time, 1/s": "Configuration writes, 64 at a time",
    "cluster: configurations, 1 at a time, 1/s": "Cluster writes, one at a time",
    "cluster: configurations, 64 at a time, 1/s": "Cluster writes, 64 at a time",
    "cluster: no writes after a kill of the leader, ms": "Leader failover",
}

# Roster's column, the column of the other registry, the legend and the color.
SERIES = [
    ("roster-nacos", "nacos", "against Nacos, both over the Nacos protocol", "#0b6bcb"),
    ("roster", "etcd", "against etcd, each over its own protocol", "#c2570c"),
]

WIDTH = 860
TOP = 76
ROW_HEIGHT = 34
BAR_HEIGHT = 12
EQUAL_X = 500
PIXELS_PER_DECADE = 180


def read_table() -> dict[str, dict[str, str]]:
    """Returns the cells by row and column."""
    lines = (HERE / "BENCHMARKS.md").read_text(encoding="utf-8").splitlines()
    rows = [[cell.strip() for cell in line.split("|")[1:-1]] for line in lines if line.startswith("|")]
    header = next(row for row in rows if "roster-nacos" in row)
    return {row[0]: dict(zip(header, row, strict=True)) for row in rows if row[0] in ROWS}


def median(cell: str) -> float | None:
    number = re.match(r"\d[\d,.]*", cell)
    return float(number.group().replace(",", "")) if number else None


def position(advantage: float) -> int:
    return round(EQUAL_X + PIXELS_PER_DECADE * math.log10(advantage))


def text(x: int, y: int, anchor: str, content: str, color: str = "#222") -> str:
    return f'<text x="{x}" y="{y}" text-anchor="{anchor}" fill="{color}">{escape(content)}</text>'


def bar(advantage: float, y: int, color: str) -> list[str]:
    end = position(advantage)
    gap, anchor = (4, "start") if advantage >= 1 else (-4, "end")
    return [
        f'<rect x="{min(end, EQUAL_X)}" y="{y}" width="{abs(end - EQUAL_X)}" height="{BAR_HEIGHT}" fill="{color}"/>',
        text(end + gap, y + BAR_HEIGHT - 1, anchor, f"{advantage:.2g}×", color),
    ]


def draw(table: dict[str, dict[str, str]]) -> list[str]:
    bottom = TOP + ROW_HEIGHT * len(ROWS)
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {bottom + 30}" font-family="sans-serif"',
        f' font-size="13"><rect width="{WIDTH}" height="{bottom + 30}" fill="#fff"/>',
        text(12, 22, "start", "How many times better Roster is (logarithmic scale; bars to the left mean worse)"),
    ]
    for number, (_, _, legend, color) in enumerate(SERIES):
        parts.append(text(12, 42 + 18 * number, "start", "■ " + legend, color))
    for mark in (0.1, 1, 10):
        x = position(mark)
        parts.append(f'<path d="M{x} {TOP - 4}V{bottom}" stroke="#ccc"/>')
        parts.append(text(x, bottom + 18, "middle", "equal" if mark == 1 else f"{mark}×"))
    for index, (row, caption) in enumerate(ROWS.items()):
        y = TOP + ROW_HEIGHT * index
        parts.append(f'<path d="M12 {y - 4}H{WIDTH - 12}" stroke="#e4e4e4"/>')
        parts.append(text(12, y + 18, "start", caption))
        for number, (own, other, _, color) in enumerate(SERIES):
            ours, theirs = median(table[row][own]), median(table[row][other])
            if ours and theirs:
                advantage = ours / theirs if row.endswith("1/s") else theirs / ours
                parts += bar(advantage, y + (BAR_HEIGHT + 2) * number, color)
    return [*parts, "</svg>", ""]


if __name__ == "__main__":
    (HERE / "benchmarks.svg").write_text("\n".join(draw(read_table())), encoding="utf-8")
