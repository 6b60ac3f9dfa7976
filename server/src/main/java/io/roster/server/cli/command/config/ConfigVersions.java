// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigHistoryResponse;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.config.Steps;
import java.util.List;
import java.util.Optional;

/** The versions of one configuration at one moment, without their contents. It reflects every acknowledged change. */
record ConfigVersions(ConfigKey key, ConfigHistoryResponse history) {

    static ConfigVersions read(Connection server, ConfigKey key) {
        return read(server.configs(), key);
    }

    private static ConfigVersions read(ConfigGrpc.ConfigBlockingStub configs, ConfigKey key) {
        return new ConfigVersions(
                key,
                configs.history(ConfigHistoryRequest.newBuilder()
                        .setKey(key)
                        .setLinearizable(true)
                        .build()));
    }

    /** Empty if they cannot be read quickly. */
    static Optional<ConfigVersions> tryRead(Connection server, ConfigKey key) {
        return Hints.read(server.configs(), configs -> read(configs, key));
    }

    /** The namespace's own stable version. Its revision is 0 if there is none. */
    Configuration own() {
        return stableHistory().stream()
                .findFirst()
                .filter(each -> !each.getRemoved())
                .orElse(Configuration.getDefaultInstance());
    }

    /** The stable version, own or inherited. Its revision is 0 if there is none. */
    Configuration stable() {
        return isInherited() ? history.getInherited() : own();
    }

    boolean isInherited() {
        return history.hasInherited();
    }

    /** The namespace that stores an inherited version. */
    String ancestor() {
        return history.getInherited().getKey().getNamespace();
    }

    /** The newest own stable version whose content differs from the current one; after a deletion, the deleted one. */
    Optional<Configuration> previous() {
        String currentMd5 = own().getMd5();
        return stableHistory().stream()
                .filter(each -> !each.getRemoved() && !each.getMd5().equals(currentMd5))
                .findFirst();
    }

    boolean isRollingOut() {
        return history.getGraysList().stream().anyMatch(ConfigVersions::isRollout);
    }

    /** The names of the gray versions that some clients get now, without that of a rollout. */
    List<String> grayNames() {
        return history.getGraysList().stream()
                .filter(each -> !isRollout(each))
                .map(Configuration::getGray)
                .toList();
    }

    /** One of these versions with its content as it is stored, so sealed values stay sealed. */
    Configuration withContent(Connection server, Configuration version) {
        if (version.getRevision() == 0) {
            return version;
        }
        return server.configs()
                .get(GetConfigRequest.newBuilder()
                        .setKey(key)
                        .setRevision(version.getRevision())
                        .setLinearizable(true)
                        .build());
    }

    List<Configuration> stableHistory() {
        return history.getVersionsList().stream()
                .filter(each -> each.getGray().isEmpty())
                .toList();
    }

    private static boolean isRollout(Configuration gray) {
        return gray.getRule().hasPercent() && Steps.isRolloutName(gray.getGray());
    }
}
