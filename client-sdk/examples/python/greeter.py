# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Provides the service greeter, and calls its instances without retries."""

import asyncio
import logging
import os
import signal
import sys
from collections import Counter

import grpc
from client import TIMEOUT_S, Client, ConfigWatch, Registry
from instance_list import InstanceList
from roster.v1.registry_pb2 import Instance

log = logging.getLogger("greeter")


class Greeter:
    def __init__(self) -> None:
        self.greeting = "Hello"

    def configure(self, content: str | None) -> None:
        greeting = (content or "Hello").strip()
        if len(greeting) > 40:
            raise ValueError(f"the greeting has {len(greeting)} characters (expected: at most 40)")
        self.greeting = greeting

    def greet(self, _: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        writer.write(self.greeting.encode())
        writer.close()


async def call(instance: Instance) -> str:
    async with asyncio.timeout(TIMEOUT_S):
        reader, writer = await asyncio.open_connection(instance.ip, instance.port)
        try:
            return (await reader.read(1_000)).decode(errors="replace")
        finally:
            writer.close()


async def call_steadily(greeters: InstanceList) -> None:
    while True:
        responses: Counter[str] = Counter()
        for _ in range(50):
            await asyncio.sleep(0.02)
            if instance := greeters.choose():
                try:
                    responses[f"{instance.ip}:{instance.port} said {await call(instance)}"] += 1
                except OSError as error:
                    log.error("a call of %s:%d failed: %r", instance.ip, instance.port, error)
        log.info("%s", ", ".join(f"{text} ({count})" for text, count in sorted(responses.items())) or "no responses")


async def main() -> None:
    stop = asyncio.Event()
    for number in (signal.SIGINT, signal.SIGTERM):
        asyncio.get_running_loop().add_signal_handler(number, stop.set)
    servers = [each.strip() for each in os.environ.get("ROSTER_SERVER", "127.0.0.1:8848").split(",")]
    client = Client("greeter", servers, os.environ.get("ROSTER_USER", ""), os.environ.get("ROSTER_PASSWORD", ""))
    greeter = Greeter()

    async with await asyncio.start_server(greeter.greet, "127.0.0.1") as server, asyncio.TaskGroup() as group:
        ip, port = server.sockets[0].getsockname()
        registry = Registry(client, "greeter", Instance(ip=ip, port=port), called_services=["greeter"])
        watch = ConfigWatch(client, "greeting.txt", greeter.configure)
        work = (registry.run(), watch.run(), call_steadily(registry.lists["greeter"]))
        tasks = [group.create_task(each) for each in work]

        await stop.wait()
        try:
            async with asyncio.timeout(TIMEOUT_S):
                await registry.deregister()
                await asyncio.sleep(1)  # A consumer may have chosen this instance just before.
                await registry.close()
                await watch.leave()
        except (TimeoutError, grpc.RpcError) as error:
            log.warning("the shutdown is incomplete: %r", error)
        for task in tasks:
            task.cancel()


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    try:
        asyncio.run(main())
    except* PermissionError as errors:
        sys.exit(f"cannot log in: {errors.exceptions[0]}")
