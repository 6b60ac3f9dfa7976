// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import com.google.common.base.Strings;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.principal.Caller;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How Nacos names configurations and their gray versions. Stateless; thread: any. */
public final class ConfigNames {

    /** The beginning of the name of a gray version for a tag. */
    public static final String TAG = "tag_";

    /** What version 2.5 of the client writes for the default namespace. */
    private static final String NULL = "null";

    private static final Set<String> TYPES =
            Set.of("text", "json", "xml", "yaml", "html", "properties", "toml", "unset");

    private ConfigNames() {}

    /** The key of a configuration. Absent, empty, {@code public} and {@code null} are the same namespace. */
    public static ConfigKey key(NacosDecoder decoder, String tenant, String group, String dataId) {
        return ConfigRules.key(
                decoder.namespace(tenant.equals(NULL) ? "" : tenant),
                group.isEmpty() ? ServiceName.DEFAULT_GROUP : group,
                dataId);
    }

    /** The type that a client has sent; an unknown one becomes text, as in Nacos. Null if it has sent none. */
    public static @Nullable String type(@Nullable String type) {
        String usual = type == null ? null : ConfigRules.usualType(type);
        return usual == null || TYPES.contains(usual) ? usual : ConfigAttributes.DEFAULT_TYPE;
    }

    /**
     * A gray version of Nacos.
     *
     * @param name empty for the version of all clients
     */
    public record Gray(String name, @Nullable GrayRule rule) {}

    /** The gray version that a client publishes: for some addresses, for a tag, or none. */
    public static Gray gray(@Nullable String betaIps, @Nullable String tag) {
        if (betaIps != null) {
            return new Gray(GrayRule.BETA, ConfigRules.gray(GrayRule.BETA, GrayRule.addresses(betaIps)));
        }
        return tag == null ? new Gray("", null) : new Gray(TAG + tag, ConfigRules.gray(TAG + tag, GrayRule.tag(tag)));
    }

    /**
     * The gray version that is named after a tag. Its rule may select other clients than those with the tag, and then an
     * anonymous client does not get it.
     */
    public static ResolvedConfig resolveTag(ConfigState configs, ConfigKey key, String tag, Caller caller) {
        ResolvedConfig named = configs.resolveGray(key, TAG + tag);
        GrayVersion gray = named.entry() == null ? null : named.entry().shownGray(TAG + tag);
        boolean isForTag = gray != null
                && gray.rule().kind() == GrayRule.Kind.TAG
                && gray.rule().expression().equals(tag);
        return isForTag || !caller.principal().isAnonymous() ? named : ResolvedConfig.NONE;
    }

    /** The tag of a version, or null. */
    public static @Nullable String tag(ConfigVersion version) {
        return version.gray().startsWith(TAG) ? version.gray().substring(TAG.length()) : null;
    }

    /**
     * The attributes of a publication, from its parameters. As in Nacos, an empty value clears an attribute. The type
     * cannot be empty, so it stays.
     */
    public static ConfigAttributes.Patch attributes(Map<String, String> parameters) {
        return ConfigRules.attributes(ConfigAttributes.Patch.of(attribute -> {
            String sent = parameters.get(attribute.nacosName());
            String value = sent == null ? null : sent.strip();
            return switch (attribute) {
                case TYPE -> type(Strings.emptyToNull(value));
                case TAGS -> parameters.getOrDefault("config_tags", sent);
                default -> value;
            };
        }));
    }
}
