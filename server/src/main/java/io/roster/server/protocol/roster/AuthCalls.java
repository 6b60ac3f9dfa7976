// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import io.grpc.ServerServiceDefinition;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.LoginResponse;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.security.LoginService;
import io.roster.server.text.Text;
import java.util.concurrent.CompletableFuture;

/**
 * The Auth service: logs users in. Passwords are checked on a thread of their own, never on an event loop. Thread: any.
 */
final class AuthCalls {

    private AuthCalls() {}

    static ServerServiceDefinition definition(ProtocolContext shared) {
        UnaryMethods methods = new UnaryMethods(shared.admin(), AuthGrpc.getServiceDescriptor());
        methods.later(AuthGrpc.getLoginMethod(), (request, caller) -> {
            LoginService logins = shared.access().logins();
            if (logins == null) {
                return CompletableFuture.completedFuture(LoginResponse.getDefaultInstance());
            }
            return logins.login(request.getUser(), request.getPassword(), Text.host(caller.from()))
                    .thenApply(login -> LoginResponse.newBuilder()
                            .setAccessToken(login.token())
                            .setExpiresInMs(login.lifetimeMs())
                            .build());
        });
        methods.empty(
                AuthGrpc.getChangePasswordMethod(),
                (request, caller) -> shared.access()
                        .editor()
                        .changePassword(
                                request.getUser(),
                                request.getOldPassword(),
                                request.getNewPassword(),
                                Text.host(caller.from())));
        return methods.service().build();
    }
}
