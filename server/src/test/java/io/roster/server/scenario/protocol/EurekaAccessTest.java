// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static io.roster.server.fixture.client.EurekaRequests.instance;
import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.common.collect.ObjectArrays;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Permissions in Eureka's API. */
class EurekaAccessTest extends Sites {

    private final ApiToken reader = ApiToken.random();
    private final ApiToken outsider = ApiToken.random();
    private final ApiToken operator = ApiToken.random();

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private Site site;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private EurekaRequests anonymous;

    @BeforeEach
    void start() throws IOException {
        Path users = new UsersText()
                .user("shop", "write prod shop")
                .user("odd", BCrypt.withDefaults().hashToString(4, "roster_2026!".toCharArray()), List.of("read prod"))
                .token(reader, "reader", "read prod")
                .token(outsider, "outsider", "operate public")
                .token(operator, "operator", "operate *")
                .in(folder.resolve("users.json"));
        site = site("data", Map.of(Setting.USERS, users, Setting.EUREKA_NAMESPACE, "prod"))
                .as(operator);
        anonymous = EurekaRequests.to(site);
        as(operator).register(instance("orders", "a", 1));
    }

    @Test
    void eachRouteNeedsCredentialsAndAGrantForTheService() {
        List<String> routes = site.routes().stream()
                .filter(route -> route.contains(" /eureka/"))
                .map(route ->
                        route.replace("/eureka", "").replace("{app}", "ORDERS").replace("{id}", "a") + "?value=DOWN")
                .toList();
        String body = "{\"instance\":" + instance("orders", "a", 2) + '}';

        assertThat(routes).hasSize(26).allSatisfy(route -> {
            assertThat(anonymous.send(route, body).status()).as(route).isEqualTo(401);
            assertThat(anonymous.as("shop", "wrong").send(route, body).status())
                    .as(route)
                    .isEqualTo(401);
            assertThat(as(reader).send(route, body).status()).as(route).isEqualTo(route.startsWith("GET") ? 200 : 403);
            for (EurekaRequests other : List.of(as(outsider), anonymous.as("shop", "secret"))) {
                assertThat(other.with("Accept", "*/*").send(route, body).text())
                        .as(route)
                        .doesNotContain("host-9");
            }
        });
        assertThat(as(operator).list("/apps")).containsExactly("ORDERS a UP");
        assertThat(site.list("prod/orders"))
                .singleElement()
                .matches(each -> each.getPort() == 1 && !each.containsMetadata("value"));
    }

    @Test
    void anErrorHasNoBodyThatSpringsClientWouldParseAsJson() {
        for (String request : List.of("GET /apps", "PUT /apps/ORDERS/a")) {
            assertThat(anonymous.send(request, "").status()).isEqualTo(401);
            assertThat(anonymous.send(request, "").text()).isEmpty();
        }
        EurekaRequests curl = anonymous.with("Accept", "*/*");
        assertThat(curl.send("GET /apps", "").text()).isNotBlank();
        assertThat(curl.send("PUT /apps/ORDERS/a", "").text()).isEmpty();
        assertThat(anonymous.tryToRegister(instance("orders", "b", 2)).text()).isNotBlank();
    }

    @Test
    void usersDoNotShareAList() {
        EurekaRequests shop = anonymous.as("shop", "secret");
        shop.register(instance("shop", "b", 2));

        assertThat(as(reader).list("/apps")).containsExactly("ORDERS a UP", "SHOP b UP");
        assertThat(shop.list("/apps")).containsExactly("SHOP b UP");
        assertThat(as(outsider).list("/apps")).isEmpty();
    }

    @Test
    void aUserCannotPutAnInstanceIntoAnotherApplication() {
        EurekaRequests shop = anonymous.as("shop", "secret");

        assertThat(shop.tryToRegister(instance("shop", "b", 2).put("app", "ORDERS"))
                        .status())
                .isEqualTo(403);
        assertThat(shop.tryToRegister(instance("shop", "b", 2).put("vipAddress", "shop,orders"))
                        .status())
                .isEqualTo(403);
        site.register(
                "prod/shop",
                Site.instance(3).putMetadata("eureka.app", "ORDERS").putMetadata("eureka.instanceId", "a"));

        assertThat(as(reader).list("/apps")).containsExactly("ORDERS a UP", "SHOP 127.0.0.9:shop:3 UP");
    }

