// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.ListProblemsRequest;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.Registrant;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.RejectedClients;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Operators see the clients that cannot register. */
@Tag("security")
class RejectedRegistrationsTest extends Sites {
    private final ApiToken operator = ApiToken.random();
    private final ApiToken team = ApiToken.random();
    private final ApiToken writer = ApiToken.random();
    private final ApiToken reader = ApiToken.random();
    private Map<Setting, Object> settings;
    private String tokenFile;

    @BeforeEach
    void writeFiles() throws IOException {
        Path users = new UsersText()
                .token(operator, "operator", "operate *")
                .user("admin", "operate *")
                .token(team, "team", "operate public")
                .token(writer, "writer", "write *")
                .token(reader, "reader", "read *", "write other")
                .in(folder.resolve("users.json"));
        Path key = Files.writeString(folder.resolve("token.key"), SecretKeys.newKey());
        settings = Map.of(
                Setting.USERS,
                users,
                Setting.TOKEN_KEY,
                key,
                Setting.LEAVE_GRACE,
                0,
                Setting.EUREKA_NAMESPACE,
                "public");
        tokenFile = "--token-file=" + Files.writeString(folder.resolve("token"), operator.secret());
    }

    @ParameterizedTest
    @EnumSource
    void aClientIsShownUntilItSucceeds(Registrant client) throws Exception {
        Site site = site("data", settings).as(operator);

        rejectRepeatedly(client, site, reader, "stock", 1);
        rejectRepeatedly(client, site, writer, "orders", 16_385);
        rejectRepeatedly(client, site, ApiToken.random(), "orders", 1);

        // A command that logs in on the same host must not hide the client.
        AuthGrpc.newBlockingStub(site.operator().getChannel())
                .login(LoginRequest.newBuilder()
                        .setUser("admin")
                        .setPassword("secret")
                        .build());
        assertThat(shown(site)).containsExactly("limit writer orders", "permission reader stock", "credentials  ");
        assertThat(site.roster("status", tokenFile))
                .contains("writer at 127.0.0.1 cannot register in", "(rejected 3 times)", "--max-metadata-length");
        assertThat(Peer.at("127.0.0.1")
                        .sending("Authorization", "Bearer " + operator.secret())
                        .http(site.port(), "GET /metrics"))
                .contains("roster_rejected_clients 3.0", "roster_rejected_registrations_total{cause=\"limit\"} 3.0");

        assertThat(client.register(site, writer.secret(), "orders", 16_384)).isTrue();

        assertThat(shown(site)).containsExactly("permission reader stock");
    }

    @Test
    void eachMemberShowsWhatTheUserMayOperate() throws Exception {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), settings);
        Site asked = members.get(1);
        rejectRepeatedly(Registrant.NACOS_HTTP, members.get(0), reader, "orders", 1);
        rejectRepeatedly(Registrant.NACOS_HTTP, members.get(0), ApiToken.random(), "orders", 1);

        Site.eventually(() -> {
            assertThat(asked.roster("status", tokenFile)).contains("reader at 127.0.0.1 cannot register");
            assertThat(explained(asked.as(operator)))
                    .contains("cannot register in this service", "before its service is known");
            assertThat(explained(asked.as(team)))
                    .contains("cannot register in this service")
                    .doesNotContain("before its service is known");
            assertThat(shown(asked.as(team))).containsExactly("permission reader orders");
        });
        assertThat(shown(asked.as(reader))).isEmpty();
    }

    private static void rejectRepeatedly(Registrant client, Site site, ApiToken token, String service, int length)
            throws Exception {
        for (int i = 0; i < RejectedClients.REPEATED; i++) {
            assertThat(client.register(site, token.secret(), service, length)).isFalse();
        }
    }

    private static List<String> shown(Site site) {
        return OverviewGrpc.newBlockingStub(site.operator().getChannel())
                .listProblems(ListProblemsRequest.getDefaultInstance())
                .getRejectedClients()
                .getClientsList()
                .stream()
                .map(each -> String.join(
                        " ", each.getCause(), each.getUser(), each.getService().getName()))
                .toList();
    }

    private static String explained(Site site) {
        return site.operator()
                .explain(ExplainRequest.newBuilder()
                        .setService(Site.service("orders"))
                        .setInstance(Site.key(80).toBuilder().setIp("127.0.0.1"))
                        .build())
                .toString();
    }
}
