// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ChangePasswordResponse;
import io.roster.proto.v1.LoginResponse;
import io.roster.proto.v1.LogoutResponse;
import io.roster.proto.v1.PollDeviceLoginResponse;
import io.roster.proto.v1.StartDeviceLoginResponse;
import io.roster.server.admin.access.AccessOperations;
import io.roster.server.admin.access.CredentialWarnings;
import io.roster.server.admin.access.LogoutOperation;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.LoginRevoker;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.authentication.SingleSignOn;
import io.roster.server.security.oidc.LoginFlows;
import io.roster.server.text.Text;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The Auth service: logs users in and out. Passwords are checked on a thread of their own, never on an event loop. Thread: any.
 */
final class AuthCalls {

    private AuthCalls() {}

    static void addTo(UnaryMethods methods, AccessControl access, AccessOperations accounts) {
        methods.later(AuthGrpc.getLoginMethod(), (request, caller) -> {
            LoginService logins = access.logins();
            if (logins == null) {
                return CompletableFuture.completedFuture(LoginResponse.getDefaultInstance());
            }
            // An SDK whose login fails never gets as far as a registration. A success may be an operator's on the same
            // host.
            return logins.login(request.getUser(), request.getPassword(), Text.host(caller.from()))
                    .whenComplete((login, failure) -> {
                        if (failure != null) {
                            access.rejected().onResult(caller, null, failure);
                        }
                    })
                    .thenApply(AuthCalls::loggedIn);
        });
        methods.later(
                AuthGrpc.getLogoutMethod(),
                (request, caller) -> accounts.logout()
                        .end(request.getAccessToken(), caller.from())
                        .orElseThrow(AuthCalls::noLogin)
                        .thenApply(AuthCalls::loggedOut));
        methods.later(
                AuthGrpc.getChangePasswordMethod(),
                (request, caller) -> accounts.changePassword(
                                request.getUser(),
                                request.getOldPassword(),
                                request.getNewPassword(),
                                Text.host(caller.from()))
                        .thenApply(warnings -> ChangePasswordResponse.newBuilder()
                                .setNotice(LoginRevoker.afterPasswordChange(request.getUser()))
                                .addAllWarnings(CredentialWarnings.encode(warnings))
                                .build()));
        methods.later(
                AuthGrpc.getStartDeviceLoginMethod(),
                (request, caller) -> access.signOn()
                        .startDevice(request.getProvider(), Text.host(caller.from()))
                        .thenApply(AuthCalls::started));
        methods.later(
                AuthGrpc.getPollDeviceLoginMethod(),
                (request, caller) -> access.signOn()
                        .pollDevice(request.getProvider(), request.getDeviceCode(), Text.host(caller.from()))
                        .thenApply(AuthCalls::polled));
    }

    private static LoginResponse loggedIn(LoginService.Login login) {
        return LoginResponse.newBuilder()
                .setAccessToken(login.token())
                .setExpiresInMs(login.lifetimeMs())
                .build();
    }

    private static RegistryException noLogin() {
        return RegistryException.of(
                RegistryException.Code.UNAUTHENTICATED, "the token is not from a login at this server or its cluster");
    }

    private static LogoutResponse loggedOut(LogoutOperation.Result result) {
        return LogoutResponse.newBuilder()
                .setStored(result.isStored())
                .addAllWarnings(CredentialWarnings.encode(result.warnings()))
                .build();
    }

    private static StartDeviceLoginResponse started(LoginFlows.DeviceLogin login) {
        return StartDeviceLoginResponse.newBuilder()
                .setVerificationUri(login.url())
                .setUserCode(login.userCode())
                .setDeviceCode(login.deviceCode())
                .setIntervalMs(TimeUnit.SECONDS.toMillis(login.intervalS()))
                .setExpiresInMs(TimeUnit.SECONDS.toMillis(login.lifetimeS()))
                .build();
    }

    private static PollDeviceLoginResponse polled(SingleSignOn.Poll poll) {
        var response = PollDeviceLoginResponse.newBuilder().setSlowDown(poll.isTooFrequent());
        LoginService.Login login = poll.login();
        if (login != null) {
            response.setLogin(loggedIn(login)).setUser(login.principal().name());
        }
        return response.build();
    }
}
