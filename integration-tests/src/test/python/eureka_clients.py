# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""Runs several applications with py-eureka-client. EurekaProgram.java describes its argument and its commands."""

import asyncio
import sys
import threading
from collections.abc import Awaitable, Callable, Iterable
from typing import Any
from urllib.error import HTTPError

from commands import report, say
from py_eureka_client import eureka_basic
from py_eureka_client.eureka_basic import Applications, Instance
from py_eureka_client.eureka_client import EurekaClient

URL = sys.argv[1]


class Provider(EurekaClient):
    """The client's heartbeat thread ends only with its process, and can deadlock with a call from another thread."""

    def __init__(self, **options: Any) -> None:
        super().__init__(**options)
        self.is_running = True
        self.turn = threading.Lock()

    async def send_heartbeat(self, overridden_status: str = "") -> None:
        with self.turn:
            if self.is_running:
                await super().send_heartbeat(overridden_status)

    async def between_heartbeats(self, call: Awaitable[None]) -> None:
        with self.turn:
            await call


class Consumer(EurekaClient):
    last_list: Applications | None = None

    async def reloaded(self) -> str:
        """A whole list replaces the object, and a delta changes it."""
        before, self.last_list = self.last_list, self.applications
        return str(self.last_list is not before).lower()


providers: dict[str, Provider] = {}
consumer = Consumer(eureka_server=URL, should_register=False, renewal_interval_in_secs=1)


async def start(instance_id: str, name: str, *words: str) -> None:
    options = dict(word.split("=", 1) for word in words)
    providers[instance_id] = Provider(
        eureka_server=options.pop("url", URL),
        should_discover=False,
        app_name=name,
        instance_id=instance_id,
        instance_ip=options.pop("ip"),
        instance_host=options.pop("host"),
        instance_port=int(options.pop("port")),
        instance_secure_port_enabled="secure" in options,
        instance_secure_port=int(options.pop("secure", "9443")),
        vip_adr=options.pop("vip", ""),
        renewal_interval_in_secs=int(options.pop("beat")),
        duration_in_secs=int(options.pop("lease")),
        zone=options.pop("zone", ""),
        metadata=options,
    )
    await providers[instance_id].start()


async def silence(instance_id: str) -> None:
    with providers[instance_id].turn:
        providers[instance_id].is_running = False


async def stop(instance_id: str) -> None:
    await silence(instance_id)
    await providers.pop(instance_id).stop()


async def override(instance_id: str, status: str) -> None:
    provider = providers[instance_id]
    await provider.between_heartbeats(provider.status_update(status))


async def restore(instance_id: str) -> None:
    provider = providers[instance_id]
    await provider.between_heartbeats(provider.delete_status_override())


def statuses(instances: Iterable[Instance]) -> str:
    return ",".join(sorted(f"{each.instanceId}={each.status}" for each in instances))


async def cached(name: str) -> str:
    return statuses(consumer.applications.get_application(name).instances)


async def fields(name: str, instance_id: str) -> str:
    instance = consumer.applications.get_application(name).get_instance(instance_id)
    if instance is None:
        return ""
    values = {
        "app": instance.app,
        "host": instance.hostName,
        "ip": instance.ipAddr,
        "port": f"{instance.port.port}/{instance.port.enabled}".lower(),
        "secure": f"{instance.securePort.port}/{instance.securePort.enabled}".lower(),
        "vip": instance.vipAddress,
        "svip": instance.secureVipAddress,
        "override": instance.overriddenstatus,
        "beat": instance.leaseInfo.renewalIntervalInSecs,
        "lease": instance.leaseInfo.durationInSecs,
        "hasLeaseTimes": str(instance.leaseInfo.registrationTimestamp > 0).lower(),
        "dataCenter": instance.dataCenterInfo.name,
        "home": instance.homePageUrl,
        "statusPage": instance.statusPageUrl,
        "health": instance.healthCheckUrl,
    } | {f"metadata.{key}": value for key, value in instance.metadata.items()}
    return " ".join(f"{key}={value}" for key, value in values.items())


async def calls(name: str) -> str:
    urls: list[str] = []
    if consumer.applications.get_application(name).up_instances:
        await consumer.walk_nodes(name, walker=urls.append)
    return "".join(url.rstrip("/") for url in urls)


async def found(request: Awaitable[Any]) -> str:
    try:
        result = await request
    except HTTPError as error:
        return str(error.code)
    if isinstance(result, Applications):
        return statuses(instance for each in result.applications for instance in each.instances)
    return statuses([result] if isinstance(result, Instance) else result.instances)


async def by_id(instance_id: str) -> str:
    # The client's function lacks an await, and returns a coroutine.
    return await found(await eureka_basic.get_instance(URL, instance_id))


COMMANDS: dict[str, Callable[..., Awaitable[object]]] = {
    "start": start,
    "stop": stop,
    "discard": stop,
    "silence": silence,
    "override": override,
    "restore": restore,
    "cached": cached,
    "fields": fields,
    "calls": calls,
    "reloaded": consumer.reloaded,
    "application": lambda name: found(eureka_basic.get_application(URL, name)),
    "instance": lambda name, instance_id: found(eureka_basic.get_app_instance(URL, name, instance_id)),
    "id": by_id,
    "vip": lambda name: found(eureka_basic.get_vip(URL, name)),
    "svip": lambda name: found(eureka_basic.get_secure_vip(URL, name)),
}


async def main() -> None:
    await consumer.start()
    say("STARTED")
    while line := await asyncio.to_thread(sys.stdin.readline):
        command, *values = line.split()
        try:
            report(line, await COMMANDS[command](*values))
        except Exception as failure:  # noqa: BLE001 (the test shows it)
            report(line, failure)


if __name__ == "__main__":
    asyncio.run(main())
