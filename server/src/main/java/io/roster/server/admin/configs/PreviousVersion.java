// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.secret.SealedValue;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.outcome.RegistryException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the version to which a rollback returns. It needs no keys. Thread: any that may wait for the disk. */
record PreviousVersion(ContentReads contentReads) {

    private static final Logger log = LoggerFactory.getLogger(PreviousVersion.class);

    /** The newest stable version that differs from the current one by more than a reseal, or the deleted one; else 0. */
    long revision(ConfigEntry entry) {
        ConfigVersion current = entry.current();
        if (current == null) {
            return entry.deletedRevision();
        }
        HashCode present = withoutReseals(current);
        return entry.history().stream()
                .filter(each -> each.gray().isEmpty() && !each.isRemoval())
                .filter(each -> !each.digest().equals(current.digest()))
                .filter(each -> present == null || !present.equals(withoutReseals(each)))
                .mapToLong(ConfigVersion::revision)
                .findFirst()
                .orElse(0);
    }

    /** A hash of the content that a reseal does not change. Null if it has no sealed value, or is damaged. */
    private @Nullable HashCode withoutReseals(ConfigVersion version) {
        byte[] content;
        try {
            content = contentReads.read(version);
        } catch (RegistryException damaged) {
            // A rollback must be able to replace a damaged content.
            log.debug("revision {} is not compared: {}", version.revision(), damaged.text());
            return null;
        }
        if (!SecretChecks.hasSealedValue(content)) {
            return null;
        }
        return Work.runOnStored(() -> {
            String withOrigins = SealedValues.replace(Work.decode(content), PreviousVersion::origin);
            return Hashing.sha256().hashString(withOrigins, UTF_8);
        });
    }

    private static String origin(String value) {
        Work.check();
        try {
            return SealedValues.PREFIX + SealedValue.parse(value).origin();
        } catch (RegistryException damaged) {
            // A comment may hold such a value, and a reseal leaves it alone.
            return value;
        }
    }
}
