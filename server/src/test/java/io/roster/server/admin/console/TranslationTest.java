// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Compares {@code chinese.js} with the labels of the console and the sentences of the server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TranslationTest {

    private static final Path PAGES = Path.of("src/main/resources/ui");
    private static final Path SOURCES = Path.of("src/main/java/io/roster/server");

    /** The console shows the sentences of these classes as content. Of errors, it translates only common phrases. */
    private static final List<String> EXPLAINING = List.of(
            "Explainer",
            "HealthOperations",
            "CallStory",
            "ChangeTexts",
            "FailedCalls",
            "AddressProblem",
            "ClientVersions",
            "Rollouts",
            "RolloutTexts",
            "RolloutEncoder",
            "Canary",
            "Judge",
            "Survey");

    /** A word that is no part of a name such as {@code token-key} or {@code durable=true}. */
    private static final Pattern ENGLISH = Pattern.compile("(?<![\\w./=-])[a-z]{2,}(?![\\w/=-]|\\.\\w)");

    private String chinese;
    private List<Phrase> phrases;
    private Map<String, Set<String>> server;

    private record Phrase(Pattern english, String translation) {}

    @BeforeAll
    void read() throws IOException {
        chinese = Files.readString(PAGES.resolve("chinese.js"));
        phrases = find("(?m)^ {2}\\[/(.*)/, '(.*)'],$", chinese)
                .map(found -> new Phrase(Pattern.compile(found.group(1)), found.group(2)))
                .toList();
        assertThat(phrases).hasSameSizeAs(find("\\[/", chinese).toList());
        server = SourceStrings.of(files(SOURCES, ".java").stream()
                .filter(file -> !file.startsWith(SOURCES.resolve("cli")))
                .toList());
    }

    @Test
    void eachLabelHasOneTranslationWithTheSamePlaceholders() throws IOException {
        Set<String> labels = new TreeSet<>();
        for (Path page : files(PAGES, ".js")) {
            find("\\bt\\('([^']+)'", Files.readString(page)).forEach(found -> labels.add(found.group(1)));
        }
        List<MatchResult> entries =
                find("(?m)^ {2}'([^']+)':\\s+'(.+)',$", chinese).toList();

        assertThat(entries.stream().map(entry -> entry.group(1)))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(labels);
        for (MatchResult entry : entries) {
            assertThat(placeholders(entry.group(2))).as(entry.group()).isEqualTo(placeholders(entry.group(1)));
        }
    }

    @Test
    void eachPatternMatchesAStringOfTheServer() throws IOException {
        // The console reports a failed connection like an error of the server.
        Stream<String> ofConsole = find("new CallError\\('\\w+', '([^']+)'", Files.readString(PAGES.resolve("api.js")))
                .map(found -> found.group(1));
        List<String> strings = Stream.concat(ofConsole, server.values().stream().flatMap(Set::stream))
                .distinct()
                .toList();

        assertThat(phrases.stream().map(Phrase::english).filter(english -> {
                    // The text that a pattern looks behind at may come from another method.
                    Pattern own = Pattern.compile(english.pattern().replaceFirst("^\\(\\?<=[^)]*\\)+", ""));
                    return strings.stream().noneMatch(own.asPredicate());
                }))
                .as("patterns in chinese.js for sentences that were reworded or removed")
                .isEmpty();
    }

    @Test
    void explanationsAreTranslatedCompletely() {
        assertThat(EXPLAINING.stream()
                        .flatMap(name -> Objects.requireNonNull(server.get(name), name).stream())
                        .filter(Pattern.compile("[a-z] .*[a-z]").asPredicate())
                        .map(this::translate)
                        .filter(ENGLISH.asPredicate()))
                .as("sentences that need a pattern in chinese.js")
                .isEmpty();
    }

    /** Does what {@code fromServer} in {@code text.js} does. */
    private String translate(String sentence) {
        String translated = sentence;
        for (Phrase phrase : phrases) {
            translated = phrase.english().matcher(translated).replaceFirst(phrase.translation());
        }
        return translated;
    }

    private static List<String> placeholders(String label) {
        return find("\\{\\d}", label).map(MatchResult::group).sorted().toList();
    }

    private static Stream<MatchResult> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results();
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
