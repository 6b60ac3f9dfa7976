// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.FormDecoder;
import io.roster.server.transport.http.HttpApi;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.PlainApi;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The response formats of Nacos's HTTP APIs, and the places where requests contain credentials. */
public enum NacosApi implements HttpApi {

    /** Version 1: plain text, or JSON without an envelope. */
    VERSION_1,

    /** Versions 2 and 3: JSON objects with the fields {@code code}, {@code message} and {@code data}. */
    WRAPPED,

    /** Requests outside the naming APIs. */
    OTHER;

    private static final String TOKEN = "accessToken";
    private static final String USER = "username";
    private static final String PASSWORD = "password";
    private static final Set<String> CREDENTIALS = Set.of(TOKEN, USER, PASSWORD, FormDecoder.ENCODING);

    @Override
    public void writeData(Exchange exchange, @Nullable Object data) {
        if (this == WRAPPED) {
            exchange.json(200, ErrorCode.Reply.success(data));
        } else {
            PlainApi.INSTANCE.writeData(exchange, data);
        }
    }

    /** A missing permission has the same format in all versions. */
    @Override
    public void writeError(Exchange exchange, HttpError error) {
        if (this == OTHER || ErrorCode.of(error) == ErrorCode.ACCESS_DENIED) {
            PlainApi.INSTANCE.writeError(exchange, error);
        } else if (this == WRAPPED) {
            exchange.json(error.status(), ErrorCode.of(error).reply(error.text()));
        } else {
            exchange.text(error.status(), error.text());
        }
    }

    @Override
    public HttpError error(RegistryException refusal) {
        return NacosError.of(refusal);
    }

    @Override
    public boolean isRegistration(Exchange exchange) {
        return exchange.path().endsWith("/ns/instance/beat")
                || (exchange.method().equals("POST") && exchange.path().endsWith("/ns/instance"));
    }

    /** As in Nacos: version 1 of the naming API asks the servlet for a value, all others let Spring convert the values. */
    @Override
    public FormDecoder.Repeated repeated(String path) {
        return path.contains("/v1/ns/") ? FormDecoder.Repeated.FIRST_COUNTS : FormDecoder.Repeated.JOINED;
    }

    @Override
    public Set<String> credentials() {
        return CREDENTIALS;
    }

    /**
     * The token from the first place that has one: the Authorization header, a header or a parameter of Nacos's own.
     */
    @Override
    public @Nullable String token(Exchange exchange) {
        String token = HttpApi.super.token(exchange);
        if (token == null) {
            token = exchange.header(TOKEN);
        }
        return token == null ? exchange.parameters().find(TOKEN) : token;
    }

    /** Some clients send their password with each request, for example the npm client. */
    @Override
    public @Nullable UserPassword userPassword(Exchange exchange) {
        String user = exchange.parameters().find(USER);
        if (user != null) {
            return new UserPassword(user, exchange.parameters().values().getOrDefault(PASSWORD, ""));
        }
        UserPassword basic = HttpApi.super.userPassword(exchange);
        return basic == null ? inHeaders(exchange) : basic;
    }

    /** A name alone is no login: gateways add such a header for their own purposes. */
    private static @Nullable UserPassword inHeaders(Exchange exchange) {
        String user = exchange.header(USER);
        String password = exchange.header(PASSWORD);
        return user == null || password == null ? null : new UserPassword(user, password);
    }
}
