// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * Where the application connects, and as whom. A bean of this type replaces {@code roster.server} and all properties for
 * credentials and TLS. Imports are read before beans exist, so only optional ones follow it. Thread: any.
 */
public interface RosterConnectionDetails extends ConnectionDetails {

    /** The addresses of the servers, such as {@code 127.0.0.1:8848}. */
    List<String> getServers();

    /** The user to log in as, with {@link #getPassword}. */
    default @Nullable String getUser() {
        return null;
    }

    default String getPassword() {
        return "";
    }

    /** An access token; it wins over a user. */
    default @Nullable String getToken() {
        return null;
    }

    /** A file with an access token, which is read again for each use. Ignored if there is a user or a token. */
    default @Nullable Path getTokenFile() {
        return null;
    }

    /** A PEM file with the CA of the servers. Ignored if there is a bundle. */
    default @Nullable Path getTlsCa() {
        return null;
    }

    /**
     * The certificates for TLS and mutual TLS. It is called again for each new connection, so it may return a renewed
     * bundle, and must not block.
     */
    default @Nullable SslBundle getSslBundle() {
        return null;
    }
}
