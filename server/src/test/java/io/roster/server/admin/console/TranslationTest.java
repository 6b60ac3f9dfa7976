// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.text.Template;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the Chinese translation with the labels of the console and the server's catalog of sentences. */
class TranslationTest {

    private static final Path PAGES = Path.of("src/main/resources/ui");
    private static final Path SOURCES = Path.of("src/main/java/io/roster/server");
    private static final Path REGISTRY_SOURCES = Path.of("registry").resolve(SOURCES);

    /** The console shows the sentences of these classes as content. Of errors, it translates only the common ones. */
    private static final List<String> EXPLAINING = List.of(
            "Explainer",
            "Explanations",
            "StateTexts",
            "TrafficTexts",
            "HealthOperations",
            "CallEvidence",
            "ChangeTexts",
            "FailedCalls",
            "AddressProblem",
            "AddressProblems",
            "ClientVersions",
            "Rollouts",
            "RolloutTexts",
            "RolloutEncoder",
            "Canary",
            "Judge",
            "SourceChecker");

    private static final SourceStrings SERVER = new SourceStrings();

    @BeforeAll
    static void parseTheServer() throws IOException {
        SERVER.read(Stream.concat(files(REGISTRY_SOURCES, ".java").stream(), files(SOURCES, ".java").stream())
                .filter(file -> !file.startsWith(SOURCES.resolve("cli")))
                .toList());
    }

    @Test
    void eachLabelHasOneTranslationWithTheSamePlaceholders() throws IOException {
        Set<String> labels = new TreeSet<>();
        for (Path page : files(PAGES, ".js")) {
            find("\\bt\\('([^']+)'", Files.readString(page)).forEach(found -> labels.add(found.group(1)));
        }
        List<MatchResult> entries = find(
                        "(?m)^ {2}'([^']+)':\\s+'(.+)',$", Files.readString(PAGES.resolve("chinese.js")))
                .toList();

        assertThat(entries.stream().map(entry -> entry.group(1)))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(labels);
        for (MatchResult entry : entries) {
            assertThat(placeholders(entry.group(2))).as(entry.group()).isEqualTo(placeholders(entry.group(1)));
        }
    }

    @ParameterizedTest
    @MethodSource("areas")
    void eachCodeHasOneTranslationWithTheSamePlaceholders(Class<? extends Template> area) throws IOException {
        String name = area.getSimpleName().replace("Text", "").toLowerCase(Locale.ROOT);
        String file = "chinese-" + name + ".js";

        assertThat(find("(?m)^ {2}(\\w+):\\s+'(.+)',$", Files.readString(PAGES.resolve(file)))
                        .map(entry -> entry.group(1) + placeholders(entry.group(2))))
                .as(file)
                .containsExactlyInAnyOrderElementsOf(Stream.of(area.getEnumConstants())
                        .map(each -> each.name() + placeholders(each.english()))
                        .toList());
        assertThat(PAGES.resolve("chinese-codes.js")).content().contains(name + " from './" + file, "..." + name + ',');
    }

    @Test
    void codesAreUnique() throws Exception {
        assertThat(catalog().stream().map(Template::name))
                .doesNotHaveDuplicates()
                .doesNotContain("JOIN");
    }

    @Test
    void eachCodeIsUsedWithOneArgumentPerPlaceholder() throws Exception {
        assertThat(catalog()).allSatisfy(template -> {
            String constant = template.getClass().getSimpleName() + '.' + template.name();
            Object[] placeholders =
                    placeholders(template.english()).stream().distinct().toArray();

            assertThat(template.of(placeholders).text()).isEqualTo(template.english());
            assertThat(SERVER.argumentCounts.get(constant))
                    .as("uses of %s", constant)
                    .isNotNull()
                    .isSubsetOf(placeholders.length);
        });
    }

    @Test
    void explanationsComeFromTheCatalog() {
        assertThat(EXPLAINING.stream()
                        .flatMap(name -> Objects.requireNonNull(SERVER.strings.get(name), name).stream())
                        .filter(Pattern.compile("[a-z]{2} | [a-z]{2}").asPredicate()))
                .as("sentences without a code")
                .isEmpty();
    }

    @Test
    void theServerHasEachTranslatedNameOfTheAuditLog() throws IOException {
        assertThat(find("(?m)^ {2}'([^']+)':", Files.readString(PAGES.resolve("chinese-audit.js")))
                        .map(entry -> entry.group(1)))
                .isNotEmpty()
                .allMatch(name -> SERVER.strings.values().stream().anyMatch(strings -> strings.contains(name)));
    }

    @Test
    void pagesPassTheCodeOfEachSentence() throws IOException {
        for (Path page : files(PAGES, ".js")) {
            assertThat(find("fromServer(\\([^,()]*)?\\)", Files.readString(page))
                            .map(MatchResult::group))
                    .as("%s", page)
                    .isEmpty();
        }
    }

    private static List<Class<? extends Template>> areas() throws IOException, ClassNotFoundException {
        List<Class<? extends Template>> areas = new ArrayList<>();
        for (Path file : files(REGISTRY_SOURCES.resolve("text"), "Text.java")) {
            Class<?> type = Class.forName(Template.class.getPackageName()
                    + '.'
                    + file.getFileName().toString().replace(".java", ""));
            if (type.isEnum()) {
                areas.add(type.asSubclass(Template.class));
            }
        }
        return areas;
    }

    private static List<Template> catalog() throws IOException, ClassNotFoundException {
        return areas().stream()
                .<Template>flatMap(area -> Stream.of(area.getEnumConstants()))
                .toList();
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
