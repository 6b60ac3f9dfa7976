# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""A client for Roster's own protocol. The manual's page "Write a client" explains each step."""

import asyncio
import itertools
import logging
import random
import secrets
import time
from collections.abc import AsyncIterator, Awaitable, Callable

import grpc
from instance_list import InstanceList
from roster.v1 import auth_pb2, auth_pb2_grpc, config_pb2, config_pb2_grpc, registry_pb2_grpc
from roster.v1 import registry_pb2 as pb

log = logging.getLogger("roster")

TIMEOUT_S = 10
CHANNEL_OPTIONS = [
    ("grpc.min_reconnect_backoff_ms", 3_000),  # This is the timeout for connecting.
    ("grpc.keepalive_time_ms", 5_000),
    ("grpc.keepalive_timeout_ms", 5_000),
    ("grpc.http2.ping_timeout_ms", 5_000),
    ("grpc.http2.max_pings_without_data", 0),
    # A configuration has up to 10 MiB.
    ("grpc.max_receive_message_length", 16 << 20),
    # Otherwise a new channel would inherit the pause of one that has failed.
    ("grpc.use_local_subchannel_pool", 1),
]


class Connection:
    """A channel to one server, and the login there."""

    def __init__(self, channel: grpc.aio.Channel, login: auth_pb2.LoginRequest) -> None:
        self.channel = channel
        self._login = login
        self._token = ""
        self._renew_at = 0.0

    async def metadata(self) -> list[tuple[str, str]]:
        if self._login.user and time.time() >= self._renew_at:
            response = await auth_pb2_grpc.AuthStub(self.channel).Login(self._login, timeout=TIMEOUT_S)
            self._token, self._renew_at = response.access_token, time.time() + response.expires_in_ms / 2_000
        return [("authorization", f"Bearer {self._token}")] if self._token else []


class Client:
    """What the streams of one process share."""

    def __init__(self, app: str, servers: list[str], user: str, password: str) -> None:
        self.app = app
        self.process = secrets.token_hex(8)
        self._servers = servers
        self._login = auth_pb2.LoginRequest(user=user, password=password)

    async def keep_connected(self, work: Callable[[Connection], Awaitable[None]]) -> None:
        """Runs the work at one server after the other, until it returns. Raises if the credentials are wrong."""
        pause_s, has_worked = 0.0, False
        for server in itertools.cycle(self._servers):
            start = time.monotonic()
            try:
                async with grpc.aio.insecure_channel(server, CHANNEL_OPTIONS) as channel:
                    connection = Connection(channel, self._login)
                    await connection.metadata()
                    has_worked = has_worked or bool(self._login.user)
                    return await work(connection)
            except grpc.aio.AioRpcError as error:
                if error.code() == grpc.StatusCode.UNAUTHENTICATED and not has_worked:
                    raise PermissionError(error.details()) from None
                log.warning("%s: %s", server, error.details())
            except ConnectionError as error:
                log.warning("%s: %s", server, error)
            pause_s = 0.1 if time.monotonic() - start > TIMEOUT_S else min(2 * pause_s + 0.1, 2)
            await asyncio.sleep(pause_s * random.uniform(0.5, 1))


class Registry:
    """The Connect stream, which registers one instance and follows some services."""

    def __init__(self, client: Client, service: str, instance: pb.Instance, called_services: list[str]) -> None:
        self.lists = {name: InstanceList() for name in called_services}
        self._client, self._service, self._instance = client, pb.ServiceRef(name=service), instance
        self._session = b""
        self._is_registered = self._is_leaving = self._is_closing = False
        self._deregistered, self._closed = asyncio.Event(), asyncio.Event()
        self._outbox: asyncio.Queue[pb.ClientMessage | None] = asyncio.Queue()
        self._pending: dict[int, pb.ClientMessage] = {}
        self._ids = itertools.count(1)

    async def run(self) -> None:
        await self._client.keep_connected(self._stream)
        self._closed.set()

    async def deregister(self) -> None:
        """Returns when the subscribers have the new list."""
        self._is_leaving = True
        self._send_registration()
        await self._deregistered.wait()

    async def close(self) -> None:
        """Ends the stream normally, so that no provider waits for this subscriber to return."""
        self._is_closing = True
        self._outbox.put_nowait(None)
        await self._closed.wait()

    async def _stream(self, connection: Connection) -> None:
        metadata = await connection.metadata()
        if self._is_closing:
            return
        self._outbox, self._pending = asyncio.Queue(), {}
        hello = pb.Hello(client_kind=pb.CLIENT_KIND_CONNECTION, grace_period_ms=5_000, sends_receipts=True)
        hello.app, hello.process = self._client.app, self._client.process
        hello.session, hello.was_connected = self._session, bool(self._session)
        self._send(hello=hello)
        stream = registry_pb2_grpc.RegistryStub(connection.channel).Connect(drain(self._outbox), metadata=metadata)
        parts: dict[str, pb.Snapshot] = {}
        try:
            async for message in stream:
                await self._on_message(message, parts)
        finally:
            stream.cancel()  # The instances stay for the grace period.
            self._outbox.put_nowait(None)
        if not self._is_closing:
            raise ConnectionError("the server has ended the stream")

    async def _on_message(self, message: pb.ServerMessage, parts: dict[str, pb.Snapshot]) -> None:
        match message.WhichOneof("body"):
            case "welcome":
                self._on_welcome(message.welcome)
            case "reply":
                await self._on_reply(message.reply)
            case "snapshot":
                self._on_snapshot(message.snapshot, parts)
            case "diff":
                if not self.lists[message.diff.service.name].apply(message.diff):
                    log.warning("a diff does not fit the list of %s", message.diff.service.name)
                    self._send(subscribe=pb.Subscribe(service=message.diff.service))
            case "receipt_request":
                self._outbox.put_nowait(pb.ClientMessage(receipt=pb.Receipt(number=message.receipt_request.number)))
            case "go_away":
                raise ConnectionError(message.go_away.message)

    def _on_welcome(self, welcome: pb.Welcome) -> None:
        log.info("connected as %s", welcome.client_id)
        self._session = welcome.session
        self._send_registration()
        self._send(registrations_complete=pb.RegistrationsComplete())
        for name, instances in self.lists.items():
            self._send(subscribe=pb.Subscribe(service=pb.ServiceRef(name=name), have=instances.have))

    def _send_registration(self) -> None:
        if self._is_leaving:
            key = pb.InstanceKey(ip=self._instance.ip, port=self._instance.port, cluster=self._instance.cluster)
            self._send(deregister=pb.Deregister(service=self._service, instances=[key]))
        else:
            instances = [self._instance]
            self._send(register=pb.Register(service=self._service, instances=instances, repeated=self._is_registered))

    async def _on_reply(self, reply: pb.Reply) -> None:
        request = self._pending.pop(reply.request_id).WhichOneof("body")
        if request == "deregister" and reply.code in (pb.Reply.CODE_OK, pb.Reply.CODE_NOT_FOUND):
            log.info("deregistered, %s", "but unconfirmed" if reply.unconfirmed else "and all subscribers know it")
            self._deregistered.set()
        elif reply.code != pb.Reply.CODE_OK:
            await asyncio.sleep(reply.retry_after_ms / 1_000)
            raise ConnectionError(f"{request} was rejected: {reply.message}")
        elif request == "register":
            log.info("registered %s:%d", self._instance.ip, self._instance.port)
            self._is_registered = True

    def _on_snapshot(self, snapshot: pb.Snapshot, parts: dict[str, pb.Snapshot]) -> None:
        earlier = parts.pop(snapshot.service.name, None)
        if earlier and earlier.revision == snapshot.revision:
            snapshot.instances.extend(earlier.instances)
        if snapshot.more:
            parts[snapshot.service.name] = snapshot
        else:
            self.lists[snapshot.service.name].replace(snapshot)

    def _send(self, **body: object) -> None:
        message = pb.ClientMessage(request_id=next(self._ids), **body)
        self._pending[message.request_id] = message
        self._outbox.put_nowait(message)


