// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.AnonymousClients;
import io.roster.server.security.authentication.OpenCalls;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The credentials of a Nacos connection, whose client sends a token with each request. The last accepted one of each
 * user stands for the connection, and its revocation ends it. Confined to the session's loop.
 */
final class SessionLogins {

    /** A real client has one user. */
    private static final int MAX_USERS = 16;

    private final OpenCalls calls;
    private final Consumer<RegistryException> end;
    private final List<Login> logins = new ArrayList<>(1);
    private boolean isClosed;

    /** See {@link #mayHaveLoggedIn}. */
    private long loginDueMs = Long.MAX_VALUE;

    /** @param token empty or the placeholder for a certificate, and for the anonymous grants */
    private record Login(String token, Caller caller, OpenCalls.Entry entry) {}

    /** @param end ends the connection, on any thread */
    SessionLogins(OpenCalls calls, Consumer<RegistryException> end) {
        this.calls = calls;
        this.end = end;
    }

    /**
     * A request was authenticated.
     *
     * @return whether it has replaced an earlier token of its user
     * @throws RegistryException RESOURCE_EXHAUSTED if the connection has too many users
     */
    boolean onAuthenticated(String token, Caller caller) {
        String user = caller.principal().name();
        if (isClosed || caller.principal().equals(Principal.ANONYMOUS)) {
            return false;
        }
        for (int i = 0; i < logins.size(); i++) {
            Login last = logins.get(i);
            if (last.caller().principal().name().equals(user)) {
                if (last.token().equals(token)) {
                    return false;
                }
                last.entry().remove();
                logins.set(i, new Login(token, caller, calls.add(caller, end)));
                return true;
            }
        }
        if (logins.size() == MAX_USERS) {
            throw RegistryException.exhausted("users of one connection", MAX_USERS, "open another connection");
        }
        logins.add(new Login(token, caller, calls.add(caller, end)));
        return false;
    }

    /** The caller that a token was last accepted for on this connection, or null. */
    @Nullable
    Caller acceptedBefore(String token) {
        byte[] sent = token.getBytes(UTF_8);
        return logins.stream()
                .filter(login -> MessageDigest.isEqual(sent, login.token().getBytes(UTF_8)))
                .map(Login::caller)
                .findFirst()
                .orElse(null);
    }

    /**
     * Whether the connection has used the anonymous grants, but its client may have a real token by now. An idle client
     * shows that token only on its next connection, and its subscriptions stay anonymous until then.
     */
    boolean mayHaveLoggedIn(AnonymousClients anonymous, long nowMs) {
        for (Login login : logins) {
            if (login.caller().principal().isAnonymous()
                    && (logins.size() > 1 || !login.token().isEmpty())) {
                loginDueMs = Math.min(loginDueMs, nowMs + anonymous.loginWaitMs());
            }
        }
        return nowMs >= loginDueMs;
    }

    void close() {
        isClosed = true;
        logins.forEach(login -> login.entry().remove());
        logins.clear();
    }
}
