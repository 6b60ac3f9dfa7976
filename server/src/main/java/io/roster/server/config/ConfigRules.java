// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The checks of what clients send. The limits are those of Nacos. Each check throws a {@link RegistryException} with
 * INVALID_ARGUMENT that names the field. Stateless; thread: any.
 */
public final class ConfigRules {

    /** The longest content in bytes. */
    public static final int MAX_CONTENT_BYTES = 10 << 20;

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9_:.-]+");
    private static final int MAX_DATA_ID = 256;
    private static final int MAX_GROUP = 128;
    private static final int MAX_TAG = 16;
    private static final int MAX_TAGS = 5;
    private static final int MAX_TAG_TEXT = 64;
    private static final int MAX_TEXT = 128;
    private static final int MAX_SHORT_TEXT = 32;
    private static final int MAX_SCHEMA = 32_768;
    private static final int MAX_MESSAGE = 1_024;

    private static final Map<String, String> TYPES = Map.of(
            "yaml",
            "yaml",
            "yml",
            "yaml",
            "json",
            "json",
            "properties",
            "properties",
            "xml",
            "xml",
            "toml",
            "toml",
            "html",
            "html",
            "htm",
            "html");

    private ConfigRules() {}

    /**
     * Checks and creates a key.
     *
     * @param namespace checked already
     */
    public static ConfigKey key(String namespace, String group, String dataId) {
        name("data_id", dataId, MAX_DATA_ID);
        name("group", group, MAX_GROUP);
        return new ConfigKey(namespace, group, dataId);
    }

    /**
     * Checks a quota.
     *
     * @param quota its namespace was checked already
     */
    public static ConfigQuota quota(ConfigQuota quota) {
        if (!quota.group().isEmpty()) {
            name("group", quota.group(), MAX_GROUP);
        }
        if (quota.configs() < 0) {
            throw RegistryException.invalid("configs", quota.configs(), "at least 0");
        }
        if (quota.contentBytes() < 0 || quota.contentBytes() > MAX_CONTENT_BYTES) {
            throw RegistryException.invalid("content_bytes", quota.contentBytes(), "0 to " + MAX_CONTENT_BYTES);
        }
        return quota;
    }

    private static void name(String field, String text, int most) {
        if (text.length() > most) {
            throw RegistryException.invalid(field, text.length() + " characters", "at most " + most);
        }
        if (!NAME.matcher(text).matches()) {
            throw RegistryException.invalid(field, text, "letters, digits and _ : . -");
        }
    }

    /** Checks a content; one of white space alone is refused, as in Nacos. */
    public static byte[] content(byte[] content, boolean isBlank) {
        if (isBlank) {
            throw RegistryException.invalid("content", "", "a text that is not blank");
        }
        if (content.length > MAX_CONTENT_BYTES) {
            throw RegistryException.invalid("content", content.length + " bytes", "at most " + MAX_CONTENT_BYTES);
        }
        return content;
    }

    /** A type as Nacos spells it: {@code yaml} for {@code YML}. An unknown one stays as it is. */
    public static String usualType(String type) {
        return TYPES.getOrDefault(type.toLowerCase(Locale.ROOT), type);
    }

    /** The type that the end of a name stands for, or null. */
    public static @Nullable String typeOf(String dataId) {
        int dot = dataId.lastIndexOf('.');
        return dot < 0 ? null : TYPES.get(dataId.substring(dot + 1).toLowerCase(Locale.ROOT));
    }

    /** Checks the attributes. Some of them are sent as headers, or stand in one line with others. */
    public static ConfigAttributes.Patch attributes(ConfigAttributes.Patch patch) {
        line("type", patch.type(), MAX_SHORT_TEXT);
        line("app", patch.app(), MAX_TEXT);
        tags(patch.tags());
        text("description", patch.description(), MAX_TEXT);
        line("use", patch.use(), MAX_SHORT_TEXT);
        line("effect", patch.effect(), MAX_SHORT_TEXT);
        text("schema", patch.schema(), MAX_SCHEMA);
        line("encrypted_data_key", patch.encryptedDataKey(), MAX_SCHEMA);
        return patch;
    }

    private static void tags(@Nullable String tags) {
        String[] all = tags == null ? new String[0] : tags.split(",", -1);
        if (all.length > MAX_TAGS) {
            throw RegistryException.invalid("tags", all.length + " tags", "at most " + MAX_TAGS);
        }
        for (String tag : all) {
            line("tags", tag, MAX_TAG_TEXT);
        }
    }

    /** Checks the message of a change. */
    public static String message(String message) {
        text("message", message, MAX_MESSAGE);
        return message;
    }

    /** A text that may have several lines. */
    private static void text(String field, @Nullable String text, int most) {
        length(field, text, most);
        if (text != null && (!Text.isValue(text) || Text.hasBidiControl(text))) {
            throw RegistryException.invalid(field, text, "no control characters and no bidirectional marks");
        }
    }

    private static void line(String field, @Nullable String text, int most) {
        length(field, text, most);
        if (text != null && !Text.isLine(text)) {
            throw RegistryException.invalid(field, text, "one line without control characters or bidirectional marks");
        }
    }

    private static void length(String field, @Nullable String text, int most) {
        if (text != null && text.length() > most) {
            throw RegistryException.invalid(field, text.length() + " characters", "at most " + most);
        }
    }

    /** A text as one line: texts that were published by earlier versions can have several. */
    public static String inOneLine(String text) {
        return Text.isLine(text) ? text : text.replaceAll("\\p{Cc}+", "");
    }

    /** Checks the name and the rule of a gray version. */
    public static GrayRule gray(String name, GrayRule rule) {
        name("gray", name, MAX_TEXT);
        String problem = rule.problem();
        if (problem != null) {
            throw RegistryException.invalid("rule", rule.expression(), problem);
        }
        if (rule.kind() == GrayRule.Kind.TAG && rule.expression().length() > MAX_TAG) {
            throw RegistryException.invalid("tag", rule.expression(), "at most " + MAX_TAG + " characters");
        }
        line("rule", rule.expression(), MAX_SCHEMA);
        return rule;
    }
}
