# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""A program with the Nacos client 3 for Python, over gRPC. ClientProgram.java describes its arguments and commands."""

import asyncio
import sys

from v2 import nacos

from commands import GROUP, open_port, report, say, text
from replaced_connections import fail_calls_on_replaced_connections


def as_text(instances: list[nacos.Instance]) -> str:
    return text((each.port, each.weight) for each in instances)


class Program:
    def __init__(self, naming: nacos.NacosNamingService, configs: nacos.NacosConfigService) -> None:
        self.naming = naming
        self.configs = configs

    async def open(self, port: str) -> None:
        open_port(port)

    async def register(self, service: str, port: str, weight: str) -> bool:
        request = nacos.RegisterInstanceParam(service_name=service, ip="127.0.0.1", port=port, weight=weight)
        return await self.naming.register_instance(request)

    async def deregister(self, service: str, port: str) -> bool:
        request = nacos.DeregisterInstanceParam(service_name=service, ip="127.0.0.1", port=port)
        return await self.naming.deregister_instance(request)

    async def subscribe(self, service: str) -> None:
        async def receive(instances: list[nacos.Instance]) -> None:
            say(f"received {service}={as_text(instances)}")

        await self.naming.subscribe(nacos.SubscribeServiceParam(service_name=service, subscribe_callback=receive))

    async def list(self, service: str) -> str:
        return as_text(await self.naming.list_instances(nacos.ListInstanceParam(service_name=service, healthy_only=None)))

    async def get(self, name: str) -> str:
        return await self.configs.get_config(nacos.ConfigParam(data_id=name, group=GROUP))

    async def publish(self, name: str, content: str) -> bool:
        return await self.configs.publish_config(nacos.ConfigParam(data_id=name, group=GROUP, content=content))

    async def listen(self, name: str) -> None:
        async def receive(_tenant: str, _group: str, _name: str, content: str) -> None:
            say(f"received {name}={content}")

        await self.configs.add_listener(name, GROUP, receive)


async def main() -> None:
    fail_calls_on_replaced_connections()
    builder = nacos.ClientConfigBuilder().server_address(sys.argv[1]).username(sys.argv[2]).password(sys.argv[3])
    settings = builder.grpc_config(nacos.GRPCConfig(grpc_timeout=30_000)).build()
    program = Program(
        await nacos.NacosNamingService.create_naming_service(settings),
        await nacos.NacosConfigService.create_config_service(settings),
    )
    while line := await asyncio.to_thread(sys.stdin.readline):
        command, *values = line.split()
        try:
            report(line, await getattr(program, command)(*values))
        except Exception as failure:
            report(line, failure)


asyncio.run(main())
