// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.manual.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each long test belongs to exactly one suite. Otherwise it would never run, or run twice. This test reads the sources,
 * because the tests of other modules are not on its class path.
 */
class SuitesTest {

    private static final Pattern TAG = Pattern.compile("( *)@Tag\\((.*)\\)");

    private static final Set<String> RUNS = Set.of("gate", "pre-release", "nightly");

    @Test
    void eachLongTestBelongsToExactlyOneSuite() throws IOException {
        Set<String> suites = suites();
        Set<String> used = new HashSet<>();
        List<String> problems = new ArrayList<>();
        for (Path file : testSources()) {
            List<String> lines = Files.readAllLines(file);
            problems.addAll(problems(file.getFileName().toString(), lines, suites));
            tagsOfTests(lines).forEach(used::addAll);
        }

        assertThat(problems).isEmpty();
        assertThat(used).as("tags in use").containsAll(suites);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "AIT.java   |              |                  | has no suite",
                "AIT.java   |              | a                | has no suite",
                "ATest.java | gate         |                  | has no suite",
                "ATest.java |              | pre-release      | has no suite",
                "ATest.java | a            | b                | has more than one suite",
                "ATest.java | a long       |                  | has an unknown tag",
                "AIT.java   | a gate       | pre-release      | has more than one of the tags",
                "AIT.java   | a nightly    | pre-release      | has more than one of the tags"
            })
    void wrongTagsAreReported(String file, @Nullable String ofClass, @Nullable String ofMethod, String problem) {
        List<String> source = new ArrayList<>(annotations("", ofClass));
        source.add("class A {");
        source.addAll(annotations("    ", ofMethod));
        source.addAll(List.of("    void test() {}", "}"));

        assertThat(problems(file, source, Set.of("a", "b")))
                .singleElement()
                .asString()
                .contains(problem);
    }

    private static List<String> annotations(String indent, @Nullable String tags) {
        return tags == null
                ? List.of()
                : Stream.of(tags.split(" ", -1))
                        .map(tag -> indent + "@Tag(\"" + tag + "\")")
                        .toList();
    }

    private static Set<String> problems(String file, List<String> lines, Set<String> suites) {
        Set<String> problems = new TreeSet<>();
        for (Set<String> tags : tagsOfTests(lines)) {
            Set<String> named = new HashSet<>(tags);
            named.removeAll(RUNS);
            boolean isQuick = tags.isEmpty() && !file.endsWith("IT.java");
            if (!suites.containsAll(named)) {
                problems.add(file + " has an unknown tag in " + tags + " (expected: a suite of .ci/suites)");
            } else if (named.isEmpty() && !isQuick) {
                problems.add(file + " has no suite (expected: @Tag with a suite of .ci/suites)");
            } else if (named.size() > 1) {
                problems.add(file + " has more than one suite: " + named);
            } else if (tags.size() - named.size() > 1) {
                problems.add(file + " has more than one of the tags gate, pre-release and nightly");
            }
        }
        return problems;
    }

    /** The tags of the class, and then for each method with tags of its own, those together with the tags of the class. */
    private static List<Set<String>> tagsOfTests(List<String> lines) {
        Set<String> ofClass = new TreeSet<>();
        List<Set<String>> all = new ArrayList<>(List.of(ofClass));
        Set<String> ofMethod = new TreeSet<>();
        for (String line : lines) {
            Matcher tag = TAG.matcher(line);
            if (tag.matches()) {
                (tag.group(1).isEmpty() ? ofClass : ofMethod).add(tag.group(2).replace("\"", ""));
            } else if (!ofMethod.isEmpty() && line.matches(" +(\\w+ )*(void|class|Stream<\\w+>) .*")) {
                ofMethod.addAll(ofClass);
                all.add(ofMethod);
                ofMethod = new TreeSet<>();
            }
        }
        return all;
    }

    private static Set<String> suites() throws IOException {
        return Files.readAllLines(Document.ROOT.resolve(".ci/suites")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .collect(Collectors.toSet());
    }

    private static List<Path> testSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : List.of("server/registry", "server", "client-sdk", "integration-tests")) {
            try (Stream<Path> files = Files.walk(Document.ROOT.resolve(module).resolve("src/test/java"))) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }
}
