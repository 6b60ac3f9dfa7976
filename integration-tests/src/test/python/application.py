# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""An application of the reference deployment, with the Nacos client 3 for Python.

ApplicationProgram.java describes its arguments, commands and output, and ApplicationProcess.java its variables.
"""

import asyncio
import os
import random
import sys
from functools import partial

import aiohttp
from aiohttp import web
from commands import GROUP, say
from replaced_connections import fail_calls_on_replaced_connections
from v2 import nacos
from v2.nacos.utils.net_util import NetUtils

SERVICES = os.getenv("APP_SERVICES", "orders,billing").split(",")
CONFIG = os.getenv("APP_CONFIG", "shop.properties")
WEIGHT = int(os.getenv("APP_WEIGHT", "10"))
CALL_INTERVAL_S = 0.25
TIMEOUT_S = 30


class Provider:
    """Answers each HTTP request with its namespace and service."""

    def __init__(self, identity: str) -> None:
        self.identity = identity
        self.served = 0

    async def respond(self, _request: web.BaseRequest) -> web.Response:
        self.served += 1
        return web.Response(text=self.identity)


class Consumer:
    """Calls all services in turn, at instances from the cache of the client."""

    def __init__(self, naming: nacos.NacosNamingService, namespace: str) -> None:
        self.naming = naming
        self.namespace = namespace
        self.choices = random.Random(1)
        self.rounds = 0

    async def run(self) -> None:
        while True:
            await asyncio.sleep(CALL_INTERVAL_S)
            for service in SERVICES:
                await self.call(service)
            self.rounds += 1

    async def call(self, service: str) -> None:
        target = "no instance"
        try:
            listed = await self.naming.list_instances(nacos.ListInstanceParam(service_name=service, healthy_only=True))
            (instance,) = self.choices.choices(listed, [each.weight for each in listed])
            target = f"{instance.ip}:{instance.port}"
            async with aiohttp.request("GET", f"http://{target}", timeout=aiohttp.ClientTimeout(TIMEOUT_S)) as response:
                body = await response.text()
            if body != f"{self.namespace}/{service}":
                raise ValueError(f"answered by {body}")
        except (aiohttp.ClientError, nacos.NacosException, TimeoutError, IndexError, ValueError) as failure:
            say(f"failed call {service} {target}: {failure!r}")


async def print_list(service: str, instances: list[nacos.Instance]) -> None:
    usable = (f"{each.ip}:{each.port}*{each.weight}" for each in instances if each.healthy and each.enabled)
    say(f"list {service}={','.join(usable)}")


async def print_config(_namespace: str, _group: str, _name: str, content: str) -> None:
    say("config=" + content.replace("\n", "\\n"))


def require(is_accepted: bool) -> None:
    if not is_accepted:
        raise RuntimeError("the server has rejected the request")


async def main(registry: str, namespace: str, password: str, name: str, service: str, zone: str, address: str) -> None:
    ip, port = address.split(":")
    provider = Provider(f"{namespace}/{service}")
    await asyncio.get_running_loop().create_server(web.Server(provider.respond), ip, int(port))

    fail_calls_on_replaced_connections()
    # The client has no setting for its own address, and finds none on a machine that has only loopback.
    NetUtils.get_local_ip = lambda: ip
    settings = nacos.ClientConfig(
        registry, namespace_id=namespace, username=os.getenv("APP_USER", namespace), password=password, app_name=name
    )
    if ca := os.getenv("APP_CA"):
        # With TLS, the client always reads a certificate of its own, even if the server asks for none.
        certificate, key = os.environ["APP_CERTIFICATE"], os.environ["APP_KEY"]
        settings.set_tls_config(nacos.TLSConfig(enabled=True, ca_file=ca, cert_file=certificate, key_file=key))
        settings.server_list = [f"https://{registry}"]
    settings.set_update_cache_when_empty(True)
    settings.set_timeout_ms(TIMEOUT_S * 1000)
    settings.set_grpc_config(nacos.GRPCConfig(grpc_timeout=TIMEOUT_S * 1000))
    naming = await nacos.NacosNamingService.create_naming_service(settings)
    configs = await nacos.NacosConfigService.create_config_service(settings)

    own = {"service_name": service, "ip": ip, "port": int(port)}
    metadata = {"application": name, "zone": zone}
    require(await naming.register_instance(nacos.RegisterInstanceParam(**own, weight=WEIGHT, metadata=metadata)))
    for each in SERVICES:
        listener = partial(print_list, each)
        await naming.subscribe(nacos.SubscribeServiceParam(service_name=each, subscribe_callback=listener))
    await configs.add_listener(CONFIG, GROUP, print_config)

    consumer = Consumer(naming, namespace)
    calls = asyncio.create_task(consumer.run())
    say("started")

    while line := await asyncio.to_thread(sys.stdin.readline):
        if calls.done():
            raise RuntimeError("the calls have ended") from calls.exception()
        match line.strip():
            case "rounds":
                say(f"rounds={consumer.rounds}")
            case "served":
                say(f"served={provider.served}")
            case "deregister":
                require(await naming.deregister_instance(nacos.DeregisterInstanceParam(**own)))
                say("deregistered")
            case "exit":
                break
            case _:
                raise ValueError(f"unknown command: {line}")
    # The client's own shutdown only closes its connections, but first waits for its timers.
    os._exit(0)


asyncio.run(main(*sys.argv[1:]))
