// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.budget.Work;
import io.roster.server.config.ConfigCheck;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.NewNames;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ConfigText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Sorts the configurations of a file by whether they can be stored, alike for all formats. A blank one has nothing to
 * lose, so it is left out. Used once, within a {@link Work}.
 */
final class UsableItems {

    private final BiPredicate<String, String> exists;
    private final List<ConfigArchive.LeftOut> leftOut;
    private final List<ConfigArchive.Item> items = new ArrayList<>();
    private final List<ConfigArchive.Unusable> unusable = new ArrayList<>();

    /** @param leftOut gets the blank ones */
    UsableItems(BiPredicate<String, String> exists, List<ConfigArchive.LeftOut> leftOut) {
        this.exists = exists;
        this.leftOut = leftOut;
    }

    /**
     * @param name what the file calls it
     * @param isText whether its content is text in UTF-8
     */
    void add(String name, ConfigArchive.Item item, boolean isText) {
        if (Work.run(() -> isBlank(item.content()))) {
            leftOut.add(new ConfigArchive.LeftOut(Text.shown(name), ConfigArchive.LeftOut.BLANK));
            return;
        }
        try {
            Work.execute(() -> check(item, isText));
            items.add(item);
        } catch (RegistryException rejection) {
            if (!ConfigArchive.isRejection(rejection)) {
                throw rejection;
            }
            ConfigArchive.Unusable entry = new ConfigArchive.Unusable(
                    Text.shown(item.group()),
                    Text.shown(item.dataId()),
                    rejection.field(),
                    rejection.sentence().shown());
            Work.keep(entry.toString());
            unusable.add(entry);
        }
    }

    /** Whether all that were added are blank. */
    boolean isEmpty() {
        return items.isEmpty() && unusable.isEmpty();
    }

    ConfigArchive.Content content(ConfigCheck.Source source, List<Sentence> warnings, Sentence conflict) {
        return new ConfigArchive.Content(items, source, leftOut, unusable, warnings, conflict);
    }

    private void check(ConfigArchive.Item item, boolean isText) {
        ConfigRules.key("", item.group(), item.dataId());
        NewNames.check(item.group(), item.dataId(), () -> exists.test(item.group(), item.dataId()));
        ConfigRules.attributes(item.attributes());
        if (!isText) {
            throw RegistryException.invalidText(ConfigArchive.FIELD, ConfigText.NOT_UTF8.of());
        }
    }

    /** It decodes only the start, since a string can need five times the memory of its bytes. */
    private static boolean isBlank(byte[] content) {
        try (Reader text = new InputStreamReader(new ByteArrayInputStream(content), StandardCharsets.UTF_8)) {
            int next = text.read();
            next = next == '\uFEFF' ? text.read() : next;
            while (Character.isWhitespace(next)) {
                next = text.read();
            }
            return next < 0;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
