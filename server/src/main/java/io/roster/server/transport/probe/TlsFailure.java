// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslClosedEngineException;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Why TLS has failed, in fixed words. The message of an exception is never shown, because it may contain what the
 * instance has sent.
 */
enum TlsFailure {
    NOT_TLS("the response is not TLS", "wrong_version_number"),
    UNKNOWN_NAME("the instance does not know the server name (unrecognized_name)", "unrecognized_name"),
    CLIENT_CERTIFICATE("the instance requires a client certificate", "certificate_required", "bad_certificate"),
    VERSION("the instance supports no TLS version of this server", "protocol_version", "unsupported_protocol"),
    PROTOCOL(
            "the instance does not accept the application protocol (no_application_protocol)",
            "no_application_protocol"),
    CIPHERS("the instance requires stronger ciphers (insufficient_security)", "insufficient_security"),
    DENIED("the instance denied access (access_denied)", "access_denied"),
    REJECTED(
            "the instance rejected it (handshake_failure); it may need another server name or cipher",
            "handshake_failure"),
    /** Servers written in Go send this alert if they have no certificate for a name. */
    INTERNAL("the instance reported an error (internal_error); it may need another server name", "internal_error"),
    OTHER("the instance sent another alert or an invalid message");

    /** Limits the search in a chain of causes. */
    private static final int MAX_CAUSES = 20;

    private final String reason;

    /** Neither the JDK nor BoringSSL has types for alerts. Both name them in their messages, as RFC 8446 does. */
    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> keywords;

    TlsFailure(String reason, String... keywords) {
        this.reason = reason;
        this.keywords = List.of(keywords);
    }

    /** Classifies a failure by its causes; null if it is none of TLS. */
    static @Nullable TlsFailure of(@Nullable Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(cause -> cause instanceof SSLException && !isClosedConnection(cause))
                .map(TlsFailure::ofOne)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    /** Netty also reports a write to a closed connection as an SSLException. */
    private static boolean isClosedConnection(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof SslClosedEngineException
                || (cause instanceof IOException && !(cause instanceof SSLException));
    }

    private static TlsFailure ofOne(Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return NOT_TLS;
        }
        String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return Stream.of(values())
                .filter(kind -> kind.keywords.stream().anyMatch(message::contains))
                .findFirst()
                .orElse(OTHER);
    }

    String reason() {
        return reason;
    }
}