async def drain(outbox: asyncio.Queue[pb.ClientMessage | None]) -> AsyncIterator[pb.ClientMessage]:
    while (message := await outbox.get()) is not None:
        yield message


class ConfigWatch:
    """Passes each version of a configuration to a function, which gets None while there is none.

    The function rejects a version by raising a ValueError.
    """

    def __init__(self, client: Client, data_id: str, apply: Callable[[str | None], None]) -> None:
        self._client, self._key, self._apply = client, config_pb2.ConfigKey(data_id=data_id), apply
        self._identity = {"labels": {"app": client.app}, "process": client.process, "decrypt": True}
        self._revision = 0
        self._connection: Connection | None = None
        self._report = config_pb2.AcknowledgeConfigRequest()

    async def run(self) -> None:
        await self._client.keep_connected(self._watch)

    async def leave(self) -> None:
        """Tells a running rollout that the coming exit is no crash."""
        if self._connection:
            self._report.leaving = True
            await self._acknowledge(self._connection)

    async def _watch(self, connection: Connection) -> None:
        self._report = config_pb2.AcknowledgeConfigRequest(watch_id=secrets.randbits(64), key=self._key)
        request = config_pb2.WatchConfigsRequest(
            selectors=[config_pb2.ConfigSelector(data_id=self._key.data_id)],
            watch_id=self._report.watch_id,
            resync_revision=self._revision,
            handles_outdated_login=True,
            **self._identity,
        )
        events = config_pb2_grpc.ConfigStub(connection.channel).Watch(request, metadata=await connection.metadata())
        try:
            is_missing = False
            async for event in events:
                self._connection = connection
                is_missing = (is_missing or event.resync) and not (
                    event.HasField("config") or event.HasField("failure")
                )
                if event.failure.login_outdated:
                    raise ConnectionError(event.failure.reason)
                if event.HasField("failure"):
                    log.warning("cannot read %s: %s", self._key.data_id, event.failure.reason)
                elif event.HasField("config"):
                    await self._on_version(connection, event.config)
                elif is_missing and event.revision and not event.unconfirmed:
                    is_missing = False
                    await self._on_version(connection, config_pb2.Configuration(removed=True))
        finally:
            self._connection = None
        raise ConnectionError("the server has ended the watch")

    async def _on_version(self, connection: Connection, config: config_pb2.Configuration) -> None:
        if not config.removed and not config.HasField("content"):
            request = config_pb2.GetConfigRequest(key=self._key, **self._identity)
            stub = config_pb2_grpc.ConfigStub(connection.channel)
            config = await stub.Get(request, metadata=await connection.metadata(), timeout=TIMEOUT_S)
        self._revision = config.revision
        self._report.revision, self._report.error = 0 if config.removed else config.revision, ""
        try:
            if config.lacks_secrets_grant:
                raise ValueError("the user may not decrypt its sealed values")
            self._apply(None if config.removed else config.content)
        except ValueError as error:
            log.warning("rejected %s: %s", self._key.data_id, error)
            self._report.error = str(error) or "invalid"
        await self._acknowledge(connection)

    async def _acknowledge(self, connection: Connection) -> None:
        stub = config_pb2_grpc.ConfigStub(connection.channel)
        await stub.Acknowledge(self._report, metadata=await connection.metadata(), timeout=TIMEOUT_S)
