// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * nginx {@code stream} in front of both ports of the servers, for the applications. Each zone has an address that prefers
 * its nearest server, so a scenario knows whose connections it breaks when it kills a server.
 */
final class LoadBalancer implements AutoCloseable {

    /** The address from which the servers see all applications connect, and which they advertise as their own. */
    static final String IP = "127.0.0.2";

    private static final Path MODULE = Path.of("/usr/lib/nginx/modules/ngx_stream_module.so");
    private static final int GRPC_OFFSET = 1_000;

    private final List<Integer> ports =
            Stream.of(Zone.values()).map(zone -> RosterProcess.freePorts()).toList();
    private final ExternalProgram nginx;

    LoadBalancer(Path folder, List<Integer> servers) throws IOException {
        StringBuilder listeners = new StringBuilder();
        for (Zone zone : Zone.values()) {
            listeners.append(listener(zone, servers, 0)).append(listener(zone, servers, GRPC_OFFSET));
        }
        // After a failed attempt, the SDK tries the advertised addresses. They must not lead around the load balancer.
        for (int server : servers) {
            listeners.append("server { listen %s:%d; proxy_pass roster_%d; }%n"
                    .formatted(IP, server + GRPC_OFFSET, port(Zone.A) + GRPC_OFFSET));
        }
        Path configuration = Files.writeString(folder.resolve("nginx.conf"), """
                load_module %s;
                daemon off;
                master_process off;
                pid nginx.pid;
                error_log nginx.log;
                events {}
                stream {
                  proxy_bind %s;
                %s}
                """.formatted(
                        MODULE, IP, listeners.toString().indent(2)));
        nginx = ExternalProgram.start(
                List.of(program(), "-e", "stderr", "-p", folder.toString(), "-c", configuration.toString()));
    }

    /** The path of nginx. The test is skipped without it or its module. */
    static String program() {
        assumeTrue(Files.exists(MODULE), "libnginx-mod-stream is not installed");
        return DebianProgram.find("nginx");
    }

    /** What the applications of a zone use as the address of the registry. */
    String address(Zone zone) {
        return "127.0.0.1:" + port(zone);
    }

    void awaitReady() {
        for (int port : ports) {
            Api api = new Api(port);
            Wait.untilAsserted(
                    "nginx", () -> assertThat(api.isReady()).as("%s", nginx).isTrue());
        }
    }

    @Override
    public void close() {
        nginx.close();
    }

    private int port(Zone zone) {
        return ports.get(zone.nearestServer());
    }

    private String listener(Zone zone, List<Integer> servers, int offset) {
        // With max_fails=0, a server that has returned gets connections at once.
        String upstreams = IntStream.range(0, servers.size())
                .mapToObj(i -> "  server 127.0.0.1:%d max_fails=0%s;"
                        .formatted(servers.get(i) + offset, i == zone.nearestServer() ? "" : " backup"))
                .collect(Collectors.joining("\n"));
        return """
                upstream roster_%1$d {
                %2$s
                }
                server {
                  listen 127.0.0.1:%1$d;
                  proxy_pass roster_%1$d;
                }
                """.formatted(port(zone) + offset, upstreams);
    }
}
