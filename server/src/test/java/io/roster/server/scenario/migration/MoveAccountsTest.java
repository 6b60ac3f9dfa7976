// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.EnableWritesRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a migration reports about logins and restricted accounts. */
@Tag("migration")
class MoveAccountsTest extends Sites {
    private final ApiToken token = ApiToken.random();

    @Test
    void theCheckNamesTheRemediesForOpenClientsAndAMissingAccount() throws IOException {
        Site open = site("open");
        Site secured = secured("secured");

        assertThat(texts(secured.check(Api.NACOS_3.at(open.port())).getFindingsList()))
                .anyMatch(each -> each.contains("the entry anonymous; see security.md#clients-without-credentials"));
        assertThat(texts(open.check(Api.NACOS_3.at(secured.port())).getFindingsList()))
                .anyMatch(each -> each.startsWith("KIND_PROBLEM") && each.contains("--source-user"));
    }

    @Test
    void aCheckThatFindsNoNamespaceIsAProblem() throws IOException {
        SourceProxy proxy = opened(new SourceProxy(site("there").port()));
        // That route returns an empty list.
        proxy.rewrite(uri -> uri.replace("/v1/console/namespaces?", "/v1/cs/history/configs?tenant=none"));

        assertThatThrownBy(() -> site("here").roster("migrate", "check", proxy.address()))
                .hasMessageContainingAll("no namespace was found", "--only public", "Next: fix the problems");
    }

    @Test
    void aLostPermissionStaysInTheStatusAndACopiedUserIsNoFinding() throws IOException {
        Site there = secured("there");
        Site here = secured("here");
        // The stand-in serves the lists of a Nacos, with its hashes and permissions, from configurations.
        Map.of(
                        "users",
                        "'username':'app','password':'" + UsersText.SECRET + "'",
                        "roles",
                        "'username':'app','role':'team'",
                        "permissions",
                        "'role':'team','resource':'prod:DEFAULT_GROUP:*','action':'r'")
                .forEach((list, row) -> there.publish(list, ("{'pageItems':[{" + row + "}]}").replace('\'', '"')));
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        proxy.rewrite(uri -> uri.replaceFirst("/auth/(\\w+s)\\?.*", "/cs/configs?group=DEFAULT_GROUP&dataId=$1"));
        assertThat(here.check(CheckSourceRequest.newBuilder()
                                .setSource(proxy.address())
                                .setUser("admin")
                                .setPassword("secret"))
                        .getUsers())
                .isOne();
        here.move().startMoveReadOnly(StartMoveRequest.getDefaultInstance());
        here.awaitEqual();
        assertThat(texts(here.status().getNotesList()))
                .singleElement()
                .asString()
                .contains("role team", "prod:DEFAULT_GROUP:*");

        assertThat(texts(here.move()
                        .enableWrites(EnableWritesRequest.getDefaultInstance())
                        .getFindingsList()))
                .noneMatch(each -> each.contains("user app"));
        assertThat(here.status().getNotesList()).hasSize(1);
    }

    private Site secured(String name) throws IOException {
        Path users = new UsersText()
                .user("admin", "operate *")
                .token(token, "test", "operate *")
                .in(folder.resolve("users.json"));
        return site(name, Map.of(Setting.USERS, users)).as(token);
    }
}
