// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.Status;
import io.roster.client.internal.shared.PemText;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Describes in one line why a stream or a call has failed, for exceptions and logs. Any thread. */
final class ConnectionError {
    /** gRPC's text for a received message over the limit of the channel (io.grpc.internal.MessageDeframer). */
    private static final Pattern TOO_LARGE =
            Pattern.compile("gRPC message exceeds maximum size " + ChannelFactory.MAX_INBOUND_BYTES + ": (\\d+)");

    /** How Netty's NotSslRecordException begins; a dump of the packet follows. The class may be relocated. */
    private static final String NOT_TLS = "not an SSL/TLS record";

    /** BoringSSL, which the server uses on Linux, sends this alert for a client certificate of an unknown CA. */
    private static final String UNSPECIFIC_ALERT = "fatal alert: internal_error";

    /** Limits the text, because TLS errors may contain the bytes of a packet. */
    private static final int MAX_CHARS = 300;

    /** Limits the search for the first cause. */
    private static final int MAX_CAUSES = 20;

    private ConnectionError() {}

    static String text(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        String description = firstLine(status.getDescription());
        Matcher tooLarge = TOO_LARGE.matcher(description);
        if (tooLarge.matches()) {
            return "the server has sent a message of " + tooLarge.group(1) + " bytes, but the client accepts at most "
                    + ChannelFactory.MAX_INBOUND_BYTES;
        }
        List<Throwable> causes = causes(status.getCause());
        if (causes.stream().anyMatch(cause -> firstLine(cause.getMessage()).startsWith(NOT_TLS))) {
            return "TLS error: the server does not use TLS on this port; turn it on there,"
                    + " or connect without https:// and TLS settings";
        }
        if (causes.stream().anyMatch(SSLException.class::isInstance)) {
            boolean isAboutCertificate = causes.stream().anyMatch(CertificateException.class::isInstance);
            String reason = firstLine(causes.get(causes.size() - 1).getMessage());
            return "TLS error: " + (isAboutCertificate ? "certificate not trusted: " : "") + reason
                    + (reason.endsWith(UNSPECIFIC_ALERT) ? "; the server may not trust the client's certificate" : "")
                    + PemText.missingModule();
        }
        return status.getCode() + " " + description
                + (causes.isEmpty() ? "" : ": " + firstLine(causes.get(0).getMessage()));
    }

    /** A failure, its cause, and so on. */
    static List<Throwable> causes(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
    }

    /** What to append to the error of a connection in plain text. A server with TLS closes it without a word. */
    static String adviceWithoutTls(String error) {
        return error.endsWith("Network closed for unknown reason") ? "; the server may require TLS" : "";
    }

    /** The lines after the first one list the handlers of the channel. */
    private static String firstLine(@Nullable String text) {
        String line = text == null ? "" : text.lines().findFirst().orElse("");
        return line.length() <= MAX_CHARS ? line : line.substring(0, MAX_CHARS) + "...";
    }
}
