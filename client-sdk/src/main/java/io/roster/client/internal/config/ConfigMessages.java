// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts between configurations and their messages. Any thread. */
public final class ConfigMessages {
    /** Stands for a configuration that does not exist. */
    public static final Configuration ABSENT =
            Configuration.newBuilder().setRemoved(true).build();

    private ConfigMessages() {}

    /**
     * The key of a configuration.
     *
     * @param name has a namespace
     */
    public static ConfigKey key(ConfigName name) {
        return ConfigKey.newBuilder()
                .setNamespace(String.valueOf(name.namespace()))
                .setGroup(name.group())
                .setDataId(name.dataId())
                .build();
    }

    public static ConfigName name(ConfigKey key) {
        return new ConfigName(key.getNamespace(), key.getGroup(), key.getDataId());
    }

    /** Selects one configuration, unless the caller makes it a prefix. */
    static ConfigSelector.Builder selector(ConfigName name) {
        return ConfigSelector.newBuilder()
                .setNamespace(String.valueOf(name.namespace()))
                .setGroup(name.group())
                .setDataId(name.dataId());
    }

    /** Each reconnect repeats the last version. A large content is not requested again for that. */
    static Configuration withKnownContent(Configuration config, @Nullable Configuration last) {
        return last != null
                        && last.hasContent()
                        && !config.hasContent()
                        && config.getRevision() == last.getRevision()
                        && config.getMd5().equals(last.getMd5())
                ? config.toBuilder().setContent(last.getContent()).build()
                : config;
    }

    /** A read that names the client as its watches do, so that both get the same version. */
    public static GetConfigRequest get(ConfigName name, Map<String, String> labels, Session session) {
        return GetConfigRequest.newBuilder()
                .setKey(key(name))
                .putAllLabels(labels)
                .setDecrypt(true)
                .setClientIp(session.hello().getClientIp())
                .setProcess(session.hello().getProcess())
                .build();
    }

    /** Whether the content has a sealed value that the server has not decrypted. It may be in a comment. */
    static boolean isSealed(Configuration version) {
        return version.getLacksSecretsGrant()
                || (!version.getHoldsSecrets() && version.getContent().contains("roster-sealed.v1."));
    }

    /** A configuration with its content; empty if it does not exist. */
    public static Optional<Config> config(Configuration message) {
        if (message.getRemoved()) {
            return Optional.empty();
        }
        return Optional.of(new Config(
                name(message.getKey()),
                message.getContent(),
                message.getRevision(),
                message.getMd5(),
                message.getType()));
    }
}
