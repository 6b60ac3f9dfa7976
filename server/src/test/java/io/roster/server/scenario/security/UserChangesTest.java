// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.MoreCollectors;
import io.roster.proto.v1.DeleteUserRequest;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.ListPrincipalsRequest;
import io.roster.proto.v1.ListUserRolesRequest;
import io.roster.proto.v1.Principal;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.SetUserRoleRequest;
import io.roster.proto.v1.UserRole;
import io.roster.server.cli.CommandProcess;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A request changes only those fields of a user or role that it names. */
@Tag("security")
class UserChangesTest extends Sites {
    private static final Peer PEER = Peer.at("127.0.0.1");
    private static final String ADMIN = "ROLE_ADMIN";
    private static final Grant PROD = read("prod");
    private static final Grant STAGING = read("staging");

    private final ApiToken operator = ApiToken.random();
    private final Map<Setting, Object> settings = new HashMap<>(Map.of(Setting.LEAVE_GRACE, 0));

    @BeforeEach
    void writeFiles() throws IOException {
        settings.put(
                Setting.USERS,
                new UsersText().token(operator, "operator", "operate *").in(folder.resolve("users.json")));
        settings.put(Setting.TOKEN_KEY, Files.writeString(folder.resolve("token.key"), SecretKeys.newKey()));
    }

    @Test
    void anEmptyUserNameDeletesNoRole() throws IOException {
        Site site = siteWithAnn();
        set(site, readers(PROD));

        assertThat(PEER.http(
                        site.port(),
                        "DELETE /nacos/v1/auth/roles?role=readers&username=&accessToken=" + operator.secret()))
                .startsWith("HTTP/1.1 400")
                .contains("or delete it for all");

        assertThat(readRole(site).getGrantsList()).containsExactly(PROD);
    }

    @Test
    void aNewPasswordKeepsThePermissionsInEachApi() throws IOException {
        Site site = siteWithAnn();

        set(site, ann().setPassword("second"));
        assertAnn(site, "second", List.of(PROD), ADMIN);

        for (String version : List.of("v1/auth/users", "v3/auth/user")) {
            String password = version.substring(0, 2);
            assertThat(PEER.http(
                            site.port(),
                            "PUT /nacos/%s?username=ann&newPassword=%s&accessToken=%s"
                                    .formatted(version, password, operator.secret())))
                    .startsWith("HTTP/1.1 200");
            assertAnn(site, password, List.of(PROD), ADMIN);
        }
    }

    @Test
    void namingGrantsOrRolesReplacesBoth() throws IOException {
        Site site = siteWithAnn();

        set(site, ann().addGrants(STAGING));
        assertAnn(site, "first", List.of(STAGING));

        set(site, ann().addRoles(ADMIN));
        assertAnn(site, "first", List.of(), ADMIN);
    }

    @Test
    void removingAllPermissionsIsAnExplicitRequest() throws IOException {
        Site site = siteWithAnn();

        assertRejected(() -> set(site, ann()), "INVALID_ARGUMENT", "could keep the permissions of user ann, or remove");
        assertRejected(() -> set(site, ann().setClearPermissions(true).addRoles(ADMIN)), "INVALID_ARGUMENT");
        assertAnn(site, "first", List.of(PROD), ADMIN);

        set(site, ann().setClearPermissions(true));
        assertAnn(site, "first", List.of());
    }

    @Test
    void theCommandChangesOnlyWhatItNames() throws IOException {
        Site site = siteWithAnn();
        Files.writeString(folder.resolve("password"), "second\n");
        Files.writeString(folder.resolve("enter"), "\n");
        CommandProcess commands = opened(new CommandProcess(
                folder, Map.of("ROSTER_SERVER", "127.0.0.1:" + site.port(), "ROSTER_TOKEN", operator.secret())));

        assertThat(commands.run("user set ann <password").out()).startsWith("Updated user ann.");
        assertThat(commands.run("user set ann <enter").err()).contains("--clear-permissions");
        assertAnn(site, "second", List.of(PROD), ADMIN);

        assertThat(commands.run("user set ann --clear-permissions <enter").exitCode())
                .isZero();
        assertAnn(site, "second", List.of());
    }

    @Test
    void aNewUserDoesNotOverwriteAnExistingOne() throws IOException {
        Site site = siteWithAnn();
        SetUserRequest.Builder creation =
                ann().setPassword("other").addGrants(STAGING).setCreateOnly(true);

        assertRejected(() -> set(site, creation), "ALREADY_EXISTS");
        assertAnn(site, "first", List.of(PROD), ADMIN);

        deleteAnn(site);
        set(site, creation);
        assertAnn(site, "other", List.of(STAGING));
    }

