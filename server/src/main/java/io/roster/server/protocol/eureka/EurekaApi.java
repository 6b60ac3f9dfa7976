// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpApi;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.PlainApi;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Credentials and errors in Eureka's API. Its clients know only Basic authentication, so a token is sent as the password. */
final class EurekaApi implements HttpApi {

    /** The header of a JWT is a JSON object, and begins with these characters in base64. */
    private static final Pattern JWT = Pattern.compile("eyJ[\\w-]++\\.[\\w-]++\\.[\\w-]++");

    @Override
    public void writeData(Exchange exchange, @Nullable Object data) {
        PlainApi.INSTANCE.writeData(exchange, data);
    }

    @Override
    public void writeError(Exchange exchange, HttpError error) {
        if (error.status() == 401) {
            exchange.setHeader("WWW-Authenticate", "Basic realm=\"Roster\", charset=\"UTF-8\"");
        }
        // Spring's client parses the response to a heartbeat or lookup, and would log that failure instead of the
        // status.
        if (EurekaFormat.acceptedBy(exchange) == EurekaFormat.JSON
                && !exchange.method().equals("POST")) {
            exchange.empty(error.status());
        } else {
            exchange.text(error.status(), error.text() + '\n');
        }
    }

    @Override
    public HttpError error(RegistryException rejection) {
        return rejection.code() == RegistryException.Code.UNAUTHENTICATED
                ? new HttpError(401, HttpError.Kind.OTHER, rejection.sentence(), rejection.retryAfterMs())
                : PlainApi.INSTANCE.error(rejection);
    }

    @Override
    public boolean hasCharsetParameter() {
        return false;
    }

    @Override
    public @Nullable String token(Exchange exchange) {
        UserPassword basic = userPassword(exchange);
        if (basic == null) {
            return HttpApi.super.token(exchange);
        }
        return basic.password().startsWith(ApiToken.PREFIX)
                        || JWT.matcher(basic.password()).matches()
                ? basic.password()
                : null;
    }
}
