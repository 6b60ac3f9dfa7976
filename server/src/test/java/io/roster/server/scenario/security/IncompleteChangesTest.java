// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ChangePasswordRequest;
import io.roster.proto.v1.CredentialWarning;
import io.roster.proto.v1.SetUserRequest;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A logout or a change of credentials has its whole effect, or its response has a warning. */
@Tag("security")
class IncompleteChangesTest extends Sites {
    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
    private static final Peer PEER = Peer.at("127.0.0.1");

    private final ApiToken operator = ApiToken.random();
    private final Map<Setting, Object> settings = new HashMap<>(Map.of(Setting.LEAVE_GRACE, 0));

    @BeforeEach
    void writeFiles() throws IOException {
        settings.put(Setting.USERS, users().in(folder.resolve("users.json")));
        settings.put(Setting.TOKEN_KEY, Files.writeString(folder.resolve("token.key"), SecretKeys.newKey()));
    }

    @Test
    void aLogoutHoldsOnAllMembersOrWarnsWithoutAQuorum() {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), settings);
        Site first = members.get(0);
        Peer browser = logIn(first);
        Peer other = logIn(first);
        assertThat(isLoggedIn(browser, members.get(1))).isTrue();

        assertThat(browser.http(first.port(), "POST /ui/logout")).endsWith("[]");

        assertThat(isLoggedIn(browser, members.get(1))).isFalse();
        assertThat(isLoggedIn(other, members.get(1))).isTrue();

        members.get(1).close();
        assertThat(other.http(first.port(), "POST /ui/logout"))
                .startsWith("HTTP/1.1 200")
                .contains("was not stored", "roster user revoke ann");
        assertThat(isLoggedIn(other, first)).isFalse();
    }

    @Test
    void aLogoutSurvivesARestartAndARestore() throws IOException {
        Site first = site("data", settings);
        Peer browser = logIn(first);
        Peer other = logIn(first);
        assertThat(browser.http(first.port(), "POST /ui/logout")).endsWith("[]");
        first.close();
        FILES.backUp(folder.resolve("data"), folder.resolve("backup"));
        FILES.restore(folder.resolve("backup"), folder.resolve("restored"));

        for (String name : List.of("data", "restored")) {
            Site site = site(name, settings);
            assertThat(isLoggedIn(browser, site)).as(name).isFalse();
            assertThat(isLoggedIn(other, site)).as(name).isTrue();
        }
    }

    @Test
    void theTokensOfNacosOutlastAPasswordUntilARevocation() throws IOException {
        settings.put(Setting.NACOS_TOKENS, true);
        Site site = site("data", settings);

        assertThat(changePassword(site)).contains("Tokens that Nacos issues for ann stay valid");
        site.roster("user", "revoke", "ann", tokenFile());
        assertThat(changePassword(site)).isEmpty();
    }

    @Test
    void theUsersFileHidesTheChangesOfADurableUser() throws IOException {
        SetUserRequest bob =
                SetUserRequest.newBuilder().setName("bob").setPassword("first").build();
        Site first = site("data", settings).as(operator);
        assertThat(first.operator().setUser(bob).getWarningsList()).isEmpty();
        first.close();
        users().user("bob", "read *").in(folder.resolve("users.json"));
        Site site = site("data", settings).as(operator);

        assertThat(site.operator().setUser(bob).getWarnings(0).getText()).contains("stay as they were");
        assertThat(site.roster("user", "delete", "bob", tokenFile())).contains("stay as they were");
    }

    private UsersText users() {
        return new UsersText().user("ann", "read *").token(operator, "operator", "operate *");
    }

    private String tokenFile() throws IOException {
        return "--token-file=" + Files.writeString(folder.resolve("token"), operator.secret());
    }

    private static Peer logIn(Site site) {
        String response = PEER.http(site.port(), "POST /ui/login?user=ann&password=secret");
        return PEER.sending("Cookie", response.replaceFirst("(?is).*?set-cookie: ([^;]+).*", "$1"));
    }

    private static boolean isLoggedIn(Peer browser, Site site) {
        return browser.http(site.port(), "GET /ui/session").startsWith("HTTP/1.1 200");
    }

    private static String changePassword(Site site) {
        return AuthGrpc.newBlockingStub(site.configs().getChannel())
                .changePassword(ChangePasswordRequest.newBuilder()
                        .setUser("ann")
                        .setOldPassword("secret")
                        .setNewPassword("secret")
                        .build())
                .getWarningsList()
                .stream()
                .map(CredentialWarning::getText)
                .collect(Collectors.joining());
    }
}
