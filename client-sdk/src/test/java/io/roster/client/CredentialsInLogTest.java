// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.LoginResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** What the client and its libraries log at their finest levels, through SLF4J and java.util.logging. */
@Isolated
final class CredentialsInLogTest {
    private static final String PASSWORD = "marked-password";
    private static final String TOKEN = "marked-token";

    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final Logger slf4j = (Logger) LoggerFactory.getLogger("io");
    private final java.util.logging.Logger jdk = java.util.logging.Logger.getLogger("io");

    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            // The test's server runs in the same process.
            if (!event.getLoggerName().endsWith("NettyServerHandler")) {
                lines.add(event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
        }
    };

    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord record) {
            lines.add(new SimpleFormatter().format(record));
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private Server server;

    @BeforeEach
    void start() throws IOException {
        appender.start();
        slf4j.addAppender(appender);
        slf4j.setAdditive(false);
        slf4j.setLevel(Level.TRACE);
        jdk.addHandler(handler);
        jdk.setLevel(java.util.logging.Level.ALL);
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new FakeServer())
                .addService(new AuthGrpc.AuthImplBase() {
                    @Override
                    public void login(LoginRequest request, StreamObserver<LoginResponse> response) {
                        response.onNext(LoginResponse.newBuilder()
                                .setAccessToken(TOKEN)
                                .setExpiresInMs(3_600_000)
                                .build());
                        response.onCompleted();
                    }
                })
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
        jdk.setLevel(null);
        jdk.removeHandler(handler);
        slf4j.setLevel(null);
        slf4j.setAdditive(true);
        slf4j.detachAppender(appender);
    }

    @Test
    void aLoginShowsNeitherThePasswordNorItsToken() {
        use(RosterClient.builder().credentials("ann", PASSWORD));

        assertNoCredentials();
    }

    @Test
    void aTokenIsNotShown() {
        use(RosterClient.builder().token(TOKEN));

        assertNoCredentials();
    }

    @Test
    void aTokenThatEndsWithALineBreakIsNotShown() {
        use(RosterClient.builder().token(TOKEN + '\n'));

        assertNoCredentials();
    }

    @Test
    void theApplicationsOwnConnectionsStillLogTheirFrames() {
        use(RosterClient.builder());
        ManagedChannel own = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .build();
        try {
            var unused = AuthGrpc.newBlockingStub(own)
                    .login(LoginRequest.newBuilder().setPassword(PASSWORD).build());
        } finally {
            own.shutdownNow();
        }

        assertThat(lines).anyMatch(line -> line.contains("OUTBOUND DATA") && line.contains(hex(PASSWORD)));
    }

    private void use(RosterClientBuilder builder) {
        try (RosterClient client = builder.servers("127.0.0.1:" + server.getPort())
                .timeout(Duration.ofMinutes(1))
                .build()) {
            client.registerInstance("orders", "10.0.0.1", 80);
        }
    }

    private void assertNoCredentials() {
        String log = String.join("\n", lines);
        assertThat(log).as("gRPC's log is on").contains("Entering READY state");
        for (String secret : new String[] {PASSWORD, TOKEN}) {
            String numbers = Arrays.toString(secret.getBytes(UTF_8));
            assertThat(log).doesNotContain(secret, hex(secret), numbers.substring(1, numbers.length() - 1));
        }
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(UTF_8));
    }
}
