// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.EnableWritesRequest;
import io.roster.proto.v1.SourceCheck;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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
        list(there, "users", user("app"));
        list(there, "roles", "'username':'app','role':'team'");
        list(there, "permissions", "'role':'team','resource':'prod:DEFAULT_GROUP:*','action':'r'");
        assertThat(check(here, there).getUsers()).isOne();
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

    @Test
    void eachRightThatIsWiderInRosterGetsANote() throws IOException {
        Site there = secured("there");
        Site here = secured("here", new UsersText().anonymous("read public"));
        list(there, "users", user("app"), user("ann"), user("bob"));
        list(there, "roles", "'username':'app','role':'ci'", "'username':'ann','role':'team'");
        list(
                there,
                "permissions",
                "'role':'ci','resource':'prod:*:*','action':'w'",
                "'role':'team','resource':'test:*:naming/shop*','action':'w'",
                "'role':'team','resource':'test:*:*','action':'r'");
        List<String> lasting = List.of(
                "KIND_NOTE role ci: the source lets it only write, but in Roster this grant also allows reading: write prod:*:*",
                "KIND_NOTE users: the source requires a login, but the entry anonymous in Roster's users file admits clients"
                        + " without one");

        assertThat(texts(check(here, there).getFindingsList()))
                .containsAll(lasting)
                .noneMatch(each -> each.matches(".* (role team|user \\w+): .*"));
        here.move().startMoveReadOnly(StartMoveRequest.getDefaultInstance());
        here.awaitEqual();
        assertThat(texts(here.status().getNotesList())).containsExactlyInAnyOrderElementsOf(lasting);

        list(there, "users", user("app"), user("ann"));
        permit(here, "role=team&resource=prod:*:*&action=r");
        eventually(() -> assertThat(texts(here.status().getNotesList())).hasSize(4));
        there.close();
        eventually(() -> assertThat(here.status().getSourceCanStop()).isTrue());
        assertThat(here.roster(
                        "migrate",
                        "finish",
                        "--token-file=" + Files.writeString(folder.resolve("token"), token.secret())))
                .contains(
                        "note: role ci: ",
                        "note: user ann: it has grants in Roster that the source does not give it: read prod:*:*\n",
                        "note: user bob: it can log in to Roster, but the source does not have it");
    }

    /** The stand-in serves the lists of a Nacos, with its hashes and permissions, from configurations. */
    private SourceCheck check(Site here, Site there) throws IOException {
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        proxy.rewrite(uri -> uri.replaceFirst("/auth/(\\w+s)\\?.*", "/cs/configs?group=DEFAULT_GROUP&dataId=$1"));
        return here.check(CheckSourceRequest.newBuilder()
                .setSource(proxy.address())
                .setUser("admin")
                .setPassword("secret"));
    }

    private void permit(Site site, String permission) throws IOException {
        HttpURLConnection call = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + site.port() + "/nacos/v1/auth/permissions?" + permission)
                        .toURL()
                        .openConnection();
        call.setRequestMethod("POST");
        call.setRequestProperty("Authorization", "Bearer " + token.secret());
        assertThat(call.getResponseCode()).isEqualTo(200);
    }

    private static void list(Site there, String name, String... rows) {
        there.publish(name, ("{'pageItems':[{" + String.join("},{", rows) + "}]}").replace('\'', '"'));
    }

    private static String user(String name) {
        return "'username':'" + name + "','password':'" + UsersText.SECRET + "'";
    }

    private Site secured(String name) throws IOException {
        return secured(name, new UsersText());
    }

    private Site secured(String name, UsersText others) throws IOException {
        Path users = others.user("admin", "operate *")
                .token(token, "test", "operate *")
                .in(folder.resolve(name + ".json"));
        return site(name, Map.of(Setting.USERS, users)).as(token);
    }
}
