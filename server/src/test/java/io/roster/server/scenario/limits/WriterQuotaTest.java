// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.DrainScope;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ScopedSelector;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whatever a writer creates leaves room for other users and for operators. */
@Tag("security")
class WriterQuotaTest extends Sites {

    private static final ApiToken ADMIN = ApiToken.random();
    private static final ApiToken SHOP = ApiToken.random();
    private static final ApiToken OTHER = ApiToken.random();
    private static final ApiToken TEAM = ApiToken.random();
    private static final String OK = "HTTP/1.1 200";
    private static final String LARGE = "%7B%22a%22:%22" + "x".repeat(1_000) + "%22%7D";
    private static final String INSTANCE = " /nacos/v1/ns/instance?ip=127.0.0.1&";

    /** A number replaces each #. */
    private static final Map<String, String> REQUESTS = Map.of(
            "services", "POST /nacos/v1/ns/service?serviceName=shop#",
            "metadata", "POST /nacos/v2/ns/service?serviceName=shop#&metadata=" + LARGE,
            "overrides", "PUT" + INSTANCE + "serviceName=shop&port=#&metadata=" + LARGE,
            "disabled", "PUT" + INSTANCE + "serviceName=shop&port=#&enabled=false&metadata=" + LARGE,
            "persistent", "POST" + INSTANCE + "serviceName=shop-p#&port=#&ephemeral=false",
            "ephemeral", "POST" + INSTANCE + "serviceName=shop-e#&port=#");

    @ParameterizedTest
    @CsvSource({
        "MAX_REGISTRY_BYTES, 60000, services",
        "MAX_REGISTRY_BYTES, 60000, metadata",
        "MAX_REGISTRY_BYTES, 60000, overrides",
        "MAX_REGISTRY_BYTES, 60000, disabled",
        "MAX_REGISTRY_BYTES, 60000, persistent",
        "MAX_REGISTRY_BYTES, 60000, ephemeral",
        "MAX_REGISTRY_BYTES, 60000, services ephemeral",
        "MAX_REGISTRY_BYTES, 60000, ephemeral services",
        "MAX_SERVICES, 40, services ephemeral",
        "MAX_SERVICES, 40, ephemeral persistent",
        "MAX_INSTANCES, 40, persistent ephemeral",
        "MAX_INSTANCES, 40, ephemeral persistent"
    })
    void aWriterCannotFillTheServer(Setting limit, int value, String kinds) throws IOException {
        Site site = start(limit, value);
        assertThat(send(site, ADMIN, "POST /nacos/v1/ns/service?serviceName=shop"))
                .startsWith(OK);
        for (String kind : kinds.split(" ", -1)) {
            fill(site, kind);
        }

        assertThat(send(site, OTHER, "POST" + INSTANCE + "serviceName=cart&port=999"))
                .startsWith(OK);
        assertThat(send(site, ADMIN, "PUT" + INSTANCE + "serviceName=cart&port=999&weight=2"))
                .startsWith(OK);
        assertThat(send(site, ADMIN, "POST /nacos/v1/ns/service?serviceName=stock"))
                .startsWith(OK);
    }

    @Test
    void concurrentRequestsDoNotExceedTheQuota() throws IOException {
        Site site = start(Setting.MAX_SERVICES, 4);
        List<CompletableFuture<String>> responses = IntStream.range(0, 32)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> send(site, SHOP, request("services", i)), Threads.oneEach("writer")))
                .toList();

        assertThat(responses.stream().map(CompletableFuture::join).filter(each -> each.startsWith(OK)))
                .hasSizeBetween(1, 2);
    }

    @Test
    void aFullQuotaStillLetsAnInstanceBeDisabled() throws IOException {
        Site site = start(Setting.MAX_REGISTRY_BYTES, 60_000);
        fill(site, "services");

        assertThat(send(site, OTHER, "POST" + INSTANCE + "serviceName=cart&port=1"))
                .startsWith(OK);
        assertThat(send(site, OTHER, "PUT" + INSTANCE + "serviceName=cart&port=1&enabled=false"))
                .startsWith(OK);
    }

    @Test
    void onlyAnOperatorOfTheWholeServerDrainsFarBeyondTheLimit() throws IOException {
        Site site = start(Setting.MAX_OVERRIDES, 1);
        for (int i = 1; i <= 40; i++) {
            assertThat(send(site, SHOP, request("ephemeral", i))).startsWith(OK);
        }
        ScopedSelector host = ScopedSelector.newBuilder()
                .setScope(DrainScope.newBuilder().setNamespace("public"))
                .setIp("127.0.0.1")
                .build();
        DrainAllRequest drain = DrainAllRequest.newBuilder()
                .setSelector(InstanceSelector.newBuilder().setScoped(host))
                .setForce(true)
                .setTimeoutMs(1)
                .build();

        assertThatThrownBy(() -> site.as(TEAM).drains().drain(drain))
                .hasMessageContaining("drained instances of namespace public");
        assertThat(site.as(ADMIN).drains().drain(drain).getInstances()).isEqualTo(40);
    }

    @Test
    void storedDataStaysAndCountsAfterARestartWithALowerQuota() throws IOException {
        Site before = start(Setting.MAX_SERVICES, 8);
        assertThat(fill(before, "persistent")).isEqualTo(4);
        before.close();
        Site site = start(Setting.MAX_SERVICES, 6);

        assertThat(site.ports("shop-p4")).containsExactly(4);
        assertThat(fill(site, "persistent")).isEqualTo(4);
        for (int i = 1; i <= 2; i++) {
            assertThat(send(site, SHOP, request("persistent", i).replace("POST", "DELETE")))
                    .startsWith(OK);
        }
        assertThat(fill(site, "services")).isEqualTo(1);
    }

    private Site start(Setting limit, int value) throws IOException {
        Path users = new UsersText()
                .token(ADMIN, "admin", "operate *")
                .token(TEAM, "team", "operate public")
                .token(SHOP, "shop", "write public shop")
                .token(OTHER, "other", "write public")
                .in(folder.resolve("users.json"));
        Site site = site("data", Map.of(Setting.USERS, users, limit, value)).as(ADMIN);
        site.awaitDurableData();
        return site;
    }

    /** Returns how many requests were accepted before the quota rejected one. */
    private static int fill(Site site, String kind) {
        int sent = 0;
        String response;
        do {
            response = send(site, SHOP, request(kind, ++sent));
        } while (response.startsWith(OK) && sent < 200);
        assertThat(response)
                .containsPattern("^HTTP/1.1 (429|503)")
                .containsPattern("principal-share|of (shop|namespace public): limit of");
        return sent - 1;
    }

    private static String request(String kind, int number) {
        return REQUESTS.getOrDefault(kind, "").replace("#", String.valueOf(number));
    }

    private static String send(Site site, ApiToken token, String request) {
        return Peer.at("127.0.0.1").http(site.port(), request + "&accessToken=" + token.secret());
    }
}
