// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.PollDeviceLoginRequest;
import io.roster.proto.v1.PollDeviceLoginResponse;
import io.roster.proto.v1.StartDeviceLoginRequest;
import io.roster.proto.v1.StartDeviceLoginResponse;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Table;
import io.roster.server.loop.Threads;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;

/**
 * A login that the user confirms in a browser, on any machine. Used by one thread.
 *
 * @param provider empty for the server's only one
 */
record DeviceLogin(Connection server, String provider) {

    private static final long MIN_INTERVAL_MS = 1_000;

    /** RFC 8628, section 3.5. */
    private static final long SLOW_DOWN_MS = 5_000;

    /** Polls in a row that may fail, as while a member restarts. */
    private static final int MAX_FAILURES = 5;

    /** Waits for the user, and then lets the connection use the token. */
    void run(PrintWriter out) throws IOException {
        server.use("");
        StartDeviceLoginResponse started = auth().startDeviceLogin(StartDeviceLoginRequest.newBuilder()
                .setProvider(provider)
                .build());
        out.println(Table.printable(
                "Open " + started.getVerificationUri() + " and confirm the code " + started.getUserCode()));
        out.flush();
        PollDeviceLoginResponse confirmed = await(started);
        server.use(confirmed.getLogin().getAccessToken());
        out.println(Table.printable("Logged in as " + confirmed.getUser() + '.'));
    }

    private PollDeviceLoginResponse await(StartDeviceLoginResponse started) throws IOException {
        PollDeviceLoginRequest request = PollDeviceLoginRequest.newBuilder()
                .setProvider(provider)
                .setDeviceCode(started.getDeviceCode())
                .build();
        long intervalMs = Math.max(MIN_INTERVAL_MS, started.getIntervalMs());
        int failures = 0;
        for (long waitedMs = 0; waitedMs < started.getExpiresInMs(); waitedMs += intervalMs) {
            Threads.sleep(intervalMs, "waiting for the login");
            try {
                PollDeviceLoginResponse response = auth().pollDeviceLogin(request);
                if (response.hasLogin()) {
                    return response;
                }
                intervalMs += response.getSlowDown() ? SLOW_DOWN_MS : 0;
                failures = 0;
            } catch (StatusRuntimeException failure) {
                Status.Code code = failure.getStatus().getCode();
                boolean isTemporary = code == Status.Code.UNAVAILABLE || code == Status.Code.RESOURCE_EXHAUSTED;
                if (!isTemporary || ++failures > MAX_FAILURES) {
                    throw failure;
                }
            }
        }
        throw new CommandException("the code has expired; run the command again");
    }

    private AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(server.channel()).withDeadlineAfter(Connection.TIMEOUT_S, TimeUnit.SECONDS);
    }
}
