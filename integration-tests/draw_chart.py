# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Draws benchmarks.svg and streams.svg from the tables in BENCHMARKS.md, so that they cannot disagree."""

import math
import re
from pathlib import Path
from xml.sax.saxutils import escape

HERE = Path(__file__).parent

# The rows of the table that the chart shows, and their captions.
ROWS = {
    "register: new instances, 1/s": "Registrations",
    "fresh-register: the first 20,000, 1/s": "Registrations, new server",
    "query: lists of 100 instances, 1/s": "Queries",
    "fanout: until the last subscriber has a change, p50, ms": "One change to 1,000 subscribers",
    "outage: restart until 5,000 clients are back, s": "Restart with 5,000 clients",
    "startup: RSS after the start, MiB": "Memory after startup",
    "durable: configurations, 1 at a time, 1/s": "Writes, one at a time",
    "durable: configurations, 64 at a time, 1/s": "Writes, 64 at a time",
    "cluster: configurations, 1 at a time, 1/s": "Cluster writes, one at a time",
    "cluster: configurations, 64 at a time, 1/s": "Cluster writes, 64 at a time",
    "cluster: no writes after a kill of the leader, ms": "Leader failover",
}

# Roster's column, the column of the other registry, the legend and the color.
SERIES = [
    ("roster-nacos", "nacos", "against Nacos, both over the Nacos protocol", "#0b6bcb"),
    ("roster-nacos", "r-nacos", "against r-nacos, both over the Nacos protocol", "#7a3fb0"),
    ("roster", "etcd", "against etcd, each over its own protocol", "#c2570c"),
]

# The chart of many streams has a panel for each figure, a group for each size, and a bar for each column.
STREAM_FIGURES = ["push latency p99, ms", "server CPU, % of a core", "server RSS, MiB"]
STREAM_SIZES = {"streams-10k": "10,000 streams", "streams-100k": "100,000 streams"}
STREAM_COLUMNS = [
    ("roster", "Roster", "#13795b"),
    ("roster-nacos", "Roster, Nacos protocol", "#13795b"),
    ("nacos", "Nacos", "#0b6bcb"),
    ("nacos-no-delay", "Nacos, no push delay", "#0b6bcb"),
    ("r-nacos", "r-nacos", "#7a3fb0"),
]
PANEL_LEFT = 190
PANEL_WIDTH = 222
LONGEST_BAR = 165
LINE_HEIGHT = 18

WIDTH = 860
TOP = 94
ROW_HEIGHT = 48
BAR_HEIGHT = 12
EQUAL_X = 500
PIXELS_PER_DECADE = 180


def read_table() -> dict[str, dict[str, str]]:
    """Returns the cells by row and column."""
    table: dict[str, dict[str, str]] = {}
    for block in (HERE / "BENCHMARKS.md").read_text(encoding="utf-8").split("\n\n"):
        if block.startswith("|  | roster |"):
            header, _, *rows = [[cell.strip() for cell in line.split("|")[1:-1]] for line in block.splitlines()]
            table |= {row[0]: dict(zip(header, row, strict=True)) for row in rows}
    return table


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


def document(height: int, parts: list[str]) -> str:
    start = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" font-family="sans-serif"',
        f' font-size="13"><rect width="{WIDTH}" height="{height}" fill="#fff"/>',
    ]
    return "\n".join([*start, *parts, "</svg>", ""])


def draw_comparison(table: dict[str, dict[str, str]]) -> str:
    bottom = TOP + ROW_HEIGHT * len(ROWS)
    parts = [text(12, 22, "start", "How many times better Roster is (logarithmic scale; bars to the left mean worse)")]
    for number, (_, _, legend, color) in enumerate(SERIES):
        parts.append(text(12, 42 + 18 * number, "start", "■ " + legend, color))
    for mark in (0.1, 1, 10):
        x = position(mark)
        parts.append(f'<path d="M{x} {TOP - 4}V{bottom}" stroke="#ccc"/>')
        parts.append(text(x, bottom + 18, "middle", "equal" if mark == 1 else f"{mark}×"))
    for index, (row, caption) in enumerate(ROWS.items()):
        y = TOP + ROW_HEIGHT * index
        parts.append(f'<path d="M12 {y - 4}H{WIDTH - 12}" stroke="#e4e4e4"/>')
        parts.append(text(12, y + 25, "start", caption))
        for number, (own, other, _, color) in enumerate(SERIES):
            ours, theirs = median(table[row][own]), median(table[row][other])
            if ours and theirs:
                advantage = ours / theirs if row.endswith("1/s") else theirs / ours
                parts += bar(advantage, y + (BAR_HEIGHT + 2) * number, color)
    return document(bottom + 30, parts)


def stream_bars(table: dict[str, dict[str, str]], size: str, column: str, y: int, color: str) -> list[str]:
    """Returns one bar in each panel. All sizes share the scale of a panel."""
    parts = []
    for number, figure in enumerate(STREAM_FIGURES):
        cells = [table[f"{each}: {figure}"][name] for each in STREAM_SIZES for name, _, _ in STREAM_COLUMNS]
        if value := median(table[f"{size}: {figure}"][column]):
            x = PANEL_LEFT + PANEL_WIDTH * number
            length = math.ceil(LONGEST_BAR * value / max(median(cell) or 0 for cell in cells))
            parts.append(f'<rect x="{x}" y="{y - 11}" width="{length}" height="{BAR_HEIGHT}" fill="{color}"/>')
            parts.append(text(x + length + 4, y, "start", f"{value:,.0f}" if value >= 10 else f"{value:.1f}", color))
    return parts


def draw_streams(table: dict[str, dict[str, str]]) -> str:
    y = 22
    parts = [text(12, y, "start", "Shorter is better")]
    parts += [text(PANEL_LEFT + PANEL_WIDTH * at, y, "start", figure) for at, figure in enumerate(STREAM_FIGURES)]
    for size, caption in STREAM_SIZES.items():
        parts.append(f'<path d="M12 {y + 10}H{WIDTH - 12}" stroke="#e4e4e4"/>')
        y += 10 + LINE_HEIGHT
        parts.append(text(12, y, "start", caption))
        for column, legend, color in STREAM_COLUMNS:
            if bars := stream_bars(table, size, column, y + LINE_HEIGHT, color):
                y += LINE_HEIGHT
                parts += [text(24, y, "start", legend, color), *bars]
    return document(y + LINE_HEIGHT, parts)


if __name__ == "__main__":
    (HERE / "benchmarks.svg").write_text(draw_comparison(read_table()), encoding="utf-8")
    (HERE / "streams.svg").write_text(draw_streams(read_table()), encoding="utf-8")
