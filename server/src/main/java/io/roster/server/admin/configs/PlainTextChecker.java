// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.collect.Iterables;
import io.roster.server.budget.Work;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Substring;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds in a new content the plain text of values that are or were sealed in a configuration. A client may publish what
 * it read before a change or a deletion. Used once, within a {@link Work} that may wait for the disk.
 */
final class PlainTextChecker {

    /** A shorter secret may equal another word, so it counts only where a sealed value has gone. */
    private static final int DISTINCTIVE_CHARS = 12;

    /** These bound what one publish reads of the history. */
    private static final int MAX_VERSIONS = 100;

    private static final int MAX_BYTES = 2 * ConfigRules.MAX_CONTENT_BYTES;

    private final ContentReads contentReads;
    private final SecretKeys keys;
    private final ConfigEntry entry;
    private final ContentDigest digest;
    private final String content;
    private final String clear;
    private final Map<String, Set<String>> keptByType = new HashMap<>();
    private final Set<String> compared = new HashSet<>();

    PlainTextChecker(ContentReads contentReads, SecretKeys keys, ConfigEntry entry, byte[] content) {
        this.contentReads = contentReads;
        this.keys = keys;
        this.entry = entry;
        this.digest = ContentDigest.of(content);
        this.content = Work.decode(content);
        this.clear = withoutSealedValues(this.content);
    }

    boolean revealsSecret() {
        // Publishing the same content again repairs a lost file, so that must not need the file.
        if (entry.inForce().stream()
                .anyMatch(each -> !digest.equals(each.digest()) && Work.run(() -> reveals(each, read(each))))) {
            return true;
        }
        long bytes = 0;
        for (ConfigVersion earlier : Iterables.limit(entry.history(), MAX_VERSIONS)) {
            if (!earlier.isRemoval() && !entry.isInForce(earlier.revision())) {
                bytes += earlier.digest().length();
                if (bytes <= MAX_BYTES && Work.run(() -> reveals(earlier, readOrEmpty(earlier)))) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean reveals(ConfigVersion version, String before) {
        if (!SealedValues.occurIn(before)) {
            return false;
        }
        String type = version.attributes().type();
        String name = entry.key().dataId();
        Set<String> kept = keptByType.computeIfAbsent(type, same -> Set.copyOf(SealedValues.find(content, type, name)));
        List<String> values = SealedValues.find(before, type, name);
        boolean isInForce = entry.isInForce(version.revision());
        for (String value : values) {
            Work.check();
            try {
                String plain = Work.run(() -> keys.decryptValue(entry.key(), value));
                boolean hasGone = !kept.contains(value) && (isInForce || kept.size() < values.size());
                if ((hasGone || plain.length() >= DISTINCTIVE_CHARS)
                        && compared.add(value)
                        && Work.run(
                                () -> SealedValues.spellings(plain).stream().anyMatch(each -> isAdded(each, before)))) {
                    return true;
                }
            } catch (RegistryException undecryptable) {
                // The client may have read it from another member. A repair has new sealed values.
                if (isInForce && kept.isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** It counts, because a password may equal the user name, or an operator may have unsealed it since. */
    private boolean isAdded(String plain, String before) {
        ConfigVersion current = entry.current();
        Substring wanted = new Substring(plain);
        int count = wanted.countIn(clear);
        return count > 0
                && Work.run(() -> Stream.of(before, current == null ? "" : readOrEmpty(current))
                        .allMatch(known -> count > wanted.countIn(withoutSealedValues(known))));
    }

    private String read(ConfigVersion version) {
        return Work.decode(contentReads.read(version));
    }

    /** A lost file of the history must not block publishing. */
    private String readOrEmpty(ConfigVersion version) {
        try {
            return read(version);
        } catch (RegistryException lost) {
            return "";
        }
    }

    private static String withoutSealedValues(String text) {
        return SealedValues.open(text, "text", "", value -> "");
    }
}
