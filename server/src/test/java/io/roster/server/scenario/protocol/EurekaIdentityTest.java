// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static io.roster.server.fixture.client.EurekaRequests.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.UrlEscapers;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.ExplainRequest;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.server.LoggedWarnings;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.outcome.Futures;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under which names and addresses consumers of all protocols find a Eureka instance. */
class EurekaIdentityTest extends Sites {

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private Site site;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private EurekaRequests eureka;

    @BeforeEach
    void start() throws IOException {
        site = site("data", Map.of(Setting.EUREKA_NAMESPACE, "public"));
        eureka = EurekaRequests.to(site);
    }

    @Test
    void aCanaryHasItsApplicationsNameOnlyWhileNoInstanceHasThatAsItsVipAddress() {
        eureka.register(instance("bill", "canary", 2).put("vipAddress", "bill-canary"));
        assertThat(site.ports("bill")).containsExactly(2);
        eureka.register(instance("bill", "stable", 1));

        assertThat(eureka.list("/apps")).containsExactly("BILL canary UP", "BILL stable UP");
        assertThat(eureka.list("/vips/bill")).containsExactly("BILL stable UP");
        assertThat(site.ports("bill")).containsExactly(1);
        assertThat(site.ports("bill-canary")).containsExactly(2);
        assertThat(site.operator()
                        .explain(ExplainRequest.newBuilder()
                                .setService(Site.service("bill"))
                                .setInstance(Site.key(2))
                                .build())
                        .getTraffic())
                .contains("another VIP address");

        drain("bill", "127.0.0.9", 1);
        assertThat(site.ports("bill")).isEmpty();
        assertThat(eureka.status("DELETE /apps/BILL/stable")).isEqualTo(200);
        assertThat(site.ports("bill")).containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bill", "bill-canary"})
    void aDrainUnderEitherNameStopsEurekasConsumersAndHidesAnOverrideWithUp(String service) {
        eureka.register(instance("bill", "stable", 1));
        eureka.register(
                instance("bill", "canary", 2).put("vipAddress", "bill-canary").put("overriddenStatus", "UP"));

        drain(service, "127.0.0.9", 2);

        assertThat(eureka.list("/vips/bill-canary")).containsExactly("BILL canary OUT_OF_SERVICE");
        assertThat(eureka.get("/instances/canary").findValuesAsText("overriddenStatus"))
                .containsExactly("UNKNOWN");
    }

    @Test
    void replicasWithAPlaceholderAddressAreListedByTheirHostNames() {
        Futures.all(Stream.of("a", "b", "c")
                        .map(host -> CompletableFuture.supplyAsync(() -> eureka.tryToRegister(replica(host))))
                        .toList())
                .join();

        assertThat(site.list("web")).extracting(each -> each.getIp()).containsExactly("a", "b", "c");
        assertThat(eureka.get("/apps").findValuesAsText("ipAddr")).hasSize(3).containsOnly("127.0.0.1");
        assertThat(Stream.of("a", "b", "c").map(id -> eureka.status("PUT /apps/WEB/" + id)))
                .containsOnly(200);
        drain("web", "a", 3000);
        assertThat(eureka.list("/apps")).containsExactly("WEB a OUT_OF_SERVICE", "WEB b UP", "WEB c UP");

        assertThat(Stream.of("a", "b", "c").map(id -> eureka.status("DELETE /apps/WEB/" + id)))
                .containsOnly(200);
        eureka.register(replica("a"));
        assertThat(eureka.list("/apps")).containsExactly("WEB a OUT_OF_SERVICE");
    }

    @Test
    void aDrainStillAppliesWhenItsInstanceMovesToItsHostName() {
        eureka.register(replica("a"));
        drain("web", "127.0.0.1", 3000);
        eureka.register(replica("b"));

        assertThat(eureka.list("/apps")).contains("WEB a OUT_OF_SERVICE");
        assertThatThrownBy(() -> site.roster("undrain", "web", "b:3000"))
                .hasMessageContaining("other instances have too");
        drain("web", "a", 3000);
        site.roster("undrain", "web", "127.0.0.1:3000");
        assertThat(eureka.list("/apps")).containsExactly("WEB a OUT_OF_SERVICE", "WEB b UP");
    }

    @Test
    void processesThatShareASecurePortAreKeptApartByTheirPlainPorts() {
        List.of(8990, 8991, 8990, 8991).forEach(port -> eureka.register(secure(port)));

        assertThat(eureka.list("/apps")).containsExactly("WEB p8990 UP", "WEB p8991 UP");
        assertThat(site.list("web"))
                .extracting(each -> each.getPort() + " " + each.containsMetadata("secure"))
                .containsExactly("8990 false", "8991 false");

        assertThatThrownBy(() -> drain("web", "127.0.0.9", 443)).hasMessageContaining("several hosts");
        drain("web", "127.0.0.9", 8990);
        assertThat(Stream.of("p8990", "p8991").map(id -> eureka.status("DELETE /apps/WEB/" + id)))
                .containsOnly(200);
        List.of(8991, 8990).forEach(port -> eureka.register(secure(port)));
        assertThat(eureka.list("/apps")).containsExactly("WEB p8990 OUT_OF_SERVICE", "WEB p8991 UP");
    }

    @Test
    void aDrainStillAppliesWhenItsInstanceMovesToItsPlainPort() {
        eureka.register(secure(8990));
        drain("web", "127.0.0.9", 443);
        eureka.register(secure(8991));

        assertThat(eureka.list("/apps")).contains("WEB p8990 OUT_OF_SERVICE");
    }

    @Test
    void theAddressOfTheRequestRevealsAPlaceholderAndAFormerContainer() throws IOException {
        Site behindProxy =
                site("proxied", Map.of(Setting.EUREKA_NAMESPACE, "public", Setting.TRUSTED_PROXIES, "127.0.0.1"));
        EurekaRequests remote = EurekaRequests.to(behindProxy).with("X-Forwarded-For", "127.0.0.9");
        try (LoggedWarnings warnings = new LoggedWarnings(folder)) {
            remote.register(replica("a"));
            remote.register(
                    replica("old-pod").put("instanceId", folder.toString()).put("ipAddr", "127.0.0.9"));
            remote.register(replica("new-pod").put("ipAddr", "127.0.0.9"));

            assertThat(behindProxy.list("web")).extracting(each -> each.getIp()).containsExactly("127.0.0.9", "a");
            assertThat(warnings.about(folder)).contains("is replaced by new-pod");
        }
    }

    @Test
    void anInstanceLeavesItsFormerAddressAlsoIfTheCaseOfItsVipAddressChanges() {
        eureka.register(instance("PAY", "a", 1));
        eureka.register(instance("pay", "a", 2));

        assertThat(site.ports("PAY")).isEmpty();
        assertThat(eureka.get("/instances/a").at("/instance/port/$").asInt()).isEqualTo(2);
    }

    @Test
    void namesThatAServiceCannotHaveAreMappedWithoutCollisions() {
        List<String> names = List.of("Api Gateway", "Api%20Gateway", "Api%2520Gateway", "Api-Gateway", "@Api@@Gateway");
        for (int i = 0; i < names.size(); i++) {
            String path = "/apps/" + UrlEscapers.urlPathSegmentEscaper().escape(names.get(i));
            assertThat(eureka.send("POST " + path, "{\"instance\":" + instance(names.get(i), "a", i + 1) + '}')
                            .status())
                    .isEqualTo(204);
        }
        site.register("Api%20Gateway", 9);

        assertThat(site.ports("Api%20Gateway")).containsExactly(1, 9);
        assertThat(eureka.get("/apps/API%20GATEWAY").findValuesAsText("vipAddress"))
                .containsExactly("Api Gateway", "Api Gateway");
        assertThat(eureka.get("/apps").findValuesAsText("vipAddress"))
                .hasSize(6)
                .containsAll(names);
    }

    private static ObjectNode secure(int port) {
        ObjectNode sent = instance("web", "p" + port, port);
        sent.putObject("securePort").put("$", 443).put("@enabled", "true");
        return sent;
    }

    private static ObjectNode replica(String host) {
        return instance("web", host, 3000).put("ipAddr", "127.0.0.1").put("hostName", host);
    }

    private void drain(String service, String host, int port) {
        assertThat(site.operator()
                        .drain(DrainRequest.newBuilder()
                                .setService(Site.service(service))
                                .setInstance(Site.key(port).toBuilder().setIp(host))
                                .setTimeoutMs(1)
                                .build())
                        .hasOverride())
                .isTrue();
    }
}
