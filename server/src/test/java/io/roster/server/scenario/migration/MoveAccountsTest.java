// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.texts;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ObjectArrays;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.EnableWritesRequest;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.Grant.Role;
import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.ListHeldChangesRequest;
import io.roster.proto.v1.SendClientsRequest;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.SetUserRoleRequest;
import io.roster.proto.v1.SourceCheck;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.proto.v1.UserRole;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
    void writingThatIncludesReadingAndTheOperatorsOwnGrantsAreListedWithoutBlocking() throws IOException {
        Site there = secured("there");
        Site here = secured("here", new UsersText().anonymous("read public"));
        list(there, "users", user("app"), user("ann"));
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
        assertThat(roles(here, "app")).containsExactly("ci");

        here.operator()
                .setUser(SetUserRequest.newBuilder()
                        .setName("ann")
                        .addRoles("team")
                        .addGrants(grant(Role.ROLE_READ, "prod"))
                        .build());
        list(there, "users", user("app"), user("ann"), user("later"));
        eventually(() -> assertThat(userNames(here)).contains("later"));
        here.awaitEqual();
        there.close();
        eventually(() -> assertThat(here.status().getSourceCanStop()).isTrue());
        assertThat(operate(here, "migrate", "finish"))
                .contains(
                        "note: role ci: ",
                        "note: user ann: it has grants in Roster that the source does not give it: read prod:*:*\n");
    }

    @Test
    void aRoleThatAllowsMoreInRosterIsLeftOutAndBlocksTheCutOver() throws IOException {
        Site there = secured("there");
        Site here = secured("here");
        list(there, "users", user("app"));
        list(there, "roles", "'username':'app','role':'team'", "'username':'app','role':'ci'");
        list(there, "permissions", permission("team", "test"), permission("ci", "build"));
        setTeam(here, grant(Role.ROLE_READ, "test"), grant(Role.ROLE_WRITE, "prod"));

        assertThat(texts(check(here, there).getFindingsList()))
                .anyMatch(each -> each.matches("KIND_DIFFERENCE role team: it allows more.*: write prod:\\*:\\*"));
        here.move().startMove(StartMoveRequest.getDefaultInstance());
        awaitBlocked(here, "role team: it allows more in Roster");
        assertThat(roles(here, "app")).containsExactly("ci");

        setTeam(here, grant(Role.ROLE_READ, "test"));
        here.awaitEqual();
        assertThat(roles(here, "app")).containsExactly("ci", "team");

        setTeam(here, grant(Role.ROLE_WRITE, "test"));
        awaitBlocked(here, "role team: it allows more in Roster");
        assertThat(roles(here, "app")).containsExactly("ci", "team");
    }

    @Test
    void rostersOwnUserWithTheNameOfASourcesUserAndMoreRightsBlocksTheCutOver() throws IOException {
        Site there = secured("there");
        Site here = secured("here");
        listTeam(there, "app");
        createUser(here, "app");

        assertThat(check(here, there).getUsers()).isZero();
        here.move().startMove(StartMoveRequest.getDefaultInstance());
        awaitBlocked(here, "user app: it may do more in Roster");

        operate(here, "user", "delete", "app");
        eventually(() -> assertThat(userNames(here)).contains("app"));
        here.awaitEqual();
        assertThat(roles(here, "app")).containsExactly("team");
    }

    @Test
    void aCopiedUserWhoIsMissingAtTheSourceIsHeldUntilTheOperatorDecides() throws IOException {
        Site there = secured("there");
        Site here = secured("here");
        listTeam(there, "app", "ann", "bob");
        createUser(here, "own");
        check(here, there);
        here.move().startMove(StartMoveRequest.getDefaultInstance());
        here.awaitEqual();

        listTeam(there, "app");
        awaitBlocked(here, "user bob: missing in the source");
        List<HeldChange> held = held(here);
        assertThat(held).map(HeldChange::getPart).containsExactly("user ann", "user bob");
        assertThat(userNames(here)).containsExactlyInAnyOrder("own", "app", "ann", "bob");

        operate(here, "migrate", "held", "--keep=" + held.get(0).getId());
        operate(here, "migrate", "held", "--accept=" + held.get(1).getId());
        here.awaitEqual();
        assertThat(userNames(here)).containsExactlyInAnyOrder("own", "app", "ann");
        assertThat(texts(here.status().getNotesList()))
                .anyMatch(each -> each.contains("user ann: it can log in to Roster"));
    }

    @Test
    void eachMemberOfAClusterKnowsTheCopiedUsersAfterARestart() throws IOException {
        Site there = secured("there");
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        Map<Setting, Object> settings = Map.of(Setting.USERS, usersFile("here", new UsersText()));
        List<Site> first = cluster(ports, settings);
        listTeam(there, "app", "bob");
        check(first.get(0).as(token), there);
        first.get(0).move().startMove(StartMoveRequest.getDefaultInstance());
        for (int port : ports) {
            Path plan = folder.resolve("member-" + port).resolve("move.plan");
            eventually(() -> assertThat(plan).content(ISO_8859_1).contains("user bob"));
        }
        first.forEach(Site::close);

        list(there, "users", user("app"));
        list(there, "roles", "'username':'app','role':'ci'");
        Site here = cluster(ports, settings).get(0).as(token);

        eventually(() -> assertThat(held(here)).map(HeldChange::getPart).containsExactly("user bob"));
        eventually(() -> assertThat(roles(here, "app")).containsExactly("ci"));
    }

    private static void awaitBlocked(Site here, String difference) {
        eventually(() ->
                assertThat(texts(here.status().getDifferencesList())).anyMatch(each -> each.contains(difference)));
        assertThatThrownBy(() -> here.move().sendClients(SendClientsRequest.getDefaultInstance()))
                .hasMessageContaining("the registries differ");
    }

    private static List<HeldChange> held(Site here) {
        return here.move()
                .listHeldChanges(ListHeldChangesRequest.getDefaultInstance())
                .getChangesList();
    }

    private static List<Account> accounts(Site site) {
        return List.copyOf(site.parts().access().editor().accounts().all());
    }

    private static List<String> userNames(Site site) {
        return accounts(site).stream().map(Account::name).toList();
    }

    private static List<String> roles(Site site, String user) {
        return accounts(site).stream()
                .filter(each -> each.name().equals(user))
                .flatMap(each -> each.roles().stream())
                .toList();
    }

    private static void createUser(Site site, String name) {
        site.operator()
                .setUser(SetUserRequest.newBuilder()
                        .setName(name)
                        .setPassword("a long enough password")
                        .addRoles("ROLE_ADMIN")
                        .build());
    }

    private static void setTeam(Site site, Grant... grants) {
        site.operator()
                .setUserRole(SetUserRoleRequest.newBuilder()
                        .setRole(UserRole.newBuilder().setName("team").addAllGrants(List.of(grants)))
                        .build());
    }

    private static Grant grant(Role role, String namespace) {
        return Grant.newBuilder().setRole(role).setNamespace(namespace).build();
    }

    private String operate(Site site, String... words) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), token.secret());
        return site.roster(ObjectArrays.concat(words, "--token-file=" + file));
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

    /** The source has these users, and they may read the namespace test. */
    private static void listTeam(Site there, String... users) {
        list(there, "users", Stream.of(users).map(MoveAccountsTest::user).toArray(String[]::new));
        list(
                there,
                "roles",
                Stream.of(users)
                        .map(each -> "'username':'" + each + "','role':'team'")
                        .toArray(String[]::new));
        list(there, "permissions", permission("team", "test"));
    }

    private static String permission(String role, String namespace) {
        return "'role':'" + role + "','resource':'" + namespace + ":*:*','action':'r'";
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
        return site(name, Map.of(Setting.USERS, usersFile(name, others))).as(token);
    }

    private Path usersFile(String name, UsersText others) throws IOException {
        return others.user("admin", "operate *")
                .token(token, "test", "operate *")
                .in(folder.resolve(name + ".json"));
    }
}
