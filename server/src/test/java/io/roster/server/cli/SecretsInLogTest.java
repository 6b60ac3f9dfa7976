// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.ContextInitializer;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.server.RosterServer;
import io.roster.server.cli.logging.Logging;
import io.roster.server.fixture.BearerToken;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** What the real log of a real server contains at its most detailed level. */
@ResourceLock("log")
class SecretsInLogTest {

    /** Nobody has this password, but it is sent like the right one. */
    private static final String PASSWORD = "pw-" + UUID.randomUUID();

    @TempDir
    Path folder;

    private final ApiToken token = ApiToken.random();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @BeforeEach
    void logEverything() {
        while (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext)) {
            // Another test has just begun to create it.
            Thread.onSpinWait();
        }
        Logging.start(Level.TRACE, output);
    }

    /** The other tests use the configuration for tests. */
    @AfterEach
    void restore() throws Exception {
        SLF4JBridgeHandler.uninstall();
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        new ContextInitializer(context).autoConfig();
        context.start();
    }

    private RosterServer.Builder server() {
        return RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.DATA_DIR, folder.resolve("data"))
                .set(
                        Setting.USERS,
                        new UsersText()
                                .user("deployer", "operate *")
                                .token(token, "tester", "operate *")
                                .in(folder.resolve("users.json")));
    }

    @Test
    void callsLeaveNoSecretsInTheLog() throws IOException {
        // An operator can also set the level of one logger.
        ((LoggerContext) LoggerFactory.getILoggerFactory())
                .getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerHandler")
                .setLevel(Level.TRACE);
        try (RosterServer running = server().start()) {
            callOverGrpc(running.grpcPort());
            send(running.port());
        }
        assertNoSecrets();
    }

    /** The TLS library describes what it cannot read, and that contains the request. */
    @Test
    void requestsInPlainTextToAPortWithTlsLeaveNoSecretsInTheLog() throws IOException {
        TestCertificates.Issued issued = new TestCertificates("Roster tests").issue("CN=server");
        try (RosterServer running = server().set(Setting.TLS_CERT, issued.certificateIn(folder.resolve("server.pem")))
                .set(Setting.TLS_KEY, issued.keyIn(folder.resolve("server.key")))
                .start()) {
            send(running.port());
            send(running.grpcPort());
        }
        assertNoSecrets();
    }

    private void callOverGrpc(int port) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS);
            assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                            channel,
                            AuthGrpc.getLoginMethod(),
                            options,
                            LoginRequest.newBuilder()
                                    .setUser("deployer")
                                    .setPassword(PASSWORD)
                                    .build()))
                    .hasMessageContaining("wrong password");
            assertThat(ClientCalls.blockingUnaryCall(
                                    BearerToken.of(token, channel),
                                    RegistryGrpc.getListServicesMethod(),
                                    options,
                                    ListServicesRequest.getDefaultInstance())
                            .getServicesCount())
                    .isZero();
        } finally {
            channel.shutdownNow();
        }
    }

    /** Sends a login with a token, and waits until the server closes the connection. */
    private void send(int port) throws IOException {
        String form = "username=deployer&password=" + PASSWORD;
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write(("POST /nacos/v1/auth/login?accessToken=" + token.secret() + " HTTP/1.1\r\n"
                                    + "Host: localhost\r\n"
                                    + "Connection: close\r\n"
                                    + "Authorization: Bearer "
                                    + token.secret()
                                    + "\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: "
                                    + form.length() + "\r\n\r\n" + form)
                            .getBytes(UTF_8));
            byte[] unused = socket.getInputStream().readAllBytes();
        }
    }

    private void assertNoSecrets() {
        Logging.stop();
        String log = output.toString(UTF_8);
        assertThat(log).as("the log is on").contains("loaded 2 users");
        String lower = log.toLowerCase(Locale.ROOT);
        for (String secret : new String[] {PASSWORD, token.secret()}) {
            assertThat(log).doesNotContain(secret);
            assertThat(lower).doesNotContain(HexFormat.of().formatHex(secret.getBytes(UTF_8)));
        }
    }
}
