// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.roster.server.text.CommandLineText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The error of a failed request. Each {@link HttpApi} writes it in its own format. It has no stack trace. */
public class HttpError extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The kinds of errors that APIs distinguish. */
    public enum Kind {
        MISSING_PARAMETER,
        INVALID_PARAMETER,
        OTHER
    }

    private final int status;
    private final Kind kind;
    private final long retryAfterMs;
    private final transient Sentence sentence;

    public HttpError(int status, Kind kind, CharSequence message, long retryAfterMs) {
        super(Text.shortened(message.toString()), null, false, false);
        this.sentence = Sentence.of(message).shortened();
        this.status = status;
        this.kind = kind;
        this.retryAfterMs = retryAfterMs;
    }

    /** A parameter that is required and absent. */
    public static HttpError missing(String parameter) {
        return new HttpError(400, Kind.MISSING_PARAMETER, "Param '" + parameter + "' is required.", 0);
    }

    /** A parameter with a wrong value. */
    public static HttpError illegal(String parameter, String problem) {
        return invalid("Param '" + parameter + "' is illegal, " + problem);
    }

    public final int status() {
        return status;
    }

    public final Kind kind() {
        return kind;
    }

    public final String text() {
        return String.valueOf(getMessage());
    }

    /** The message in the wording that the request asks for. */
    public final String textFor(Exchange exchange) {
        return exchange.header(CommandLineText.HEADER) == null ? text() : CommandLineText.of(sentence);
    }

    /** The message as a {@code CodedText} in JSON. Null unless the request asks for it, as the console does. */
    public final @Nullable Map<String, Object> codedFor(Exchange exchange) {
        return exchange.header("Roster-Coded-Errors") == null ? null : coded(sentence);
    }

    /** A sentence as a {@code CodedText} in JSON. */
    public static Map<String, Object> coded(Sentence part) {
        return part.code().isEmpty()
                ? Map.of("text", part.text())
                : Map.of(
                        "code",
                        part.code(),
                        "arguments",
                        part.arguments().stream().map(HttpError::coded).toList());
    }

    /** The time after which the client should try again, in milliseconds; 0 if it is unknown. */
    public final long retryAfterMs() {
        return retryAfterMs;
    }

    /** An error that is not about a parameter. */
    public static HttpError of(int status, String message) {
        return new HttpError(status, Kind.OTHER, message, 0);
    }

    /** A request with an invalid parameter. */
    public static HttpError invalid(String message) {
        return new HttpError(400, Kind.INVALID_PARAMETER, message, 0);
    }
}
