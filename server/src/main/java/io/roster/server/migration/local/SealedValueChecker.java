// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.local;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.migration.source.ConfigReader.Version;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rejects the copies of a configuration that would break or reveal a sealed value. A migration
 * copies contents as they are stored. It cannot tell a password from other text, so it compares which settings are
 * sealed. Thread: any but an event loop.
 */
public record SealedValueChecker(LocalConfigs localConfigs, ConfigKey key, String gray) {
    private static final CharMatcher WORD =
            CharMatcher.forPredicate(Character::isLetterOrDigit).or(CharMatcher.anyOf("._-"));
    private static final Splitter WORDS = Splitter.on(WORD.negate()).omitEmptyStrings();

    /**
     * Checks a copy from the source.
     *
     * @param here what the clients of the value get here so far
     */
    public void checkCopyHere(Version value, @Nullable Version here) {
        if (!sealsAllOf(value, here)) {
            throw rejection("the source's version lacks values that are sealed in Roster");
        }
        checkReadable(value);
    }

    /** Checks that the members have the keys of a copy. Between two Rosters, no further check is needed. */
    public void checkReadable(Version value) {
        localConfigs.checkSecretsReadable(key, value);
    }

    /** Whether a version has a sealed value outside comments. */
    public boolean isSealed(@Nullable Version version) {
        return !sealedSettings(version).isEmpty();
    }

    /**
     * Checks a copy to the source.
     *
     * @param there what the clients of the value get in the source so far
     */
    public void checkCopyThere(Version value, @Nullable Version there) {
        if (!sealsAllOf(there, value)) {
            throw rejection("clients of the source could get the ciphertext of its sealed values");
        } else if (!sealsAllOf(value, there)) {
            throw rejection("it lacks values that are sealed in the source");
        }
    }

    /** The write log saves what a write replaces or deletes. It must not get what has since been sealed here. */
    public boolean isLoggable(@Nullable Version there) {
        return there == null
                || history()
                        .takeWhile(each -> !each.content().equals(there.content()))
                        .allMatch(each -> sealsAllOf(there, each));
    }

    /** Throws unless a version {@linkplain #isLoggable is loggable}. */
    public void checkLoggable(@Nullable Version there) {
        if (!isLoggable(there)) {
            throw rejection("the write log would get the plain text of values that were sealed in Roster");
        }
    }

    /** The versions here, the newest first. Each content is read when it is needed. */
    public Stream<Version> history() {
        ConfigEntry entry = localConfigs.find(key);
        return entry == null
                ? Stream.empty()
                : entry.history().stream()
                        .filter(each -> each.gray().equals(gray) && !each.isRemoval())
                        .map(each -> localConfigs.version(each, null));
    }

    /** Whether one version seals each setting that another one seals. */
    public boolean sealsAllOf(@Nullable Version one, @Nullable Version other) {
        Multiset<String> needed = sealedSettings(other);
        if (one == null || other == null || needed.isEmpty()) {
            return needed.isEmpty();
        }
        Multiset<String> sealed = sealedSettings(one);
        Multiset<String> words = HashMultiset.create();
        WORDS.splitToStream(masked(one)).filter(needed::contains).forEach(words::add);
        // A name that also occurs without a sealed value, as in a list, does not identify a setting.
        Set<String> ambiguous = Set.copyOf(Multisets.difference(words, sealed).elementSet());
        return Multisets.containsOccurrences(sealed, needed)
                && linesWith(ambiguous, one).equals(linesWith(ambiguous, other));
    }

    private static List<String> linesWith(Set<String> words, Version version) {
        return masked(version)
                .lines()
                .filter(line -> WORDS.splitToStream(line).anyMatch(words::contains))
                .toList();
    }

    /** The content without comment lines, and with the same mark for each sealed value. */
    private static String masked(Version version) {
        return SealedValues.open(version.content(), "text", "", value -> "\0").replaceAll("(?m)^[ \t]*+#.*", "");
    }

    /** The last word before each sealed value. It stays when the value or its key is rotated. */
    private Multiset<String> sealedSettings(@Nullable Version version) {
        Multiset<String> names = HashMultiset.create();
        if (version == null || !SealedValues.occurIn(version.content())) {
            return names;
        }
        String content = version.content();
        Set<String> outsideComments =
                Set.copyOf(SealedValues.find(content, version.attributes().type(), key.dataId()));
        int from = 0;
        for (MatchResult value : (Iterable<MatchResult>) SealedValues.occurrences(content)::iterator) {
            if (outsideComments.contains(value.group())) {
                String before = WORD.negate().trimTrailingFrom(content.substring(from, value.start()));
                names.add(before.substring(WORD.negate().lastIndexIn(before) + 1));
            }
            from = value.end();
        }
        return names;
    }

    private static RegistryException rejection(String reason) {
        return RegistryException.precondition(reason + "; change it in each registry yourself");
    }
}
