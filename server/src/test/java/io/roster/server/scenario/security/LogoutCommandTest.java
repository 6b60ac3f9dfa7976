// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.LogoutRequest;
import io.roster.server.cli.CommandProcess;
import io.roster.server.cli.CommandProcess.Result;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The command {@code logout} always forgets the token, and says whether it remains valid. */
@Tag("security")
class LogoutCommandTest extends Sites {
    private final ApiToken operator = ApiToken.random();
    private final Map<Setting, Object> settings = new HashMap<>(Map.of(Setting.LEAVE_GRACE, 0));

    private CommandProcess commands;

    @BeforeEach
    void start() throws IOException {
        UsersText users = new UsersText().user("ann", "read *").token(operator, "operator", "operate *");
        settings.put(Setting.USERS, users.in(folder.resolve("users.json")));
        settings.put(Setting.TOKEN_KEY, Files.writeString(folder.resolve("token.key"), SecretKeys.newKey()));
        commands = opened(new CommandProcess(folder, Map.of("ROSTER_PASSWORD", "secret")));
    }

    @Test
    void itEndsItsLoginOnAllMembersAndNoOtherLogin() throws IOException {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), settings);
        String token = logIn(members.get(0).port(), "--user ann");
        String ofApplication = newToken(members.get(0));
        assertThat(members).allMatch(member -> accepts(member, token));

        Result result = logOut();

        assertThat(result.exitCode()).isZero();
        assertThat(result.out() + result.err()).contains("has ended").doesNotContain("remains valid");
        assertThat(members).noneMatch(member -> accepts(member, token));
        assertThat(members).allMatch(member -> accepts(member, ofApplication));
    }

    @Test
    void itWorksOnTheGrpcPortAndIsAudited() throws IOException {
        Site site = site("data", settings);
        String token = logIn(site.server().grpcPort(), "--user ann");

        assertThat(logOut().out()).contains("has ended");

        assertThat(accepts(site, token)).isFalse();
        assertThat(site.roster("audit", "--caller=ann", "--token-file=" + tokenFile()))
                .contains("logout");
    }

    @Test
    void anApiTokenIsNeverRevoked() throws IOException {
        Site site = site("data", settings);
        logIn(site.port(), "--token-file " + tokenFile());

        assertThat(logOut().out()).contains("API token", "remains valid");
        assertThatThrownBy(() -> logOut(site, operator.secret())).hasMessageContaining("UNAUTHENTICATED");

        assertThat(accepts(site, operator.secret())).isTrue();
    }

    @Test
    void aFullTableOfLogoutsIsNamedAndBlocksNoRevocation() throws IOException {
        Site site = site("data", settings);
        for (int i = 0; i < 100; i++) {
            logOut(site, newToken(site));
        }
        logIn(site.port(), "--user ann");
        String other = newToken(site);

        assertRemainsValid("too many recent logouts");

        site.roster("user", "revoke", "ann", "--token-file=" + tokenFile());
        assertThat(accepts(site, other)).isFalse();
    }

    @Test
    void aStoppedServerIsNamed() throws IOException {
        Site site = site("data", settings);
        int port = site.port();
        logIn(port, "--user ann");
        site.close();

        assertRemainsValid("cannot reach the server at http://127.0.0.1:" + port);
    }

    @Test
    void aSilentServerIsNotAwaitedForLong() throws IOException {
        save(opened(new ServerSocket(0, 10, InetAddress.getLoopbackAddress())).getLocalPort());

        assertRemainsValid("has not responded within");
    }

    @Test
    void aServerWithoutTheCallIsTooOld() throws IOException {
        HttpServer old = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        old.createContext("/", exchange -> {
            exchange.sendResponseHeaders(exchange.getRequestMethod().equals("GET") ? 200 : 404, -1);
            exchange.close();
        });
        old.start();
        opened(() -> old.stop(0));
        save(old.getAddress().getPort());

        assertRemainsValid("too old");
    }

    @Test
    void aTokenThatTheServerDoesNotKnowIsNotReportedAsEnded() throws IOException {
        save(site("data", settings).port());

        assertRemainsValid("not from a login at this server");
    }

    @Test
    void anUnreadableFileIsDeletedAndNoFileIsNoError() throws IOException {
        save(1);
        Files.write(file(), new byte[] {(byte) 0xff});

        assertRemainsValid("could not be read");
        assertThat(logOut()).isEqualTo(new Result(0, "Logged out. There was no saved token.\n", ""));
    }

    private void assertRemainsValid(String reason) {
        Result result = logOut();
        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("remains valid");
        assertThat(result.err()).contains(reason);
    }

    private Path file() {
        return folder.resolve("roster/login");
    }

    private Path tokenFile() throws IOException {
        return Files.writeString(folder.resolve("token"), operator.secret());
    }

    private void save(int port) throws IOException {
        Files.createDirectories(folder.resolve("roster"));
        Files.writeString(file(), "token=foreign\nserver=http://127.0.0.1:" + port);
    }

    /** Returns the saved token. */
    private String logIn(int port, String options) throws IOException {
        Result result = commands.run("login --server 127.0.0.1:" + port + ' ' + options);
        assertThat(result.exitCode()).as(result.err()).isZero();
        Properties saved = new Properties();
        saved.load(new StringReader(Files.readString(file())));
        return Objects.requireNonNull(saved.getProperty("token"));
    }

    private Result logOut() {
        Result result = commands.run("logout");
        assertThat(file()).doesNotExist();
        return result;
    }

    private static void logOut(Site site, String token) {
        assertThat(AuthGrpc.newBlockingStub(site.configs().getChannel())
                        .logout(LogoutRequest.newBuilder().setAccessToken(token).build())
                        .getStored())
                .isTrue();
    }

    private static String newToken(Site site) {
        return AuthGrpc.newBlockingStub(site.configs().getChannel())
                .login(LoginRequest.newBuilder()
                        .setUser("ann")
                        .setPassword("secret")
                        .build())
                .getAccessToken();
    }

    private static boolean accepts(Site site, String token) {
        return Peer.at("127.0.0.1")
                .http(site.port(), "GET /nacos/v1/ns/instance/list?serviceName=orders&accessToken=" + token)
                .startsWith("HTTP/1.1 200");
    }
}
