// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import org.jspecify.annotations.Nullable;

/**
 * What is known of a configuration besides its content. All values are free texts from users and clients. Immutable.
 *
 * @param type the format of the content, such as yaml; text by default
 * @param app the application that has published it
 * @param tags comma-separated
 * @param encryptedDataKey the key with which a client has encrypted the content, itself encrypted; empty if it is not encrypted
 */
public record ConfigAttributes(
        String type,
        String app,
        String tags,
        String description,
        String use,
        String effect,
        String schema,
        String encryptedDataKey) {

    public static final String DEFAULT_TYPE = "text";

    public static final ConfigAttributes NONE = new ConfigAttributes(DEFAULT_TYPE, "", "", "", "", "", "", "");

    /**
     * New values for some attributes. Null means that a value stays as it is.
     *
     * @param encryptedDataKey belongs to the content, so a new content without a key has none
     */
    public record Patch(
            @Nullable String type,
            @Nullable String app,
            @Nullable String tags,
            @Nullable String description,
            @Nullable String use,
            @Nullable String effect,
            @Nullable String schema,
            String encryptedDataKey) {

        public static final Patch NONE = new Patch(null, null, null, null, null, null, null, "");
    }

    /** A patch that sets all these values. */
    public Patch asPatch() {
        return new Patch(type, app, tags, description, use, effect, schema, encryptedDataKey);
    }

    /** These values after a change. */
    public ConfigAttributes with(Patch patch) {
        ConfigAttributes next = new ConfigAttributes(
                or(patch.type(), type),
                or(patch.app(), app),
                or(patch.tags(), tags),
                or(patch.description(), description),
                or(patch.use(), use),
                or(patch.effect(), effect),
                or(patch.schema(), schema),
                patch.encryptedDataKey());
        return next.equals(this) ? this : next.equals(NONE) ? NONE : next;
    }

    /** Whether these are the values after a change, so that it has no effect. */
    public boolean has(Patch patch) {
        return with(patch).equals(this);
    }

    /** The characters of all values. */
    int length() {
        return type.length()
                + app.length()
                + tags.length()
                + description.length()
                + use.length()
                + effect.length()
                + schema.length()
                + encryptedDataKey.length();
    }

    private static String or(@Nullable String next, String present) {
        return next == null ? present : next;
    }
}
