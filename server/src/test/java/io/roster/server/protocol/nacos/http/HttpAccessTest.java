// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.NacosFeature;
import io.roster.server.OperatorFeatures;
import io.roster.server.SharedParts;
import io.roster.server.core.model.Limits;
import io.roster.server.fixture.TestNode;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.settings.Setting;
import io.roster.server.text.Sentence;
import io.roster.server.transport.grpc.ConnectRateLimiter;
import io.roster.server.transport.grpc.StreamLimits;
import io.roster.server.transport.http.Router;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls all routes of the main port without credentials and with too small a role. */
@Tag("security")
@Tag("gate")
class HttpAccessTest {

    /** Users may change their own passwords without a permission. */
    private static final String PASSWORD = "PUT .*/auth/users?";

    private final SecuredHttp http;

    HttpAccessTest(@TempDir Path folder) {
        http = new SecuredHttp(folder);
    }

    @AfterEach
    void stop() {
        http.close();
    }

    private static Map<String, Permission> routes() {
        TestNode node = new TestNode(1, Limits.DEFAULT);
        StreamLimits streams = new StreamLimits(1, 1, new ConnectRateLimiter(1, System::nanoTime), Integer.MAX_VALUE);
        SharedParts parts = node.parts(AccessControl.off(), streams);
        OperatorFeatures operator = node.operator(parts);
        try (NacosHttpApi api = new NacosFeature(node.node(), parts, new InstanceKinds(node.registry(), true, false))
                .http(
                        operator.metrics(),
                        new Switches(node.node().healthChecks(), 5_000),
                        (clients, server) -> {},
                        "/nacos",
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        1)) {
            Router router = new Router();
            api.addHealthRoutes(router);
            api.addRoutes(router);
            operator.calls(
                            service -> Sentence.EMPTY,
                            service -> CompletableFuture.completedFuture(Sentence.EMPTY),
                            namespace -> false)
                    .addRoutes(router);
            operator.metricsRoutes().addRoutes(router);
            return router.permissions();
        }
    }

    @Test
    void withoutCredentialsOnlyHealthStatusLoginAndAddressesAreOpen() {
        assertThat(routes()).hasSizeGreaterThan(90);
        routes().forEach((route, permission) -> {
            int status = http.ask(route, SecuredHttp.ORDERS).status();
            if ((permission == Permission.NONE || permission == Permission.OPTIONAL) && !route.matches(PASSWORD)) {
                assertThat(route)
                        .matches(
                                ".*/(live|ready|liveness|readiness|login|health|configs/listener|serverlist|(server|core)/state)");
            } else {
                assertThat(status).as(route).isEqualTo(403);
            }
            if (permission == Permission.PER_REQUEST && route.endsWith("/metrics")) {
                assertThat(http.ask(route, "").status()).as(route).isEqualTo(200);
            }
        });
    }

    @Test
    void withoutCredentialsMalformedRequestsForStatisticsAreRefusedAsWell() {
        assertThat(http.ask("GET /nacos/v1/ns/operator/metrics", "onlyStatus=maybe")
                        .status())
                .isEqualTo(403);
        assertThat(http.ask(
                                "GET /nacos/v1/ns/operator/metrics",
                                "onlyStatus=maybe",
                                "accessToken",
                                http.operator.secret())
                        .status())
                .isEqualTo(400);
    }

    @Test
    void aLongBodyThatMayContainTheCredentialsMustArriveInTime(@TempDir Path other) throws IOException {
        try (SecuredHttp impatient = new SecuredHttp(other, Map.of(Setting.HTTP_IDLE_TIMEOUT, 100));
                Socket slow = new Socket(InetAddress.getLoopbackAddress(), impatient.port())) {
            slow.getOutputStream()
                    .write(("POST /nacos/v1/ns/instance HTTP/1.1\r\nHost: localhost\r\nContent-Length: 100000\r\n"
                                    + "Content-Type: application/x-www-form-urlencoded\r\n\r\na=" + "a".repeat(10_000))
                            .getBytes(US_ASCII));
            assertThat(new String(slow.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.1 408")
                    .contains("the body has not arrived within 50 ms");
        }
    }

    @Test
    void grantsForAnotherNamespaceAreNotEnough() {
        routes().forEach((route, permission) -> {
            if (permission != Permission.NONE
                    && permission != Permission.OPTIONAL
                    && permission != Permission.READ_ANY) {
                assertThat(http.status(route, http.outsider)).as(route).isEqualTo(403);
            }
        });
    }

    @Test
    void readersMayOnlyReadAndWritersMayNotOperate() {
        routes().forEach((route, permission) -> {
            switch (permission) {
                case NONE, OPTIONAL, PER_REQUEST -> {}
                case READ, READ_ANY, READ_ALL -> {
                    assertThat(http.status(route, http.reader)).as(route).isNotEqualTo(403);
                    assertThat(http.status(route, http.writer)).as(route).isNotEqualTo(403);
                }
                case WRITE -> {
                    assertThat(http.status(route, http.reader)).as(route).isEqualTo(403);
                    assertThat(http.status(route, http.writer)).as(route).isNotEqualTo(403);
                }
                case OPERATE, OPERATE_ANY, OPERATE_ALL -> {
                    assertThat(http.status(route, http.reader)).as(route).isEqualTo(403);
                    assertThat(http.status(route, http.writer)).as(route).isEqualTo(403);
                }
            }
        });
    }

    @Test
    void operatorsMayCallEverything() {
        routes().keySet().stream()
                .filter(route -> !route.endsWith("login"))
                .forEach(route ->
                        assertThat(http.status(route, http.operator)).as(route).isNotEqualTo(403));
    }

    @Test
    void routesThatChangeStateAreClosedToReaders() {
        routes().forEach((route, permission) -> {
            if (!route.startsWith("GET ") && !route.matches(".*/(login|service/names|configs/listener)|" + PASSWORD)) {
                assertThat(permission).as(route).isIn(Permission.WRITE, Permission.OPERATE, Permission.OPERATE_ALL);
            }
        });
    }

    @Test
    void listsContainOnlyReadableServices() {
        for (String service : List.of("orders", "stock")) {
            for (String namespace : List.of("public", "elsewhere")) {
                http.bare(
                        "POST",
                        "/nacos/v1/ns/instance?ip=10.0.0.1&port=1&serviceName=" + service + "&namespaceId=" + namespace,
                        "",
                        "accessToken",
                        http.writer.secret());
            }
        }
        String deployer = http.login("deployer", "secret");
        for (String path : List.of(
                "/nacos/v1/ns/service/list?pageNo=1&pageSize=10",
                "/nacos/v1/ns/service/names?",
                "/nacos/v1/ns/catalog/services?",
                "/nacos/v1/ns/catalog/services?withInstances=true",
                "/nacos/v2/ns/service/list?",
                "/nacos/v3/admin/ns/service/list?")) {
            HttpServer.Answer seen = http.bare("GET", path, "", "accessToken", deployer);
            assertThat(seen.status()).as(path).isEqualTo(200);
            assertThat(seen.body()).as(path).contains("orders").doesNotContain("stock", "elsewhere");
        }
        assertThat(http.bare("GET", "/nacos/v1/console/namespaces", "", "accessToken", deployer)
                        .body())
                .doesNotContain("elsewhere");
        assertThat(http.bare("GET", "/nacos/v1/console/namespaces", "", "accessToken", http.outsider.secret())
                        .body())
                .contains("elsewhere");
    }
}
