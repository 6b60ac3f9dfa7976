// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.CountConfigListenersRequest;
import java.util.Collections;
import java.util.function.Supplier;

/**
 * Keeps the calls of a command from a server older than 0.9, which would silently ignore fields such as a dry run or a
 * filter. Only operators may call for a server's version, so this tries a method that came with 0.9. Thread: any.
 */
final class ReleaseGuard implements ClientInterceptor {

    /** One more than the method accepts, so that the server responds without asking the other members. */
    private static final int TOO_MANY_KEYS = 1_001;

    private final String address;
    private final Supplier<Channel> channel;
    private volatile boolean isSupported;

    /** @param isSupported whether that is known already */
    ReleaseGuard(String address, boolean isSupported, Supplier<Channel> channel) {
        this.address = address;
        this.isSupported = isSupported;
        this.channel = channel;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        // Before the login, the trial would be a denied request in the audit log.
        if (!isSupported && !AuthGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            check(method.isSafe(), options.getDeadline() == null ? Connection.options() : options);
        }
        return next.newCall(method, options);
    }

    private void check(boolean isRead, CallOptions options) {
        Status trial = trial(options);
        switch (trial.getCode()) {
            // An unknown method is never rejected with one of these codes.
            case OK, INVALID_ARGUMENT, UNAUTHENTICATED, PERMISSION_DENIED, RESOURCE_EXHAUSTED -> isSupported = true;
            case UNIMPLEMENTED ->
                throw new CommandException("The server at " + address + " is too old: this command needs Roster 0.9 or"
                        + " newer. Upgrade the server, or use the roster command of its own release.");
            default -> {
                // A member that is not ready rejects the trial, but still shows its status.
                boolean isNotReady = trial.getCode() == Status.Code.UNAVAILABLE && trial.getCause() == null;
                if (!(isRead && isNotReady)) {
                    throw trial.asRuntimeException();
                }
            }
        }
    }

    private Status trial(CallOptions options) {
        CountConfigListenersRequest request = CountConfigListenersRequest.newBuilder()
                .addAllKeys(Collections.nCopies(TOO_MANY_KEYS, ConfigKey.getDefaultInstance()))
                .build();
        try {
            ClientCalls.blockingUnaryCall(channel.get(), ConfigGrpc.getCountListenersMethod(), options, request);
            return Status.OK;
        } catch (StatusRuntimeException rejected) {
            return rejected.getStatus();
        }
    }
}
