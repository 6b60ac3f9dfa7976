// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.base.CharMatcher;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.Authenticator;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpApi;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.PlainApi;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Credentials and errors in Eureka's API. Its clients know only Basic authentication, so a token is sent as the password. */
record EurekaApi(Authenticator authenticator) implements HttpApi {

    /** Has the reason of an error without a body. */
    private static final String REASON_HEADER = "X-Roster-Error";

    private static final Pattern EDIT = Pattern.compile("/apps/[^/]++/[^/]++/(status|metadata)$");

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
        String reason = CharMatcher.javaIsoControl().replaceFrom(Text.shortened(error.text()), '?');
        if (mayHaveBody(exchange, error)) {
            exchange.text(error.status(), reason + '\n');
        } else {
            exchange.setHeader(
                    REASON_HEADER,
                    CharMatcher.ascii().negate().replaceFrom(reason, '?').strip());
            exchange.empty(error.status());
        }
    }

    @Override
    public HttpError error(RegistryException rejection) {
        return rejection.code() == RegistryException.Code.UNAUTHENTICATED
                ? new HttpError(401, HttpError.Kind.OTHER, rejection.sentence(), rejection.retryAfterMs())
                : PlainApi.INSTANCE.error(rejection);
    }

    @Override
    public boolean isRegistration(Exchange exchange) {
        return exchange.path().contains("/apps/") && (exchange.method().equals("POST") || isHeartbeat(exchange));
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
        return authenticator.isApiToken(basic.password())
                        || JWT.matcher(basic.password()).matches()
                ? basic.password()
                : null;
    }

    /**
     * Clients parse the body of a lookup in JSON, and that of a heartbeat whatever they accept. If that fails, they miss the
     * status, and do not register again.
     */
    private static boolean mayHaveBody(Exchange exchange, HttpError error) {

        return exchange.method().equals("POST")
                || (!isHeartbeat(exchange)
                        && error.status() != 404
                        && EurekaFormat.acceptedBy(exchange) != EurekaFormat.JSON);
    }

    private static boolean isHeartbeat(Exchange exchange) {
        return exchange.method().equals("PUT") && !EDIT.matcher(exchange.path()).find();
    }
}
