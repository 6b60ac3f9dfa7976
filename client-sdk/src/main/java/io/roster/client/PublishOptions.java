// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The options of a publish whose syntax the server checks; see {@link Configs#publish(ConfigName, String,
 * PublishOptions)}. Immutable.
 *
 * <pre>{@code
 * configs.publish("limits", "orders: 7", PublishOptions.checkedAs("yaml").withMessage("raise the limit"));
 * }</pre>
 */
public final class PublishOptions {
    private static final List<String> TYPES =
            List.of("yaml", "yml", "json", "properties", "toml", "xml", "text", "html");

    private final @Nullable String type;
    private final OptionalLong expectedRevision;
    private final String message;

    private PublishOptions(@Nullable String type, OptionalLong expectedRevision, String message) {
        this.type = type;
        this.expectedRevision = expectedRevision;
        this.message = message;
    }

    /**
     * Checks the content for the type that the configuration has. Without one, the extension of the data ID decides,
     * and a new configuration gets that type.
     */
    public static PublishOptions checked() {
        return new PublishOptions(null, OptionalLong.empty(), "");
    }

    /**
     * Gives the configuration a type, and checks the content for it.
     *
     * @param type {@code yaml}, {@code json}, {@code properties}, {@code toml} or {@code xml}; or {@code text} or
     *     {@code html}, which have no syntax to check
     * @throws IllegalArgumentException for any other type, because the server would store it without a check
     */
    public static PublishOptions checkedAs(String type) {
        if (!TYPES.contains(Objects.requireNonNull(type, "type").toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException("type: " + type + " (expected: one of " + TYPES + ")");
        }
        return new PublishOptions(type, OptionalLong.empty(), "");
    }

    /** Returns these options with a condition; see {@link Configs#publish(ConfigName, String, long)}. */
    public PublishOptions withExpectedRevision(long revision) {
        return new PublishOptions(type, OptionalLong.of(revision), message);
    }

    /** Returns these options with a message for the history; see {@link Configs#publish(ConfigName, String, String)}. */
    public PublishOptions withMessage(String text) {
        return new PublishOptions(type, expectedRevision, Objects.requireNonNull(text, "text"));
    }

    /** Returns the type, or empty if the server derives it. */
    public Optional<String> type() {
        return Optional.ofNullable(type);
    }

    /** Returns the expected revision, or empty if the publish has no condition. */
    public OptionalLong expectedRevision() {
        return expectedRevision;
    }

    /** Returns the message for the history, which may be empty. */
    public String message() {
        return message;
    }
}
