// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GrayRule;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentDigest;
import io.roster.server.security.principal.Caller;
import io.roster.server.storage.format.AttributeFields;

/** Converts configurations to messages. Stateless; thread: any. */
public final class ConfigEncoder {

    private static final AttributeFields ATTRIBUTES = new AttributeFields(Configuration.getDescriptor());

    private ConfigEncoder() {}

    public static ConfigKey key(io.roster.server.config.ConfigKey key) {
        return ConfigKey.newBuilder()
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setDataId(key.dataId())
                .build();
    }

    /** A version without its content. */
    public static Configuration.Builder version(io.roster.server.config.ConfigKey key, ConfigVersion version) {

        ConfigChange change = version.change();
        Configuration.Builder message = Configuration.newBuilder()
                .setKey(key(key))
                .setRevision(version.revision())
                .setAuthor(change.author())
                .setAddress(change.address())
                .setChangedAtMs(change.atMs())
                .setMessage(change.message())
                .setGray(version.gray())
                .setRemoved(version.isRemoval());
        ATTRIBUTES.write(message, version.attributes()::get);
        ContentDigest content = version.content();
        if (content != null) {
            message.setMd5(content.md5Text()).setLength(content.length());
        }
        return message;
    }

    /** An anonymous client does not see who made a change or why, nor any attribute of what was deleted. */
    public static Configuration shownTo(Caller caller, Configuration config) {
        if (!caller.principal().isAnonymous()) {
            return config;
        }
        return config.getRemoved()
                ? Configuration.newBuilder()
                        .setKey(config.getKey())
                        .setRevision(config.getRevision())
                        .setChangedAtMs(config.getChangedAtMs())
                        .setRemoved(true)
                        .build()
                : config.toBuilder().clearAuthor().clearAddress().clearMessage().build();
    }

    public static GrayRule rule(io.roster.server.config.GrayRule rule) {
        GrayRule.Builder message = GrayRule.newBuilder().setPriority(rule.priority());
        return switch (rule.kind()) {
            case ADDRESS -> message.setAddresses(rule.expression()).build();
            case TAG -> message.setTag(rule.expression()).build();
            case LABEL -> message.setLabel(rule.expression()).build();
            case PERCENT ->
                message.setPercent(Integer.parseInt(rule.expression())).build();
        };
    }

    /** A version as an application gets it. */
    public static Configuration delivered(
            io.roster.server.config.ConfigKey key, ConfigVersion version, DeliveredContent content) {
        return version(key, version, content.bytes()).toBuilder()
                .setMd5(content.md5())
                .setLength(content.bytes().length)
                .setHoldsSecrets(content.holdsSecrets())
                .build();
    }

    /** A version with its content, which is neither copied nor decoded. */
    public static Configuration version(io.roster.server.config.ConfigKey key, ConfigVersion version, byte[] content) {
        Configuration.Builder message = version(key, version);
        ByteString bytes = UnsafeByteOperations.unsafeWrap(content);
        try {
            return message.setContentBytes(bytes).build();
        } catch (IllegalArgumentException notUtf8) {
            // A stored content may have been imported in any charset.
            return message.setContent(bytes.toStringUtf8()).build();
        }
    }
}
