// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.PublishConfigRequest;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigStore;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Checks the revisions that a publish expects. The Raft log guards only the version that is replaced, so this class
 * compares an inherited version and the base of a gray one. Those may still change before the write. That loses nothing:
 * the write does not replace them, so the result is the same as in the other order. Stateless; thread: any.
 */
final class ExpectedRevisions {

    private ExpectedRevisions() {}

    /** Completes with the condition that is left for the log, or fails with ABORTED. */
    static CompletableFuture<ConfigCommand.Condition> condition(
            ConfigStore store, ConfigKey key, PublishConfigRequest request) {
        if (request.getCheckOnly()
                || !(request.hasBaseRevision() || mayExpectInherited(store.configs(), key, request))) {
            return CompletableFuture.completedFuture(asRequested(request));
        }
        // An empty command first brings this member up to date.
        return store.execute(new ConfigCommand.Batch(List.of()))
                .thenApply(current -> compare(store.configs(), key, request));
    }

    private static ConfigCommand.Condition compare(ConfigState configs, ConfigKey key, PublishConfigRequest request) {
        ConfigEntry stable = configs.findOrInherit(key);
        long actual = stable == null ? 0 : stable.currentRevision();
        if (request.hasBaseRevision()) {
            check(key, actual, request.getBaseRevision());
        }
        boolean isInherited = stable != null && actual != 0 && !stable.key().equals(key);
        if (!isInherited || !mayExpectInherited(configs, key, request)) {
            return asRequested(request);
        }
        check(key, actual, request.getExpectedRevision());
        return new ConfigCommand.Condition(0L, null);
    }

    private static boolean mayExpectInherited(ConfigState configs, ConfigKey key, PublishConfigRequest request) {
        ConfigEntry own = configs.find(key);
        return request.getGray().isEmpty()
                && request.getExpectedRevision() != 0
                && configs.lineage().withAncestors(key.namespace()).size() > 1
                && (own == null || own.currentRevision() != request.getExpectedRevision());
    }

    private static void check(ConfigKey key, long actual, long expected) {
        if (actual != expected) {
            throw RegistryException.aborted(ErrorText.OTHER_REVISION.of(
                    CommonText.CONFIGURATION.of(key), actual, Long.toUnsignedString(expected)));
        }
    }

    private static ConfigCommand.Condition asRequested(PublishConfigRequest request) {
        return new ConfigCommand.Condition(
                request.hasExpectedRevision() ? (Long) request.getExpectedRevision() : null, null);
    }
}
