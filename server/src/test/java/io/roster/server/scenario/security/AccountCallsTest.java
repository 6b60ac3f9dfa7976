// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ChangePasswordRequest;
import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.DeleteTokenRequest;
import io.roster.proto.v1.DeleteUserRequest;
import io.roster.proto.v1.DeleteUserRoleRequest;
import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListPrincipalsRequest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.ListUserRolesRequest;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.Principal;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.SetUserRoleRequest;
import io.roster.proto.v1.UserRole;
import io.roster.server.fixture.BearerToken;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users, roles and tokens that operators manage with the Operator service. */
@Tag("security")
@Tag("gate")
class AccountCallsTest {

    private static final Grant READ =
            Grant.newBuilder().setRole(Grant.Role.ROLE_READ).setNamespace("*").build();

    @TempDir
    private Path folder;

    private SecuredServer server;

    @BeforeEach
    void start() throws IOException {
        server = new SecuredServer(folder, Map.of(Setting.DURABLE, true));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private OperatorGrpc.OperatorBlockingStub operator() {
        return OperatorGrpc.newBlockingStub(server.as(server.operator));
    }

    private Channel login(String user, String password) {
        String token = AuthGrpc.newBlockingStub(server.channel())
                .login(LoginRequest.newBuilder()
                        .setUser(user)
                        .setPassword(password)
                        .build())
                .getAccessToken();
        return BearerToken.showing("Bearer " + token, server.channel());
    }

    private static void list(Channel channel) {
        RegistryGrpc.newBlockingStub(channel).listServices(ListServicesRequest.getDefaultInstance());
    }

    private static Status.Code refusal(Runnable call) {
        return assertThrows(StatusRuntimeException.class, call::run).getStatus().getCode();
    }

    private void setDeveloper(String password, String... roles) {
        SetUserRequest.Builder request =
                SetUserRequest.newBuilder().setName("developer").addAllRoles(java.util.List.of(roles));
        if (!password.isEmpty()) {
            request.setPassword(password);
        }
        operator().setUser(request.build());
    }

    @Test
    void aUserWithARoleSurvivesARestart() throws IOException {
        assertThat(refusal(() -> setDeveloper("first", "readers"))).isEqualTo(Status.Code.NOT_FOUND);
        operator()
                .setUserRole(SetUserRoleRequest.newBuilder()
                        .setRole(UserRole.newBuilder().setName("readers").addGrants(READ))
                        .build());
        setDeveloper("first", "readers");
        list(login("developer", "first"));

        stop();
        start();

        list(login("developer", "first"));
        assertThat(operator()
                        .listPrincipals(ListPrincipalsRequest.getDefaultInstance())
                        .getPrincipalsList())
                .map(each -> each.toBuilder().clearRevision().build())
                .contains(Principal.newBuilder()
                        .setName("developer")
                        .setKind(Principal.Kind.KIND_USER)
                        .addRoles("readers")
                        .build());
        AuthGrpc.newBlockingStub(server.channel())
                .changePassword(ChangePasswordRequest.newBuilder()
                        .setUser("developer")
                        .setOldPassword("first")
                        .setNewPassword("second")
                        .build());
        list(login("developer", "second"));
        operator()
                .setUser(SetUserRequest.newBuilder()
                        .setName("developer")
                        .setClearPermissions(true)
                        .build());
        assertThat(refusal(() -> list(login("developer", "second")))).isEqualTo(Status.Code.PERMISSION_DENIED);
        operator()
                .deleteUser(DeleteUserRequest.newBuilder().setName("developer").build());
        assertThat(refusal(() -> login("developer", "second"))).isEqualTo(Status.Code.UNAUTHENTICATED);
        operator()
                .deleteUserRole(
                        DeleteUserRoleRequest.newBuilder().setName("readers").build());
        assertThat(operator()
                        .listUserRoles(ListUserRolesRequest.getDefaultInstance())
                        .getRolesList())
                .isEmpty();
    }

    @Test
    void aTokenSurvivesARestartUntilItIsRevoked() throws IOException {
        String token = operator()
                .createToken(CreateTokenRequest.newBuilder()
                        .setName("prometheus")
                        .addGrants(READ)
                        .build())
                .getToken();
        stop();
        start();
        Channel program = BearerToken.showing("Bearer " + token, server.channel());
        list(program);
        DeleteTokenRequest removal =
                DeleteTokenRequest.newBuilder().setName("prometheus").build();
        operator().deleteToken(removal);
        assertThat(refusal(() -> list(program))).isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(refusal(() -> operator().deleteToken(removal))).isEqualTo(Status.Code.NOT_FOUND);
    }

    @Test
    void onlyOperatorsOfTheWholeServerLearnWhichUsersExist() {
        OperatorGrpc.OperatorBlockingStub ofOneNamespace = OperatorGrpc.newBlockingStub(server.as(server.outsider));
        assertThat(permission(ofOneNamespace, "nobody")).isEqualTo("user nobody may not read the service");
        assertThat(permission(ofOneNamespace, "partly")).isEqualTo("user partly may not read the service");
        assertThat(permission(ofOneNamespace, "reader")).isEqualTo("user reader may read the service");
        assertThat(refusal(() -> permission(operator(), "nobody"))).isEqualTo(Status.Code.NOT_FOUND);
    }

    private static String permission(OperatorGrpc.OperatorBlockingStub operator, String user) {
        return operator
                .explain(ExplainRequest.newBuilder()
                        .setService(ServiceRef.newBuilder()
                                .setNamespace("elsewhere")
                                .setName("orders"))
                        .setInstance(InstanceKey.newBuilder().setIp("127.0.0.1").setPort(80))
                        .setUser(user)
                        .build())
                .getFactsList()
                .stream()
                .filter(fact -> fact.getTopic().equals("PERMISSION"))
                .findFirst()
                .orElseThrow()
                .getText();
    }

    @Test
    void namesOfTheUsersFileAndUnusableGrantsAreRefused() {
        assertThat(refusal(() -> operator()
                        .setUser(SetUserRequest.newBuilder()
                                .setName("deployer")
                                .setPassword("x")
                                .build())))
                .isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(refusal(() -> operator()
                        .setUser(SetUserRequest.newBuilder()
                                .setName("developer")
                                .setPassword("x")
                                .addGrants(READ.toBuilder().clearNamespace())
                                .build())))
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refusal(() -> setDeveloper(""))).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(refusal(() -> OperatorGrpc.newBlockingStub(server.as(server.writer))
                        .deleteUser(DeleteUserRequest.newBuilder()
                                .setName("developer")
                                .build())))
                .isEqualTo(Status.Code.PERMISSION_DENIED);
    }
}
