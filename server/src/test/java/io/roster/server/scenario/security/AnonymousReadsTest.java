// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An anonymous client gets only the version of a configuration that is meant for it. */
@Tag("security")
@Tag("gate")
class AnonymousReadsTest extends Sites {

    private static final ApiToken ADMIN = ApiToken.random();
    private static final String NAME = "?dataId=a&group=DEFAULT_GROUP";
    private static final List<String> NACOS_READS = List.of(
            "GET /nacos/v1/cs/configs" + NAME,
            "GET /nacos/v2/cs/config" + NAME,
            "GET /nacos/v3/client/cs/config" + NAME);

    private final Peer client = Peer.at("127.0.0.1");

    @Test
    void choosingAVersionNeedsCredentials() throws IOException {
        Site site = start();
        ConfigGrpc.ConfigBlockingStub configs = configs(site);

        for (GetConfigRequest.Builder request :
                List.of(get().setRevision(1), get().setGray("beta"), get().setStable(true))) {
            assertThat(site.configs().get(request.build()).getAuthor()).isEqualTo("hidden-author");
            assertThatThrownBy(() -> configs.get(request.build())).hasMessageStartingWith("UNAUTHENTICATED");
        }
        site.delete("a");
        for (String field : List.of("'revision':1", "'gray':'beta'", "'stable':true")) {
            String message = ("{'key':{'dataId':'a'}," + field + "}").replace('\'', '"');
            assertThat(client.http(
                            site.port(),
                            "GET /roster.v1.Config/Get?encoding=json&message="
                                    + URLEncoder.encode(message, StandardCharsets.UTF_8)))
                    .startsWith("HTTP/1.1 401");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void readsAndEventsDoNotSayWhoMadeAChange(int length) throws IOException {
        Site site = start();
        site.configs()
                .publish(Site.publication("a", "x".repeat(length))
                        .setMessage("hidden")
                        .build());

        assertThat(List.of(
                        configs(site).get(get().build()),
                        configs(site).get(get().setDecrypt(true).build()),
                        firstEvent(site)))
                .allSatisfy(config -> {
                    assertThat(config.getLength()).isEqualTo(length);
                    assertThat(config.toString()).doesNotContain("hidden", "127.0.0.1");
                });
    }

    @Test
    void aRemovalShowsNothingOfTheHistory() throws IOException {
        Site site = start();
        site.delete("a");
        assertThat(firstEvent(site).toString()).contains("removed: true").doesNotContain("hidden", "127.0.0.1");

        gray(site, "hidden-name", "hidden", GrayRule.newBuilder().setAddresses("127.0.0.7"));
        site.configs()
                .delete(DeleteConfigRequest.newBuilder()
                        .setKey(Site.config("a"))
                        .setGray("hidden-name")
                        .build());
        assertThat(firstEvent(site).toString()).contains("removed: true").doesNotContain("hidden");
    }

    @Test
    void noFieldOfNacosSelectsAnotherVersion() throws Exception {
        Site site = start();
        NacosPeer nacos = nacos(site, client.host());

        for (String field : AnonymousFieldsTest.namedFields()) {
            for (String value : List.of("1", "all", "beta", "127.0.0.7")) {
                for (String read : NACOS_READS) {
                    assertThat(client.http(site.port(), read + "&" + field + "=" + value))
                            .as(field)
                            .startsWith("HTTP")
                            .doesNotContain("hidden");
                }
                assertThat(query(nacos, field, value)).as(field).doesNotContain("hidden");
            }
        }
    }

    @Test
    void aClientGetsTheGrayVersionsWhoseRulesMatchIt() throws Exception {
        Site site = start();
        gray(site, "tag_blue", "for-blue", GrayRule.newBuilder().setTag("blue"));
        gray(site, "proxied", "for-8", GrayRule.newBuilder().setAddresses("127.0.0.8"));

        assertThat(configs(site)
                        .get(get().putLabels("Vipserver-Tag", "blue").build())
                        .getContent())
                .isEqualTo("for-blue");
        assertThat(configs(site).get(get().setClientIp("127.0.0.8").build()).getGray())
                .isEqualTo("proxied");
        assertThat(query(nacos(site, client.host()), "tag", "blue")).contains("for-blue");
        assertThat(query(nacos(site, "127.0.0.8"), "tag", "")).contains("for-8");
        for (String read : NACOS_READS) {
            assertThat(client.http(site.port(), read + "&tag=blue")).contains("for-blue");
            assertThat(client.http(site.port(), read + "&tag=beta&accessToken=" + ADMIN.secret()))
                    .contains("hidden-gray");
        }
    }

    @Test
    void aLoopbackServerGivesNoGrantsUnderAForeignHostName() throws IOException {
        Site site = start();
        String read = NACOS_READS.get(0);

        for (String request : List.of(
                read,
                "POST /nacos/v1/cs/configs/listener?Listening-Configs=a%02DEFAULT_GROUP%02%01",
                "GET /roster.v1.Registry/ListServices?encoding=json&message=%7B%7D",
                "GET /eureka/apps")) {
            assertThat(withHost(site, request, "pages.example.com")).startsWith("HTTP/1.1 403");
        }
        for (String request : List.of(read + "&accessToken=" + ADMIN.secret(), "GET /ui/")) {
            assertThat(withHost(site, request, "pages.example.com")).startsWith("HTTP/1.1 200");
        }
        assertThat(withHost(site, read, "localhost:8848")).endsWith("current");
    }

    /** All that an anonymous client must not see has the word "hidden". */
    private Site start() throws IOException {
        Path users = new UsersText()
                .token(ADMIN, "hidden-author", "operate *")
                .anonymous("read *")
                .in(folder.resolve("users.json"));
        Site site = site("data", Map.of(Setting.USERS, users, Setting.EUREKA_NAMESPACE, "public"))
                .as(ADMIN);
        site.publish("a", "hidden-old");
        site.publish("a", "current");
        gray(site, "beta", "hidden-gray", GrayRule.newBuilder().setAddresses("127.0.0.7"));
        gray(site, "tag_beta", "hidden-gray", GrayRule.newBuilder().setAddresses("127.0.0.7"));
        return site;
    }

    private static void gray(Site site, String name, String content, GrayRule.Builder rule) {
        site.configs()
                .publish(Site.publication("a", content)
                        .setGray(name)
                        .setRule(rule)
                        .build());
    }

    private static GetConfigRequest.Builder get() {
        return GetConfigRequest.newBuilder().setKey(Site.config("a"));
    }

    private ConfigGrpc.ConfigBlockingStub configs(Site site) {
        return ConfigGrpc.newBlockingStub(opened(client.grpc(site.port())).channel());
    }

    private Configuration firstEvent(Site site) {
        return configs(site)
                .watch(WatchConfigsRequest.newBuilder()
                        .addSelectors(ConfigSelector.newBuilder().setPrefix(true))
                        .setAfterRevision(1)
                        .build())
                .next()
                .getConfig();
    }

    private NacosPeer nacos(Site site, String reportedIp) throws InterruptedException {
        return new NacosPeer(opened(client.grpc(site.port())).channel(), reportedIp);
    }

    private static String query(NacosPeer nacos, String field, String value) {
        return nacos.ask(
                "ConfigQueryRequest", "{'dataId':'a','group':'DEFAULT_GROUP','" + field + "':'" + value + "'}");
    }

    private String withHost(Site site, String request, String host) throws IOException {
        try (Socket socket = client.connect(site.port())) {
            String head = request + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
