// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.config;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.roster.server.admin.configs.ContentReads;
import io.roster.server.admin.configs.ContentSearch;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigVersion;
import io.roster.server.protocol.nacos.model.NamePattern;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.JsonText;
import io.roster.server.transport.http.Parameters;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a search for configurations demands. All names and attributes are compared first, and only then a content is read. It must
 * not be used on an event loop.
 */
final class ConfigSearch {

    /** The contents in one answer. */
    private static final long MAX_SHOWN_BYTES = 10 << 20;

    /** Each is compared with each tag of each configuration. */
    private static final int MAX_TAGS = 100;

    private static final Splitter COMMA = Splitter.on(',').trimResults();

    private final Predicate<String> dataId;
    private final Predicate<String> group;
    private final String app;
    private final Set<String> types;
    private final List<Predicate<String>> tags;

    private final ContentSearch contents;
    private long shownBytes;

    ConfigSearch(Parameters parameters, ContentReads contentReads) {
        this.dataId = wanted(parameters, "dataId");
        this.group = wanted(parameters, parameters.has("groupName") ? "groupName" : "group");
        this.app = parameters.text("appName", "");
        this.types = words(parameters, parameters.has("type") ? "type" : "types");
        String tagsName = parameters.has("configTags") ? "configTags" : "config_tags";
        this.tags = words(parameters, tagsName).stream()
                .map(tag -> wanted(parameters, tagsName, tag))
                .toList();
        if (tags.size() > MAX_TAGS) {
            throw HttpError.illegal(tagsName, "a search should have at most " + MAX_TAGS + " tags.");
        }
        this.contents = new ContentSearch(
                contentReads, parameters.list(parameters.has("configDetail") ? "configDetail" : "config_detail", '*'));
    }

    private static Set<String> words(Parameters parameters, String name) {
        return parameters.list(name, ',').stream()
                .map(CharMatcher.whitespace()::trimFrom)
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toSet());
    }

    private static Predicate<String> wanted(Parameters parameters, String name) {
        String text = parameters.find(name);
        return text == null ? any -> true : wanted(parameters, name, text);
    }

    private static Predicate<String> wanted(Parameters parameters, String name, String text) {
        return isBlurred(parameters) ? NamePattern.of(name, text)::matches : text::equals;
    }

    private static boolean isBlurred(Parameters parameters) {
        return !parameters.text("search", "blur").equals("accurate");
    }

    /** The namespaces of a search that has a pattern for them; null if it is about one. */
    static @Nullable NamePattern namespaces(Parameters parameters) {
        String name = parameters.find("tenant") == null ? "namespaceId" : "tenant";
        String text = parameters.text(name, "");
        return isBlurred(parameters) && text.contains("*") ? NamePattern.of(name, text) : null;
    }

    /** Whether the names and attributes of a configuration match. */
    boolean finds(ConfigEntry entry, ConfigVersion current) {
        return dataId.test(entry.key().dataId())
                && group.test(entry.key().group())
                && (app.isEmpty() || app.equals(current.attributes().app()))
                && (types.isEmpty() || types.contains(current.attributes().type()))
                && (tags.isEmpty()
                        || COMMA.splitToStream(current.attributes().tags()).anyMatch(this::isWantedTag));
    }

    private boolean isWantedTag(String tag) {
        return !tag.isEmpty() && tags.stream().anyMatch(wanted -> wanted.test(tag));
    }

    boolean readsContents() {
        return !contents.isEmpty();
    }

    boolean findsInContent(ConfigVersion current) {
        return contents.matches(current);
    }

    /** The content of a version for the answer; null if the answer would be too long. */
    @Nullable
    JsonText shown(ConfigVersion version) {
        shownBytes += version.digest().length();
        return shownBytes > MAX_SHOWN_BYTES ? null : JsonText.of(contents.read(version));
    }
}
