// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.Credentials;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How one API on the port reads credentials and writes answers. Stateless; thread: any. */
public interface HttpApi {

    /** Writes the response of a successful request. */
    void writeData(Exchange exchange, @Nullable Object data);

    /** Writes the response of a failed request. */
    void writeError(Exchange exchange, HttpError error);

    /** Translates a refusal of the registry. */
    HttpError error(RegistryException refusal);

    /** Whether the parameter {@code encoding} of a request names the charset of the others. */
    default boolean hasCharsetParameter() {
        return true;
    }

    /** The parameters that credentials are read from, also those of a form. They are decoded before all others. */
    default Set<String> credentials() {
        return Set.of();
    }

    /** The token in a request, or null. */
    default @Nullable String token(Exchange exchange) {
        return Credentials.bearer(exchange.header("Authorization"));
    }

    /** The user and password in a request, or null. */
    default @Nullable UserPassword userPassword(Exchange exchange) {
        return null;
    }

    /** A user's name and password. */
    record UserPassword(String user, String password) {}
}
