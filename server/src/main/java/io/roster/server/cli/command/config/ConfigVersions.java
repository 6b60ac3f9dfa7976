// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigHistoryResponse;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.config.Steps;
import java.util.List;
import java.util.Optional;

/** The versions of one configuration at one moment, without their contents. It reflects every acknowledged change. */
record ConfigVersions(ConfigKey key, ConfigHistoryResponse history) {

    static ConfigVersions read(Connection server, ConfigKey key) {
        return new ConfigVersions(key, server.configs().history(request(key).build()));
    }

    /** The same with the revision to which a rollback returns. */
    static ConfigVersions readWithPrevious(Connection server, ConfigKey key) {
        return new ConfigVersions(
                key, server.configs().history(request(key).setFindPrevious(true).build()));
    }

    private static ConfigHistoryRequest.Builder request(ConfigKey key) {
        return ConfigHistoryRequest.newBuilder().setKey(key).setLinearizable(true);
    }

    /** Empty if they cannot be read quickly. */
    static Optional<ConfigVersions> tryRead(Connection server, ConfigKey key) {
        return Hints.read(
                        server.configs(),
                        configs -> configs.history(request(key).build()))
                .map(history -> new ConfigVersions(key, history));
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

    /** Makes a publish fail unless the stable version, own or inherited, has this revision. */
    PublishConfigRequest.Builder expecting(long revision, PublishConfigRequest.Builder request) {
        // A server of 0.9 compares an inherited version only with the base revision.
        return isInherited()
                ? request.setExpectedRevision(0).setBaseRevision(revision)
                : request.setExpectedRevision(revision);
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
