// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.server.RosterServer;
import io.roster.server.TurnedClock;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A real server in this process, which keeps its ports and its data over restarts. Used by one thread at a time. */
final class Server implements AutoCloseable {
    /** The child namespace, so that Eureka's lists also show inheritance. */
    static final String EUREKA_NAMESPACE = "pr";

    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .build();

    private final int port = RosterProcess.freePorts();
    private final TurnedClock clock;
    private final RosterServer.Builder settings;
    private @Nullable RosterServer running;

    record Response(int status, String body) {
        JsonNode json() {
            assertThat(status).as(body).isEqualTo(200);
            return parse(body);
        }
    }

    Server(Path data, TurnedClock clock, Map<Setting, Object> cluster) {
        this.clock = clock;
        settings = RosterServer.builder()
                .port(port)
                .set(Setting.DNS_PORT, 0)
                .set(Setting.EUREKA_NAMESPACE, EUREKA_NAMESPACE)
                .set(Setting.DATA_DIR, data)
                .set(Setting.DURABLE, true)
                .set(Setting.WARM_START, true)
                .set(Setting.EVENT_LOOPS, 2)
                .set(Setting.ZONE_NETWORKS, Consumer.ZONE_NETWORKS)
                .set(Setting.NACOS_SINGLE_KIND, false)
                .set(Setting.CHECK_LOST_CLIENTS, false)
                .set(Setting.SHUTDOWN_GRACE, 0);
        // Nothing ends by the real time, however slow the machine is.
        Stream.of(
                        Setting.STARTUP_GRACE,
                        Setting.HEARTBEAT_TIMEOUT,
                        Setting.DELETE_TIMEOUT,
                        Setting.HEALTH_CHECK_PERIOD,
                        Setting.OVERRIDE_EXPIRY)
                .forEach(each -> settings.set(each, TurnedClock.HOUR_MS));
        cluster.forEach(settings::set);
    }

    /** Reads JSON that may have single quotes, and none around names. */
    static JsonNode parse(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void start() {
        try {
            running = clock.start(settings);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    int dnsPort() {
        return Objects.requireNonNull(running).dnsPort();
    }

    ManagedChannel connect() {
        return NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .directExecutor()
                .build();
    }

    Response call(String method, String json) {
        return http("127.0.0.1", "POST /roster.v1." + method, parse(json).toString());
    }

    /** Sends a request from a local address, which the HTTP client of Java 17 cannot do. */
    Response http(String from, String request, String body) {
        try (Socket socket = new Socket("127.0.0.1", port, InetAddress.getByName(from), 0)) {
            socket.setSoTimeout((int) Timeouts.EVENT.toMillis());
            String head = "%s HTTP/1.0\r\nHost: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n"
                    .formatted(request, address(), body.length());
            socket.getOutputStream().write((head + body).getBytes(StandardCharsets.UTF_8));
            String[] parts =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\r\n\r\n", 2);
            return new Response(Integer.parseInt(parts[0].split(" ", 3)[1]), parts[1]);
        } catch (IOException failure) {
            throw new UncheckedIOException(request, failure);
        }
    }

    @Override
    public void close() {
        if (running != null) {
            running.close();
        }
    }
}
