// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.Member;
import io.roster.server.fixture.Ports;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How members report each other's users files. */
@Tag("cluster")
@Tag("gate")
class MemberSettingsTest extends Sites {
    private final ApiToken admin = ApiToken.random();
    private final List<Integer> ports = List.of(Ports.free(), Ports.free());

    @Test
    void aMemberThatMissedARevokedGrantIsReportedUntilItReloads() throws IOException {
        Files.writeString(folder.resolve("token.key"), "QUJD".repeat(12));
        Site first = start(0, grant(0, "read prod +secrets"));
        Site second = start(1, grant(1, "read prod +secrets"));
        awaitDifferences(first);

        grant(0, "read prod");
        awaitDifferences(first, "users");
        awaitDifferences(second, "users");

        Path revoked = grant(1, "read prod");
        awaitDifferences(first);

        second.close();
        awaitDifferences(start(1, revoked));
        awaitDifferences(first);
    }

    private Path grant(int member, String grant) {
        return new UsersText()
                .token(admin, "admin", "operate *")
                .user("shop", grant)
                .in(folder.resolve("users-" + member));
    }

    private Site start(int member, Path users) {
        Map<Setting, Object> settings =
                Map.of(Setting.USERS, users, Setting.TOKEN_KEY, folder.resolve("token.key"), Setting.LEAVE_GRACE, 0);
        return opened(member(ports.get(member), ports, settings)).as(admin);
    }

    private static void awaitDifferences(Site site, String... settings) {
        Site.eventually(() -> assertThat(site.operator()
                        .listMembers(ListMembersRequest.getDefaultInstance())
                        .getMembersList())
                .filteredOn(member -> member.getState() == Member.State.STATE_CONNECTED)
                .singleElement()
                .satisfies(
                        member -> assertThat(member.getDifferentSettingsList()).containsExactly(settings)));
    }

    /** An IOException ends the program with 1, after which systemd starts it again. An invalid setting does not. */
    @Test
    void aNameThatDoesNotResolveIsNoInvalidSetting() {
        // No resolver is asked for a label of this length.
        String host = "a".repeat(64) + ".invalid";
        Map<Setting, Object> settings =
                Map.of(Setting.CLUSTER_PORT, ports.get(0), Setting.CLUSTER_MEMBERS, host + ':' + ports.get(0));

        assertThatThrownBy(() -> site("one", settings))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot resolve " + host);
    }
}
