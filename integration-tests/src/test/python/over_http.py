# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""A program with the Nacos client 2.0 for Python, over HTTP. ClientProgram.java describes its arguments and commands."""

import sys

import nacos
from nacos.listener import SubscribeListener

from commands import GROUP, open_port, report, say, text

# The constructor already logs in, and set_options would come too late for that.
nacos.client.DEFAULTS["TIMEOUT"] = 30
client = nacos.NacosClient(sys.argv[1], username=sys.argv[2], password=sys.argv[3])
client.set_options(no_snapshot=True)


def register(service: str, port: str, weight: str) -> bool:
    # Without a cluster name it registers in "None", but its heartbeats register in DEFAULT after a failover.
    return client.add_naming_instance(service, "127.0.0.1", port, "DEFAULT", weight=weight, heartbeat_interval=5)


def instances(service: str) -> str:
    return text((each["port"], each["weight"]) for each in client.list_naming_instance(service)["hosts"])


def subscribe(service: str) -> None:
    listener = SubscribeListener(lambda *_: say(f"received {service}={instances(service)}"), service)
    client.subscribe([listener], 1, service)


COMMANDS = {
    "open": open_port,
    "register": register,
    "deregister": lambda service, port: client.remove_naming_instance(service, "127.0.0.1", port),
    "subscribe": subscribe,
    "list": instances,
    "get": lambda name: client.get_config(name, GROUP),
    "publish": lambda name, content: client.publish_config(name, GROUP, content),
    "listen": lambda name: client.add_config_watcher(name, GROUP, lambda it: say(f"received {name}={it['content']}")),
}

if __name__ == "__main__":
    for line in sys.stdin:
        command, *values = line.split()
        try:
            report(line, COMMANDS[command](*values))
        except Exception as failure:
            report(line, failure)
