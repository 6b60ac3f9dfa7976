// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.roster.bench.process.FreePort;
import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Health checks of servers by other projects, each in a process of its own. */
@Tag("server")
@Execution(ExecutionMode.CONCURRENT)
class HealthCheckIT {

    private static final String SERVICE = "checked";

    @TempDir
    private Path folder;

    private static void awaitHealth(RosterClient client, boolean isHealthy) {
        await().atMost(Timeouts.EVENT)
                .until(() ->
                        client.getAllInstances(SERVICE).stream().allMatch(instance -> instance.healthy() == isHealthy));
    }

    private static void register(RosterClient client, int port, String check) {
        client.registerInstance(
                SERVICE,
                Instance.builder("127.0.0.1", port)
                        .metadata(Map.of("roster.check", check))
                        .build());
    }

    private Process startNginx(String nginx, int port, int status) throws IOException {
        Path configuration = Files.writeString(folder.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid %1$s/nginx.pid;
                error_log stderr;
                events {}
                http {
                  access_log off;
                  client_body_temp_path %1$s;
                  proxy_temp_path %1$s;
                  fastcgi_temp_path %1$s;
                  uwsgi_temp_path %1$s;
                  scgi_temp_path %1$s;
                  server {
                    listen 127.0.0.1:%2$d;
                    location = /healthz { return %3$d; }
                  }
                }
                """.formatted(folder, port, status));
        return DebianProgram.start(nginx, "-e", "stderr", "-c", configuration.toString());
    }

    @Test
    void nginxIsCheckedOverHttp() throws Exception {
        String nginx = DebianProgram.find("nginx");
        int port = FreePort.withNeighbour(0);
        try (TestServer server = TestServer.start();
                RosterClient client = server.client().build()) {
            Process healthy = startNginx(nginx, port, 200);
            try {
                register(client, port, "http:/healthz;interval=1s;fall=2;rise=1");
                awaitHealth(client, true);
            } finally {
                healthy.destroyForcibly().waitFor();
            }
            awaitHealth(client, false);
            Process overloaded = startNginx(nginx, port, 503);
            try {
                HttpResponse<Void> answer = answerOf(port);
                assertThat(answer.statusCode()).isEqualTo(503);
                awaitHealth(client, false);
            } finally {
                overloaded.destroyForcibly().waitFor();
            }
            Process recovered = startNginx(nginx, port, 200);
            try {
                awaitHealth(client, true);
            } finally {
                recovered.destroyForcibly();
            }
        }
    }

    private static HttpResponse<Void> answerOf(int port) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/healthz"))
                .build();
        return await().atMost(Timeouts.EVENT)
                .ignoreExceptions()
                .until(
                        () -> HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding()),
                        answer -> true);
    }

    @Test
    void haproxyIsCheckedOverTcpAndHttp() throws Exception {
        String haproxy = DebianProgram.find("haproxy");
        int port = FreePort.withNeighbour(0);
        Path configuration = Files.writeString(folder.resolve("haproxy.cfg"), """
                defaults
                  mode http
                  timeout connect 5s
                  timeout client 5s
                  timeout server 5s
                frontend checked
                  bind 127.0.0.1:%d
                  monitor-uri /alive
                """.formatted(port));
        for (String check : List.of("tcp;interval=1s;rise=1", "http:/alive;interval=1s;rise=1;method=HEAD")) {
            try (TestServer server = TestServer.start();
                    RosterClient client = server.client().build()) {
                register(client, port, check);
                awaitHealth(client, false);
                Process process = DebianProgram.start(haproxy, "-q", "-db", "-f", configuration.toString());
                try {
                    awaitHealth(client, true);
                } finally {
                    process.destroyForcibly().waitFor();
                }
                awaitHealth(client, false);
            }
        }
    }

    @Test
    void aGrpcServerIsCheckedByItsHealthService() throws Exception {
        HealthStatusManager health = new HealthStatusManager();
        Server target = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(health.getHealthService())
                .build()
                .start();
        try (TestServer server = TestServer.start();
                RosterClient client = server.client().build()) {
            health.setStatus("orders", ServingStatus.NOT_SERVING);
            register(client, target.getPort(), "grpc:orders;interval=1s;fall=1;rise=1");
            awaitHealth(client, false);
            health.setStatus("orders", ServingStatus.SERVING);
            awaitHealth(client, true);
        } finally {
            target.shutdownNow();
        }
    }
}
