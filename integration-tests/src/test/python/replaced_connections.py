# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
"""A workaround for the Nacos client 3.2.0.

After a lost connection, two of its tasks may reconnect at once. The second one closes the connection of the first.
A call on that connection raises CancelledError, which ends the calling task for good: the one that listens to
configurations, the one that registers again, or one of the application.
"""

import asyncio

from v2.nacos.transport.grpc_connection import GrpcConnection
from v2.nacos.transport.model.rpc_request import Request
from v2.nacos.transport.model.rpc_response import Response


def fail_calls_on_replaced_connections() -> None:
    """Makes such a call fail like any other, so that its task lives on. Call this once, at the start."""
    send = GrpcConnection.request

    async def send_or_fail(connection: GrpcConnection, request: Request, timeout_millis: int) -> Response:
        try:
            return await send(connection, request, timeout_millis)
        except asyncio.CancelledError as cancelled:
            if connection.is_abandon():
                raise ConnectionError("the client has replaced its connection") from cancelled
            raise

    GrpcConnection.request = send_or_fail
