// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.Credentials;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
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

    /** Whether a request is a registration or a heartbeat, by its method and path alone. */
    default boolean isRegistration(Exchange exchange) {
        return false;
    }

    /** Whether the parameter {@code encoding} of a request names the charset of the others. */
    default boolean hasCharsetParameter() {
        return true;
    }

    /** What two values of one parameter mean in a request for this path. */
    default FormDecoder.Repeated repeated(String path) {
        return FormDecoder.Repeated.REFUSED;
    }

    /** The parameters that credentials are read from, also those of a form. They are decoded before all others. */
    default Set<String> credentials() {
        return Set.of();
    }

    /** The token in a request, or null. */
    default @Nullable String token(Exchange exchange) {
        String header = exchange.header("Authorization");
        return UserPassword.ofBasic(header) == null ? Credentials.bearer(header) : null;
    }

    /** The user and password in a request, or null. */
    default @Nullable UserPassword userPassword(Exchange exchange) {
        return UserPassword.ofBasic(exchange.header("Authorization"));
    }

    /** A user's name and password. */
    record UserPassword(String user, String password) {
        private static final String BASIC = "Basic ";

        /** Reads an Authorization header (RFC 7617); null if it is another one, or malformed. */
        static @Nullable UserPassword ofBasic(@Nullable String header) {
            if (header == null || !header.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
                return null;
            }
            try {
                byte[] pair = Base64.getDecoder()
                        .decode(header.substring(BASIC.length()).strip());
                String[] parts = new String(pair, StandardCharsets.UTF_8).split(":", 2);
                return parts.length < 2 ? null : new UserPassword(parts[0], parts[1]);
            } catch (IllegalArgumentException notBase64) {
                return null;
            }
        }
    }
}
