// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.operator;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.CreateTokenRequest;
import io.roster.proto.v1.CreateTokenResponse;
import io.roster.proto.v1.DeleteTokenRequest;
import io.roster.proto.v1.DeleteTokenResponse;
import io.roster.proto.v1.DeleteUserRequest;
import io.roster.proto.v1.DeleteUserResponse;
import io.roster.proto.v1.DeleteUserRoleRequest;
import io.roster.proto.v1.DeleteUserRoleResponse;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.ListPrincipalsRequest;
import io.roster.proto.v1.ListPrincipalsResponse;
import io.roster.proto.v1.ListUserRolesRequest;
import io.roster.proto.v1.ListUserRolesResponse;
import io.roster.proto.v1.Principal;
import io.roster.proto.v1.SetUserRequest;
import io.roster.proto.v1.SetUserResponse;
import io.roster.proto.v1.SetUserRoleRequest;
import io.roster.proto.v1.SetUserRoleResponse;
import io.roster.proto.v1.UserRole;
import io.roster.server.operator.AccessOperations;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.Caller;
import io.roster.server.security.PrincipalView;
import io.roster.server.security.Role;
import java.util.ArrayList;
import java.util.List;

/** The calls of the Operator service about users and tokens. Thread: any. */
final class AccessCalls {

    private static final String ALL_CONFIGS = "*";

    private final AccessOperations operations;

    AccessCalls(AccessOperations operations) {
        this.operations = operations;
    }

    void principals(ListPrincipalsRequest request, StreamObserver<ListPrincipalsResponse> call, Caller caller) {
        ListPrincipalsResponse.Builder response = ListPrincipalsResponse.newBuilder();
        operations.principals(caller).forEach(each -> response.addPrincipals(message(each)));
        UnaryReplies.answer(call, response.build());
    }

    private static Principal message(PrincipalView view) {
        Principal.Builder message = Principal.newBuilder()
                .setName(view.name())
                .setKind(Principal.Kind.valueOf("KIND_" + view.kind().name()))
                .addAllRoles(view.roles())
                .setInUsersFile(view.isInFile());
        view.grants().forEach(grant -> message.addGrants(message(grant)));
        return message.build();
    }

    private static Grant message(io.roster.server.security.Grant grant) {
        Grant.Builder message = Grant.newBuilder()
                .setRole(Grant.Role.valueOf("ROLE_" + grant.role().name()))
                .setNamespace(grant.namespace())
                .setServicePrefix(grant.servicePrefix());
        if (grant.scope() == io.roster.server.security.Grant.Scope.CONFIGS) {
            message.setConfigPrefix(grant.prefix().isEmpty() ? ALL_CONFIGS : grant.prefix());
        }
        return message.build();
    }

    void setUser(SetUserRequest request, StreamObserver<SetUserResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operations.setUser(
                        caller,
                        request.getName(),
                        request.hasPassword() ? request.getPassword() : null,
                        grants(request.getGrantsList()),
                        request.getRolesList()),
                done -> SetUserResponse.getDefaultInstance());
    }

    void deleteUser(DeleteUserRequest request, StreamObserver<DeleteUserResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operations.deleteUser(caller, request.getName()),
                done -> DeleteUserResponse.getDefaultInstance());
    }

    void roles(ListUserRolesRequest request, StreamObserver<ListUserRolesResponse> call, Caller caller) {
        ListUserRolesResponse.Builder response = ListUserRolesResponse.newBuilder();
        for (io.roster.server.security.UserRole role :
                operations.accounts(caller).roles()) {
            UserRole.Builder message = UserRole.newBuilder().setName(role.name());
            role.grants().forEach(grant -> message.addGrants(message(grant)));
            response.addRoles(message);
        }
        UnaryReplies.answer(call, response.build());
    }

    void setRole(SetUserRoleRequest request, StreamObserver<SetUserRoleResponse> call, Caller caller) {
        UserRole role = request.getRole();
        UnaryReplies.answerWhen(
                call,
                operations.setRole(caller, role.getName(), grants(role.getGrantsList())),
                done -> SetUserRoleResponse.getDefaultInstance());
    }

    void deleteRole(DeleteUserRoleRequest request, StreamObserver<DeleteUserRoleResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operations.deleteRole(caller, request.getName()),
                done -> DeleteUserRoleResponse.getDefaultInstance());
    }

    void createToken(CreateTokenRequest request, StreamObserver<CreateTokenResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operations.createToken(caller, request.getName(), grants(request.getGrantsList())),
                token -> CreateTokenResponse.newBuilder()
                        .setToken(token.secret())
                        .build());
    }

    private static List<io.roster.server.security.Grant> grants(List<Grant> messages) {
        List<io.roster.server.security.Grant> grants = new ArrayList<>();
        for (Grant message : messages) {
            Role role = switch (message.getRole()) {
                case ROLE_READ -> Role.READ;
                case ROLE_WRITE -> Role.WRITE;
                case ROLE_OPERATE -> Role.OPERATE;
                case ROLE_UNSPECIFIED, UNRECOGNIZED ->
                    throw RegistryException.invalid(
                            "grants.role", message.getRoleValue(), "ROLE_READ, ROLE_WRITE or ROLE_OPERATE");
            };
            String config = message.getConfigPrefix();
            if (!config.isEmpty() && !message.getServicePrefix().isEmpty()) {
                throw RegistryException.invalid("grants.config_prefix", config, "no service_prefix at the same time");
            }
            grants.add(
                    config.isEmpty()
                            ? new io.roster.server.security.Grant(
                                    role, message.getNamespace(), message.getServicePrefix())
                            : new io.roster.server.security.Grant(
                                    role,
                                    message.getNamespace(),
                                    io.roster.server.security.Grant.Scope.CONFIGS,
                                    config.equals(ALL_CONFIGS) ? "" : config));
        }
        return grants;
    }

    void deleteToken(DeleteTokenRequest request, StreamObserver<DeleteTokenResponse> call, Caller caller) {
        UnaryReplies.answerWhen(
                call,
                operations.deleteToken(caller, request.getName()),
                done -> DeleteTokenResponse.getDefaultInstance());
    }
}