    @Test
    void overridesAndMetadataUpdatesAreAuditedWithoutValues() throws IOException {
        Path token = Files.writeString(folder.resolve("token"), operator.secret());
        assertThat(as(operator).status("PUT /apps/ORDERS/a/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        assertThat(as(operator).status("DELETE /apps/ORDERS/a/status")).isEqualTo(200);
        assertThat(as(operator).status("PUT /apps/ORDERS/a/metadata?color=hidden"))
                .isEqualTo(200);

        Site.eventually(() -> assertThat(site.roster("audit", "--token-file=" + token))
                .contains(
                        "Eureka.OverrideStatus",
                        "OUT_OF_SERVICE",
                        "Eureka.RemoveStatusOverride",
                        "Eureka.UpdateMetadata",
                        "color")
                .doesNotContain("hidden"));
    }

    @Test
    void anOperatorsUpdateOutlastsTheApplicationsHeartbeats() {
        EurekaRequests shop = anonymous.as("shop", "secret");
        shop.register(instance("shop", "b", 2));
        assertThat(as(operator).status("PUT /apps/SHOP/b/metadata?color=red")).isEqualTo(200);

        assertThat(shop.status("PUT /apps/SHOP/b?lastDirtyTimestamp=1000")).isEqualTo(200);
    }

    @Test
    void anUnknownPathAcceptsATokenAsThePassword() {
        assertThat(as(operator).status("PUT /apps/ORDERS/a%2Fb")).isEqualTo(404);
    }

    @Test
    void aServiceWithACommaIsLeftOut() throws IOException {
        site.register("prod/shop,orders", 3);
        site.register("prod/shop%2Corders", 4);

        assertThat(as(reader).list("/apps")).containsExactly("ORDERS a UP");
        assertThat(as(reader).list("/apps/delta")).containsExactly("ORDERS a UP");
        assertThat(roster("explain", "-n", "prod", "shop,orders", "127.0.0.9:3"))
                .contains("split the name");
    }

    @Test
    void aUserCannotJoinAServiceByAnotherCase() throws IOException {
        EurekaRequests shop = anonymous.as("shop", "secret");
        shop.register(instance("shop", "viaVip", 4).put("vipAddress", "shop,shop-admin"));
        as(operator).register(instance("Shop-Admin", "own", 2));
        shop.register(instance("shop-admin", "own", 3));

        assertThat(as(reader).get("/apps").findValuesAsText("vipAddress"))
                .containsExactly("orders", "shop", "Shop-Admin");
        assertThat(roster("explain", "-n", "prod", "shop-admin", "127.0.0.9:3")).contains("may not write Shop-Admin");
        assertThat(shop.status("DELETE /apps/SHOP-ADMIN/own")).isEqualTo(200);
        assertThat(as(reader).list("/vips/shop-admin")).containsExactly("SHOP-ADMIN own UP");
    }

    @Test
    void aPasswordMayBeginLikeAToken() {

        assertThat(anonymous.as("odd", "roster_2026!").status("GET /apps")).isEqualTo(200);
    }

    @Test
    void aTokenInTheQueryDoesNotBecomeMetadata() {
        assertThat(as(operator).status("PUT /apps/ORDERS/a/metadata?accessToken=" + operator.secret()))
                .isEqualTo(400);

        assertThat(as(reader).get("/apps").toString()).doesNotContain(operator.secret());
    }

    private String roster(String... arguments) throws IOException {
        return site.roster(ObjectArrays.concat(
                arguments, "--token-file=" + Files.writeString(folder.resolve("token"), operator.secret())));
    }

    private EurekaRequests as(ApiToken token) {
        return anonymous.as("any", token.secret());
    }
}
