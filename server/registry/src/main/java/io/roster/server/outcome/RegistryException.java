// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.outcome;

import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;

/**
 * The refusal of a request. Each protocol has one table from {@link Code} to its own codes. The exception has no stack
 * trace, because it describes an error of the caller, not of the server.
 */
public final class RegistryException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /** The kind of refusal; named as in gRPC. */
    public enum Code {
        INVALID_ARGUMENT,
        NOT_FOUND,
        /** A request that may only create its subject has found it. */
        ALREADY_EXISTS,
        FAILED_PRECONDITION,
        /** The subject has changed since the caller has read it. */
        ABORTED,
        RESOURCE_EXHAUSTED,
        UNAVAILABLE,
        UNIMPLEMENTED,
        INTERNAL,
        /** The caller has no valid credentials. */
        UNAUTHENTICATED,
        /** The caller lacks a permission. */
        PERMISSION_DENIED
    }

    private final Code code;
    private final String field;
    private final transient CharSequence problem;
    private final transient Sentence sentence;
    private final long retryAfterMs;
    private final String caller;

    private RegistryException(Code code, String field, CharSequence problem, CharSequence message, long retryAfterMs) {
        this(code, field, problem, message, retryAfterMs, "");
    }

    private RegistryException(
            Code code, String field, CharSequence problem, CharSequence message, long retryAfterMs, String caller) {
        super(Text.shortened(message.toString()), null, false, false);
        this.sentence = Sentence.of(message).shortened();
        this.code = code;
        this.field = field;
        this.problem = problem;
        this.retryAfterMs = retryAfterMs;
        this.caller = caller;
    }

    /** A refusal that is not about a single field. */
    public static RegistryException of(Code code, CharSequence message) {
        return new RegistryException(code, "", message, message, 0);
    }

    /** A field with a wrong value: names the field, the value and what was expected. */
    public static RegistryException invalid(String field, Object value, CharSequence expected) {
        Object shown = value instanceof Sentence described ? ErrorText.QUOTED.of(described) : quote(value);
        Sentence problem = CommonText.EXPECTED.of(shown, expected);
        return new RegistryException(Code.INVALID_ARGUMENT, field, problem, CommonText.DETAIL.of(field, problem), 0);
    }

    /** A field with a wrong value, with the whole message as another protocol expects it. */
    public static RegistryException invalidText(String field, CharSequence message) {
        return new RegistryException(Code.INVALID_ARGUMENT, field, message, message, 0);
    }

    /** Rejects a caller whose identity is verified, but who may not log in. */
    public static RegistryException denied(String caller, CharSequence message) {
        return new RegistryException(Code.PERMISSION_DENIED, "", message, message, 0, caller);
    }

    /** A limit that is reached. */
    public static RegistryException exhausted(String limit, long value, CharSequence remedy) {
        return of(Code.RESOURCE_EXHAUSTED, ErrorText.LIMIT_REACHED.of(limit, value, remedy));
    }

    /** A refusal with {@link Code#NOT_FOUND}. */
    public static RegistryException notFound(CharSequence message) {
        return of(Code.NOT_FOUND, message);
    }

    /** A refusal with {@link Code#ALREADY_EXISTS}. */
    public static RegistryException alreadyExists(CharSequence message) {
        return of(Code.ALREADY_EXISTS, message);
    }

    /** A refusal with {@link Code#FAILED_PRECONDITION}. */
    public static RegistryException precondition(CharSequence message) {
        return of(Code.FAILED_PRECONDITION, message);
    }

    /** A refusal with {@link Code#UNAVAILABLE}. */
    public static RegistryException unavailable(CharSequence message) {
        return of(Code.UNAVAILABLE, message);
    }

    /** A refusal with {@link Code#RESOURCE_EXHAUSTED}. */
    public static RegistryException exhausted(CharSequence message) {
        return of(Code.RESOURCE_EXHAUSTED, message);
    }

    /** A refusal with {@link Code#ABORTED}. */
    public static RegistryException aborted(CharSequence message) {
        return of(Code.ABORTED, message);
    }

    /** The refusal for an internal failure. The details are only in the log. */
    public static RegistryException serverFailed() {
        return of(Code.INTERNAL, ErrorText.SERVER_FAILED.of());
    }

    /** The message for translation. It has a code if it was given as a {@link Sentence}. */
    public Sentence sentence() {
        return sentence;
    }

    /** The message, which is never null. */
    public String text() {
        return String.valueOf(getMessage());
    }

    /**
     * The same refusal with a longer path of its field: within {@code instance}, {@code port} becomes
     * {@code instance.port}.
     */
    public RegistryException within(String path) {
        String outerField = field.isEmpty() ? path : path + '.' + field;
        return new RegistryException(
                code, outerField, problem, CommonText.DETAIL.of(outerField, problem), retryAfterMs, caller);
    }

    /** The same refusal with the time after which trying again may succeed. */
    public RegistryException retryAfter(long ms) {
        return new RegistryException(code, field, problem, sentence, ms, caller);
    }

    /** The caller that was {@link #denied}, or else the given name. */
    public String callerOr(String unknown) {
        return caller.isEmpty() ? unknown : caller;
    }

    public Code code() {
        return code;
    }

    /** In how many milliseconds trying again may succeed; 0 if that is not known. */
    public long retryAfterMs() {
        return retryAfterMs;
    }

    /** The path of the wrong field, or empty. */
    public String field() {
        return field;
    }

    /** Text from clients is shortened and stripped of control characters before it is sent back or logged. */
    private static String quote(Object value) {
        if (!(value instanceof CharSequence text)) {
            return String.valueOf(value);
        }
        int end = Math.min(text.length(), 64);
        StringBuilder quoted = new StringBuilder(end + 5).append('"');
        for (int i = 0; i < end; i++) {
            char c = text.charAt(i);
            quoted.append(Character.isISOControl(c) ? '?' : c);
        }
        return quoted.append(end < text.length() ? "…\"" : "\"").toString();
    }
}
