// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.DiagnosisGrpc;
import io.roster.proto.v1.DrainsGrpc;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.MoveGrpc;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.SecretsGrpc;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The connection of one command to a server. Used by one thread. */
public final class Connection implements AutoCloseable {

    /** Longer than the longest time for which a call may wait on the server. */
    public static final long TIMEOUT_S = 40;

    static final int MAX_RESPONSE_BYTES = 256 << 20;
    static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final ServerAddress address;
    private final @Nullable HttpChannel http;

    /** See {@link HttpChannel#probe}. */
    private final @Nullable Status probe;

    private final ReleaseGuard guard;

    private @Nullable ManagedChannel grpc;

    /** Empty for a server without authentication. */
    private Supplier<String> token = () -> "";

    private StaleWarning staleWarning = new StaleWarning(warning -> {});

    private Connection(ServerAddress address) throws IOException {
        HttpChannel channel = address.overHttp();
        this.address = address;
        this.probe = channel.probe();
        boolean speaksHttp = probe != null && (probe.isOk() || probe.getCode() == Status.Code.DEADLINE_EXCEEDED);
        this.http = speaksHttp ? channel : null;
        this.guard = new ReleaseGuard(address.hostPort(), channel.hasEchoed(), this::unary);
    }

    /**
     * Connects to the first server that is ready, or else to the first that responds, which can say what it waits for.
     * One that is slow or returns an HTTP error is the last choice.
     */
    static Connection open(List<ServerAddress> servers) {
        IOException failure = null;
        Connection notReady = null;
        Connection lastChoice = null;
        for (ServerAddress server : servers) {
            try {
                Connection connection = new Connection(server);
                if (connection.probe != null && !connection.probe.isOk()) {
                    lastChoice = lastChoice == null ? connection : lastChoice;
                } else if (servers.size() == 1 || connection.isReady()) {
                    return connection;
                } else if (notReady == null) {
                    notReady = connection;
                }
            } catch (IOException unreachable) {
                failure = unreachable;
            }
        }
        if (notReady != null) {
            return notReady;
        }
        if (lastChoice != null) {
            // It may be a proxy that forwards only gRPC.
            return lastChoice;
        }
        throw Status.UNAVAILABLE
                .withDescription(failure instanceof UnknownHostException ? "unknown host" : null)
                .withCause(failure)
                .asRuntimeException();
    }

    private boolean isReady() {
        if (http != null) {
            return http.isReady();
        }
        ManagedChannel channel = address.overGrpc();
        try {
            HealthCheckResponse health = HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(HttpChannel.CONNECT_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .check(HealthCheckRequest.getDefaultInstance());
            return health.getStatus() == HealthCheckResponse.ServingStatus.SERVING;
        } catch (StatusRuntimeException unknown) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    public ServerAddress address() {
        return address;
    }

    /** Connects to another member of the same cluster, with the same credentials. */
    public Connection to(ServerAddress member) throws IOException {
        Connection other = new Connection(member);
        other.token = token;
        return other;
    }

    /** Empty if there is none. */
    public String token() {
        return token.get();
    }

    void warnOfStaleReads(Consumer<String> warn) {
        staleWarning = new StaleWarning(warn);
    }

    public void use(String secret) {
        String checked = checkedToken(secret);
        token = () -> checked;
    }

    /** Each call reads its token from the file. */
    public void use(TokenFile file) {
        token = file::current;
    }

    static String checkedToken(String secret) {
        if (!secret.matches("[!-~]*")) {
            throw new CommandException(
                    "The token is not valid: it contains spaces or other characters that no token has. Check that it "
                            + "was copied correctly.");
        }
        return secret;
    }

    void logIn(String user, String password) {
        use("");
        use(AuthGrpc.newBlockingStub(channel())
                .withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS)
                .login(LoginRequest.newBuilder()
                        .setUser(user)
                        .setPassword(password)
                        .build())
                .getAccessToken());
    }

    public OperatorGrpc.OperatorBlockingStub operator() {
        return OperatorGrpc.newBlockingStub(channel()).withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
    }

    public RegistryGrpc.RegistryBlockingStub registry() {
        return RegistryGrpc.newBlockingStub(channel()).withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
    }

    public MoveGrpc.MoveBlockingStub migration() {
        return MoveGrpc.newBlockingStub(channel()).withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
    }

    public DrainsGrpc.DrainsBlockingStub drains() {
        return DrainsGrpc.newBlockingStub(channel()).withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
    }

    public DiagnosisGrpc.DiagnosisBlockingStub diagnosis() {
        return DiagnosisGrpc.newBlockingStub(channel()).withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
    }

    public ConfigGrpc.ConfigBlockingStub configs() {
        return ConfigGrpc.newBlockingStub(channel()).withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
    }

    public SecretsGrpc.SecretsBlockingStub secrets() {
        return SecretsGrpc.newBlockingStub(channel()).withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
    }

    /** The registry without a time limit, for streams. */
    public RegistryGrpc.RegistryBlockingStub streams() {
        return RegistryGrpc.newBlockingStub(ClientInterceptors.intercept(authenticated(grpc()), guard));
    }

    public boolean isOnMainPort() {
        return http != null;
    }

    /** See {@link HttpChannel#get}; null if the address is a gRPC port. */
    @Nullable
    public HttpURLConnection get(String path, int readTimeoutMs) throws IOException {
        return http == null ? null : http.get(path, token(), readTimeoutMs);
    }

    /** The channel for unary calls, with the credentials of the caller. */
    public Channel channel() {
        return ClientInterceptors.intercept(unary(), staleWarning, guard);
    }

    private Channel unary() {
        return authenticated(http == null ? grpc() : http);
    }

    private Channel grpc() {
        if (grpc == null) {
            grpc = address.overGrpc();
        }
        return ClientInterceptors.intercept(grpc, new ProxiedCalls(address.path(), probe, address.keys()));
    }

    private Channel authenticated(Channel channel) {
        return ClientInterceptors.intercept(channel, new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                Metadata headers = new Metadata();
                String current = token();
                if (!current.isEmpty()) {
                    headers.put(AUTHORIZATION, "Bearer " + current);
                }
                return MetadataUtils.newAttachHeadersInterceptor(headers).interceptCall(method, options, next);
            }
        });
    }

    public static CallOptions options() {
        return CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        if (grpc != null) {
            grpc.shutdownNow();
        }
    }
}