    @Test
    void anEditOfAnOutdatedUserIsAConflict() throws IOException {
        Site site = siteWithAnn();
        long read = readAnn(site).getRevision();
        SetUserRequest.Builder outdated =
                ann().setPassword("other").addGrants(PROD).setExpectedRevision(read);

        set(site, ann().addGrants(STAGING).setExpectedRevision(read));

        assertRejected(() -> set(site, outdated), "ABORTED");
        assertAnn(site, "first", List.of(STAGING));
        deleteAnn(site);
        assertRejected(() -> set(site, outdated), "ABORTED");
    }

    @Test
    void aRoleIsNeitherOverwrittenNorEmptiedByAccident() throws IOException {
        Site site = site("site", settings).as(operator);
        set(site, readers(PROD).setCreateOnly(true));
        long read = readRole(site).getRevision();
        set(site, readers(STAGING).setExpectedRevision(read));

        assertRejected(() -> set(site, readers(PROD).setCreateOnly(true)), "ALREADY_EXISTS");
        assertRejected(() -> set(site, readers(PROD).setExpectedRevision(read)), "ABORTED");
        assertRejected(() -> set(site, readers()), "INVALID_ARGUMENT", "clear_permissions");
        assertThat(readRole(site).getGrantsList()).containsExactly(STAGING);

        set(site, readers().setClearPermissions(true));
        assertThat(readRole(site).getGrantsList()).isEmpty();
    }

    @Test
    void aNewPasswordAndNewGrantsAtTwoMembersBothHold() {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), settings);
        members.forEach(member -> member.as(operator).awaitLog());
        set(members.get(0), ann().setPassword("first").addGrants(PROD));

        for (int round = 0; round < 3; round++) {
            String password = "password" + round;
            Grant grant = read("namespace" + round);
            CompletableFuture<Void> reset = CompletableFuture.runAsync(
                    () -> set(members.get(0), ann().setPassword(password)), Threads.oneEach("reset"));
            set(members.get(1), ann().addGrants(grant));
            reset.join();

            members.forEach(member -> assertAnn(member, password, List.of(grant)));
        }
    }

    private Site siteWithAnn() throws IOException {
        Site site = site("site", settings).as(operator);
        set(site, ann().setPassword("first").addGrants(PROD).addRoles(ADMIN));
        return site;
    }

    private static Grant read(String namespace) {
        return Grant.newBuilder()
                .setRole(Grant.Role.ROLE_READ)
                .setNamespace(namespace)
                .build();
    }

    private static SetUserRequest.Builder ann() {
        return SetUserRequest.newBuilder().setName("ann");
    }

    private static SetUserRoleRequest.Builder readers(Grant... grants) {
        return SetUserRoleRequest.newBuilder()
                .setRole(UserRole.newBuilder().setName("readers").addAllGrants(List.of(grants)));
    }

    private static void set(Site site, SetUserRequest.Builder request) {
        site.operator().setUser(request.build());
    }

    private static void set(Site site, SetUserRoleRequest.Builder request) {
        site.operator().setUserRole(request.build());
    }

    private static void deleteAnn(Site site) {
        site.operator().deleteUser(DeleteUserRequest.newBuilder().setName("ann").build());
    }

    private static Principal readAnn(Site site) {
        return site.operator().listPrincipals(ListPrincipalsRequest.getDefaultInstance()).getPrincipalsList().stream()
                .filter(each -> each.getName().equals("ann"))
                .collect(MoreCollectors.onlyElement());
    }

    private static UserRole readRole(Site site) {
        return site.operator()
                .listUserRoles(ListUserRolesRequest.getDefaultInstance())
                .getRoles(0);
    }

    private static void assertAnn(Site site, String password, List<Grant> grants, String... roles) {
        Principal ann = readAnn(site);
        assertThat(ann.getGrantsList()).isEqualTo(grants);
        assertThat(ann.getRolesList()).containsExactly(roles);
        assertThat(PEER.http(site.port(), "POST /nacos/v1/auth/login?username=ann&password=" + password))
                .startsWith("HTTP/1.1 200");
    }

    private static void assertRejected(ThrowingCallable call, String... parts) {
        assertThatThrownBy(call).hasMessageContainingAll(parts);
    }
}
