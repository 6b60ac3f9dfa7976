// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * The addresses, credentials and TLS settings with which the application connects to Roster. A bean of this type
 * replaces {@code roster.server} and all properties for credentials and TLS. Implementations must be thread-safe.
 *
 * <p>Spring reads {@code spring.config.import} before beans exist. A required import therefore still needs the
 * properties, and only an optional import can use this bean.
 */
public interface RosterConnectionDetails extends ConnectionDetails {

    /** Returns the addresses of the servers, such as {@code 127.0.0.1:8848}. At least one is required. */
    List<String> getServers();

    /**
     * Returns the user to log in as, or null (the default) for no login. Ignored if there is a
     * {@linkplain #getToken token}.
     */
    default @Nullable String getUser() {
        return null;
    }

    /** Returns the password of the {@linkplain #getUser user}. Default: an empty string. */
    default String getPassword() {
        return "";
    }

    /** Returns an access token, or null (the default). It takes precedence over a user and a token file. */
    default @Nullable String getToken() {
        return null;
    }

    /**
     * Returns a file with an access token, or null (the default). The file is read again for each use, so the token can
     * be rotated. Ignored if there is a user or a token.
     */
    default @Nullable Path getTokenFile() {
        return null;
    }

    /**
     * Returns a PEM file with the CA certificates that verify the servers, or null (the default). A file turns on TLS.
     * Ignored if there is an {@linkplain #getSslBundle SSL bundle}.
     */
    default @Nullable Path getTlsCa() {
        return null;
    }

    /**
     * Returns the SSL bundle for TLS and mutual TLS, or null (the default). This method is called again for each new
     * connection, so it may return a renewed bundle, and must not block.
     */
    default @Nullable SslBundle getSslBundle() {
        return null;
    }
}
