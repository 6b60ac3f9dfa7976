// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ChangePasswordRequest;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.GetPropagationRequest;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.RevokeLoginsRequest;
import io.roster.proto.v1.SetUserRequest;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nacos clients on HTTP have no stream. After a new password, they keep what they have and get nothing else. */
@Tag("security")
class OutdatedPollsTest extends Sites {

    private static final String OK = "HTTP/1.1 200";
    private static final String REJECTED = "HTTP/1.1 403";
    private static final String RECORDED = "\"code\":10200";
    private static final String INSTANCE = "serviceName=orders&ip=127.0.0.9&port=";
    private static final String BEAT = "PUT /v1/ns/instance/beat?" + INSTANCE;
    private static final String POLL_LIST = "GET /v1/ns/instance/list?udpPort=9&serviceName=";
    private static final String READ = "GET /v1/cs/configs?group=DEFAULT_GROUP&dataId=";
    private static final Peer HOME = Peer.at("127.0.0.1");

    private final ApiToken operator = ApiToken.random();
    private final String secretKey = SecretKeys.newKey();
    private Map<Setting, Object> settings;

    @BeforeEach
    void writeFiles() throws IOException {
        Path users = new UsersText()
                .user("ann", "operate * +secrets")
                .user("bob", "write *")
                .user("cy", "read *", "write other")
                .token(operator, "operator", "operate *")
                .in(folder.resolve("users.json"));
        settings = Map.of(
                Setting.USERS,
                users,
                Setting.TOKEN_KEY,
                Files.writeString(folder.resolve("token.key"), SecretKeys.newKey()),
                Setting.SECRET_KEYS,
                Files.writeString(folder.resolve("keys"), secretKey),
                Setting.WARM_START,
                true,
                Setting.LEAVE_GRACE,
                0);
    }

    @Test
    void heartbeatsOnlyKeepInstancesUntilTheUserIsRevoked() throws IOException {
        Site site = site("data", settings).as(operator);
        String ann = logIn(site, "ann");
        register(site, ann, "1");
        register(site, ann, "2&healthy=false");
        // Another user takes over the address of the first instance.
        assertThat(send(site, logIn(site, "bob"), "POST /v1/ns/instance?serviceName=bobs&ip=127.0.0.9&port=1"))
                .startsWith(OK);
        List<Instance> before = site.list("orders");
        changePassword(site);

        for (String beat : List.of(BEAT + 1, BEAT + 2, fullBeat(1), "PUT /v2/ns/instance/beat?" + INSTANCE + 1)) {
            assertThat(send(site, ann, beat)).as(beat).contains(RECORDED);
        }
        assertThat(send(site, ann, "POST /v3/client/ns/instance?heartBeat=true&" + INSTANCE + 1))
                .contains("\"data\":\"ok\"");
        for (String other : List.of(
                BEAT + 4,
                BEAT + "unreadable",
                fullBeat(4),
                "POST /v1/ns/instance?" + INSTANCE + 1,
                "POST /v3/client/ns/instance?" + INSTANCE + 1,
                "POST /v3/client/ns/instance?heartBeat=true&" + INSTANCE + 4,
                "DELETE /v1/ns/instance?" + INSTANCE + 1)) {
            assertThat(send(site, ann, other)).as(other).startsWith(REJECTED).contains("the token is not valid");
        }
        assertThat(site.list("orders")).isEqualTo(before);

        revoke(site);
        assertThat(send(site, ann, BEAT + 1)).startsWith(REJECTED);
    }

    @Test
    void heartbeatsCountAfterARestart() throws IOException {
        Site first = site("data", settings);
        String ann = logIn(first, "ann");
        register(first, ann, "1");
        changePassword(first);
        first.close();

        Site site = site("data", settings);

        assertThat(send(site, ann, BEAT + 1)).contains(RECORDED);
        assertThat(send(site, ann, fullBeat(2))).startsWith(REJECTED);
    }

    @Test
    void heartbeatsStillNeedThePermissionForTheService() throws IOException {
        Site site = site("data", settings).as(operator);
        String reader = logIn(site, "cy");
        register(site, logIn(site, "bob"), "1");
        changePassword(site, "cy");

        assertThat(send(site, reader, BEAT + 1)).startsWith(REJECTED);
    }

