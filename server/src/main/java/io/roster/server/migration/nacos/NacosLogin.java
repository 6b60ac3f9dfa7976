// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static io.roster.server.migration.nacos.NacosHttp.text;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The token of one connection to a Nacos, for all its servers. A rejected login is not repeated, because that can lock the
 * account. Thread: any that may wait; this object's lock guards the times.
 */
final class NacosLogin {
    /** A rejected call leads to a new login only if the last one is older. */
    private static final long FRESH_S = 10;

    private final String user;
    private final Request request;

    private volatile String token;
    private volatile @Nullable RegistryException rejection;
    private long loginNanos;
    private long validS;

    @FunctionalInterface
    interface Request {
        JsonNode send() throws IOException;
    }

    NacosLogin(SourceAddress address, Request request) {
        this.user = address.user();
        this.request = request;
        this.token = user.isEmpty() ? address.password() : "";
    }

    boolean hasUser() {
        return !user.isEmpty();
    }

    /** Empty if there is none. */
    String token() {
        return token;
    }

    /** The token, which is renewed before it expires. */
    synchronized String validToken() throws IOException {
        if (!user.isEmpty() && !token.isEmpty() && ageS() > validS / 2) {
            logIn();
        }
        return token;
    }

    /** Logs in unless the token is fresh. Returns whether there is a new one. */
    synchronized boolean renew() throws IOException {
        if (user.isEmpty() || (!token.isEmpty() && ageS() < FRESH_S)) {
            return false;
        }
        logIn();
        return true;
    }

    /** Throws PERMISSION_DENIED if a login was rejected. */
    void check() {
        RegistryException last = rejection;
        if (last != null) {
            throw RegistryException.of(
                    RegistryException.Code.PERMISSION_DENIED,
                    "the login of " + user + " has failed (check --source-user and the password): " + last.text());
        }
    }

    private long ageS() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - loginNanos);
    }

    private void logIn() throws IOException {
        check();
        try {
            JsonNode answer = request.send();
            if (!text(answer, "accessToken").matches("[!-~]+")) {
                throw RegistryException.precondition("its response has no token");
            }
            token = text(answer, "accessToken");
            validS = answer.path("tokenTtl").asLong(60);
            loginNanos = System.nanoTime();
        } catch (RegistryException refusal) {
            rejection = refusal;
            check();
        }
    }
}
