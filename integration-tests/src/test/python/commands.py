# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""What the two Python programs share."""

import os
import socket
from collections.abc import Iterable

GROUP = "DEFAULT_GROUP"
sockets: list[socket.socket] = []


def say(line: str) -> None:
    """Prints a line with one write: several threads print."""
    os.write(1, (line + "\n").encode())


def report(command: str, result: object) -> None:
    if result is False or isinstance(result, Exception):
        say(f"failed {command.strip()}: {result!r}")
    else:
        say(f"done {command.strip()}={result if isinstance(result, str) else ''}")


def text(instances: Iterable[tuple[int, float]]) -> str:
    return ",".join(sorted(f"{port}*{weight:.0f}" for port, weight in instances))


def open_port(port: str) -> None:
    sockets.append(socket.create_server(("127.0.0.1", int(port)), backlog=4096))
