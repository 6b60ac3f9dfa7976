// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ChangePasswordRequest;
import io.roster.proto.v1.ChangePasswordResponse;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.LoginResponse;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.security.AccessControl;
import io.roster.server.security.LoginService;

/**
 * The Auth service: logs users in. Passwords are checked on a thread of their own, never on an event loop. Thread: any.
 */
final class AuthCalls extends AuthGrpc.AuthImplBase {

    private final AccessControl access;

    AuthCalls(AccessControl access) {
        this.access = access;
    }

    @Override
    public void login(LoginRequest request, StreamObserver<LoginResponse> call) {
        LoginService logins = access.logins();
        if (logins == null) {
            UnaryReplies.answer(call, LoginResponse.getDefaultInstance());
            return;
        }
        UnaryReplies.answerWhen(
                call,
                logins.login(request.getUser(), request.getPassword(), host()),
                login -> LoginResponse.newBuilder()
                        .setAccessToken(login.token())
                        .setExpiresInMs(login.lifetimeMs())
                        .build());
    }

    @Override
    public void changePassword(ChangePasswordRequest request, StreamObserver<ChangePasswordResponse> call) {
        UnaryReplies.guard(
                call,
                () -> UnaryReplies.answerWhen(
                        call,
                        access.editor()
                                .changePassword(
                                        request.getUser(), request.getOldPassword(), request.getNewPassword(), host()),
                        done -> ChangePasswordResponse.getDefaultInstance()));
    }

    /** The address of the caller without the port. */
    private static String host() {
        String from = CallerContext.caller().from();
        return from.substring(0, Math.max(0, from.lastIndexOf(':')));
    }
}
