// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.roster;

import com.google.common.base.Throwables;
import com.google.common.net.HostAndPort;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.LoginResponse;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A gRPC connection to another Roster, with its login. Thread: any that may wait. */
final class RosterLink implements AutoCloseable {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final SourceAddress address;
    private final HostAndPort server;
    private final SourceLoad load;
    private final ManagedChannel channel;

    private volatile String token;
    private volatile long renewalNanos = System.nanoTime();

    /** Why one of its streams has ended; null while none has. */
    private volatile @Nullable String end;

    RosterLink(SourceAddress address, HostAndPort server, SourceLoad load) throws IOException {
        this.address = address;
        this.server = server;
        this.load = load;
        this.channel = address.connect(server, server.getPort());
        this.token = address.user().isEmpty() ? address.password() : "";
    }

    HostAndPort server() {
        return server;
    }

    <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws IOException {
        return send(authenticated(), method, request);
    }

    /** Null if what it names does not exist. */
    <Q, R> @Nullable R find(MethodDescriptor<Q, R> method, Q request) throws IOException {
        try {
            return call(method, request);
        } catch (RegistryException refusal) {
            if (refusal.code() == RegistryException.Code.NOT_FOUND) {
                return null;
            }
            throw refusal;
        }
    }

    /** Null if the other Roster's release does not have the call. */
    <Q, R> @Nullable R callIfImplemented(MethodDescriptor<Q, R> method, Q request) throws IOException {
        Channel through = authenticated();
        try {
            return exchange(through, method, request);
        } catch (StatusRuntimeException failure) {
            if (failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                return null;
            }
            throw rejection(failure);
        }
    }

    /** The channel with a valid token. */
    Channel authenticated() throws IOException {
        if (!address.user().isEmpty() && System.nanoTime() - renewalNanos >= 0) {
            LoginResponse login = logIn();
            token = login.getAccessToken().replaceAll("[^!-~]", "");
            renewalNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(login.getExpiresInMs() / 2);
        }
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** A rejected login ends the connection, so that each call does not repeat it. */
    private LoginResponse logIn() throws IOException {
        check();
        try {
            return send(
                    channel,
                    AuthGrpc.getLoginMethod(),
                    LoginRequest.newBuilder()
                            .setUser(address.user())
                            .setPassword(address.password())
                            .build());
        } catch (RegistryException refusal) {
            end(refusal.text());
            throw refusal;
        }
    }

    private <Q, R> R send(Channel through, MethodDescriptor<Q, R> method, Q request) throws IOException {
        try {
            return exchange(through, method, request);
        } catch (StatusRuntimeException failure) {
            throw rejection(failure);
        }
    }

    private <Q, R> R exchange(Channel through, MethodDescriptor<Q, R> method, Q request) throws IOException {
        load.beforeRequest();
        return ClientCalls.blockingUnaryCall(
                through,
                method,
                CallOptions.DEFAULT.withDeadlineAfter(SourceAddress.TIMEOUT_MS, TimeUnit.MILLISECONDS),
                request);
    }

    /** @throws IOException if the server has not responded */
    private RegistryException rejection(StatusRuntimeException failure) throws IOException {
        String text = Text.shown(String.valueOf(Throwables.getRootCause(failure).getMessage()));
        return RegistryException.of(
                switch (failure.getStatus().getCode()) {
                    case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED ->
                        throw new IOException("cannot reach " + server + ": " + text, failure);
                    case NOT_FOUND -> RegistryException.Code.NOT_FOUND;
                    case UNAUTHENTICATED, PERMISSION_DENIED -> RegistryException.Code.PERMISSION_DENIED;
                    default -> RegistryException.Code.FAILED_PRECONDITION;
                },
                text);
    }

    /** Receives the messages of a stream. Its end is that of the connection. */
    <R> StreamObserver<R> observer(Consumer<R> receiver) {
        return new StreamObserver<>() {
            @Override
            public void onNext(R message) {
                receiver.accept(message);
            }

            @Override
            public void onError(Throwable failure) {
                end(String.valueOf(Throwables.getRootCause(failure).getMessage()));
            }

            @Override
            public void onCompleted() {
                end("it has closed the stream");
            }
        };
    }

    void end(String reason) {
        end = Text.shown(reason);
    }

    /** Throws if a stream has ended. */
    void check() throws IOException {
        if (end != null) {
            throw new IOException("the connection to " + server + " has ended: " + end);
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