    @Test
    void heartbeatsCountOnAnotherMember() {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), settings);
        Site home = members.get(0);
        Site other = members.get(1).as(operator);
        other.operator()
                .setUser(SetUserRequest.newBuilder()
                        .setName("dee")
                        .setPassword("secret")
                        .addRoles("ROLE_ADMIN")
                        .build());
        String dee = logIn(home, "dee");
        register(home, dee, "1");
        other.awaitPorts("orders", 1);

        changePassword(home, "dee");

        assertThat(send(other, dee, "GET /v1/ns/instance/list?serviceName=orders"))
                .startsWith(REJECTED);
        assertThat(send(other, dee, BEAT + 1)).contains(RECORDED);
        assertThat(send(other, dee, fullBeat(2))).startsWith(REJECTED);
    }

    @Test
    void onlyTheSubscriptionsOfTheSameUserAndHostContinue() throws IOException {
        Site site = site("data", settings).as(operator);
        String ann = logIn(site, "ann");
        assertThat(send(site, ann, POLL_LIST + "orders")).startsWith(OK);
        assertThat(send(site, ann, "GET /v1/ns/instance/list?serviceName=queried"))
                .startsWith(OK);
        assertThat(send(site, logIn(site, "bob"), POLL_LIST + "bobs")).startsWith(OK);
        changePassword(site);
        site.register("orders", 7777);

        assertThat(send(site, ann, POLL_LIST + "orders")).contains("\"port\":7777");
        for (String other : List.of("queried", "bobs", "orders&namespaceId=dev")) {
            assertThat(send(site, ann, POLL_LIST + other)).as(other).startsWith(REJECTED);
        }
        assertThat(send(site, ann, "GET /v1/ns/instance/list?serviceName=orders"))
                .startsWith(REJECTED);
        assertThat(send(Peer.at("127.0.0.2"), site, ann, POLL_LIST + "orders")).startsWith(REJECTED);

        revoke(site);
        assertThat(send(site, ann, POLL_LIST + "orders")).startsWith(REJECTED);
    }

    @Test
    void changesOfOtherCredentialsDelayNoPushAndNoDrain() throws IOException {
        Site site = site("data", settings).as(operator);
        site.register("billing", 1);
        DatagramSocket subscriber = subscribe(site, logIn(site, "bob"));

        String login = HOME.http(site.port(), "POST /ui/login?user=cy&password=secret");
        Peer browser = HOME.sending("Cookie", login.replaceFirst("(?is).*?set-cookie: ([^;]+).*", "$1"));
        assertThat(browser.http(site.port(), "POST /ui/logout")).startsWith(OK);
        changePassword(site);
        revoke(site);
        site.operator()
                .createToken(CreateTokenRequest.newBuilder()
                        .setName("new")
                        .addGrants(
                                Grant.newBuilder().setRole(Grant.Role.ROLE_READ).setNamespace("test"))
                        .build());

        DrainResponse drained = site.operator()
                .drain(DrainRequest.newBuilder()
                        .setService(Site.service("billing"))
                        .setInstance(Site.key(1))
                        .setTimeoutMs(5_000)
                        .build());
        assertThat(drained.getPropagation().getComplete()).isTrue();
        site.register("orders", 7777);
        assertThat(receive(subscriber, 30_000)).contains("7777");
    }

    @Test
    void pushesContinueAfterANewPasswordAndEndWithARevocation() throws IOException {
        Site site = site("data", settings).as(operator);
        DatagramSocket subscriber = subscribe(site, logIn(site, "ann"));

        changePassword(site);
        site.register("orders", 7777);
        assertThat(receive(subscriber, 30_000)).contains("7777");

        revoke(site);
        site.deregister("orders", 7777, true);
        assertThatThrownBy(() -> receive(subscriber, 500)).isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void longPollsKeepPlainConfigurationsAndGetNoSecret() throws Exception {
        Site site = site("data", settings).as(operator);
        String ann = logIn(site, "ann");
        assertThat(send(site, ann, poll("plain", "secret"))).startsWith(OK);
        changePassword(site);
        site.publish("other", "not for it");
        site.publish(
                "secret",
                SecretKeys.parse(secretKey)
                        .seal("new secret", new SecretScope("public", "", true))
                        .text());

        Peer waiting = HOME.sending("Long-Pulling-Timeout", "50000");
        CompletableFuture<String> held = CompletableFuture.supplyAsync(
                () -> send(waiting, site, ann, poll("plain", "secret", "other")), Threads.oneEach("poll"));
        Site.eventually(() -> assertThat(site.configs()
                        .listListeners(ListConfigListenersRequest.newBuilder()
                                .setKey(Site.config("secret"))
                                .build())
                        .getListenersList())
                .extracting(ConfigListener::getCurrent)
                .containsExactly(false));
        assertThat(send(site, ann, READ + "secret")).startsWith(REJECTED).doesNotContain("new secret", "roster-sealed");
        site.publish("plain", "new content");

        assertThat(held.get(60, TimeUnit.SECONDS)).endsWith("\r\n\r\nplain%02DEFAULT_GROUP%01");
        assertThat(send(site, ann, poll("plain", "secret", "other"))).endsWith("\r\n\r\nplain%02DEFAULT_GROUP%01");
        assertThat(send(site, ann, READ + "plain")).endsWith("new content");
        for (String other : List.of(
                "other",
                "plain&tenant=dev",
                "plain&show=all",
                "plain&beta=true",
                "plain&export=true",
                "plain&search=blur")) {
            assertThat(send(site, ann, READ + other)).as(other).startsWith(REJECTED);
        }
        assertThat(send(Peer.at("127.0.0.2"), site, ann, READ + "plain")).startsWith(REJECTED);

        revoke(site);
        assertThat(send(site, ann, READ + "plain")).startsWith(REJECTED);
        assertThat(send(site, ann, poll("plain"))).endsWith("\r\n\r\n");
    }

    private DatagramSocket subscribe(Site site, String token) throws IOException {
        DatagramSocket socket = opened(new DatagramSocket(0, InetAddress.getLoopbackAddress()));
        assertThat(send(site, token, "GET /v1/ns/instance/list?serviceName=orders&udpPort=" + socket.getLocalPort()))
                .startsWith(OK);
        Site.eventually(() -> assertThat(site.operator()
                        .getPropagation(GetPropagationRequest.newBuilder()
                                .setService(Site.service("orders"))
                                .build())
                        .getSubscribers())
                .isOne());
        return socket;
    }

    private static String receive(DatagramSocket socket, int timeoutMs) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[65_536], 65_536);
        socket.setSoTimeout(timeoutMs);
        socket.receive(packet);
        InputStream bytes = new ByteArrayInputStream(packet.getData(), 0, packet.getLength());
        return new String((packet.getData()[0] == 0x1f ? new GZIPInputStream(bytes) : bytes).readAllBytes(), UTF_8);
    }

    /** A poll of a client that has no content. */
    private static String poll(String... names) {
        return "POST /v1/cs/configs/listener?Listening-Configs=" + String.join("%02DEFAULT_GROUP%02%01", names)
                + "%02DEFAULT_GROUP%02%01";
    }

    /** It would move the instance to another cluster, or register it. */
    private static String fullBeat(int port) {
        return "PUT /v1/ns/instance/beat?serviceName=orders&beat="
                + URLEncoder.encode("{\"ip\":\"127.0.0.9\",\"port\":" + port + ",\"cluster\":\"moved\"}", UTF_8);
    }

    private static void register(Site site, String token, String port) {
        String lease = "{\"preserved.heart.beat.timeout\":\"3600000\",\"preserved.ip.delete.timeout\":\"3600000\"}";
        assertThat(send(
                        site,
                        token,
                        "POST /v1/ns/instance?" + INSTANCE + port + "&metadata=" + URLEncoder.encode(lease, UTF_8)))
                .startsWith(OK);
    }

    private static String send(Site site, String token, String request) {
        return send(HOME, site, token, request);
    }

    private static String send(Peer from, Site site, String token, String request) {
        return from.http(site.port(), request.replace(" /", " /nacos/") + "&accessToken=" + token);
    }

    private static String logIn(Site site, String user) {
        return AuthGrpc.newBlockingStub(site.configs().getChannel())
                .login(LoginRequest.newBuilder()
                        .setUser(user)
                        .setPassword("secret")
                        .build())
                .getAccessToken();
    }

    private static void changePassword(Site site) {
        changePassword(site, "ann");
    }

    private static void changePassword(Site site, String user) {
        AuthGrpc.newBlockingStub(site.configs().getChannel())
                .changePassword(ChangePasswordRequest.newBuilder()
                        .setUser(user)
                        .setOldPassword("secret")
                        .setNewPassword("other")
                        .build());
    }

    private static void revoke(Site site) {
        site.operator()
                .revokeLogins(RevokeLoginsRequest.newBuilder().setUser("ann").build());
    }
}
