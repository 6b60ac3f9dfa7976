// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.AsyncConfigs;
import io.roster.client.AsyncServiceRegistry;
import io.roster.client.Configs;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.ServiceRegistry;
import io.roster.client.View;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.manual.Document;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Builds the manual's site, and checks its links, its search, and that a broken link fails the build. */
@Tag("site")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class SiteIT {

    private static final String BUILD = "server/site/build";

    private static final Pattern LINK = Pattern.compile("<(?:a|link|img|script) [^>]*?\\b(?:href|src)=\"([^\":]+)\"");
    private static final Pattern FOREIGN_RESOURCE = Pattern.compile("<(?!a )\\w+ [^>]*?\\b(?:href|src)=\"(\\w+:)?//");

    private static final Pattern DECLARATION = Pattern.compile("(?m)^ *(service|rpc) (\\w+)");

    @TempDir
    private static Path directory;

    private record Result(int exitCode, String output) {}

    @BeforeAll
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    static void build() throws Exception {
        Result result = buildInto(site());
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @Test
    void eachLinkLeadsToAFileAndAnAnchorOfTheSite() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path page : filesIn(site(), ".html")) {
            String html = Files.readString(page);
            assertThat(FOREIGN_RESOURCE.matcher(html).find())
                    .as("%s loads something from another host", page)
                    .isFalse();
            for (String link :
                    LINK.matcher(html).results().map(found -> found.group(1)).toList()) {
                String[] parts = link.replaceFirst("\\?.*", "").split("#", -1);
                Path target = parts[0].isEmpty() ? page : site().resolve(parts[0]);
                if (!Files.exists(target) || (parts.length > 1 && !hasAnchor(target, parts[1]))) {
                    broken.add(link + " in " + page.getFileName());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /** So a link that Roster prints, or that a user has copied from GitHub, differs only in its extension. */
    @Test
    void eachPageHasTheNameAndTheAnchorsThatItHasOnGitHub() throws IOException {
        for (Path source : filesIn(Document.MANUAL, ".md")) {
            String name = source.getFileName().toString().replaceFirst("^README\\.", "index.");
            Path page = site().resolve(name.replaceFirst("md$", "html"));
            for (String anchor : Document.read(source).anchors()) {
                assertThat(hasAnchor(page, anchor))
                        .as("#%s in %s", anchor, page)
                        .isTrue();
            }
        }
    }

    @Test
    void aReaderNavigatesAndSearches() throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "node",
                "src/test/js/site.mjs",
                site().toString(),
                DebianProgram.find("chromium"),
                "target/site-pictures"));
        command.addAll(callsWithTheirPages());
        command.addAll(sdkMethodsWithTheirPages());

        Result result = run(Path.of("."), command.toArray(String[]::new));

        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static List<String> callsWithTheirPages() throws IOException {
        List<String> calls = new ArrayList<>();
        for (Path file : filesIn(Document.ROOT.resolve("proto/src/main/proto/roster/v1"), ".proto")) {
            String page = "api-" + file.getFileName().toString().replace(".proto", ".html");
            String service = "";
            for (MatchResult found :
                    DECLARATION.matcher(Files.readString(file)).results().toList()) {
                if (found.group(1).equals("service")) {
                    service = found.group(2);
                } else {
                    calls.add(qualified(service, found.group(2)) + '=' + page);
                }
            }
        }
        assertThat(calls).hasSizeGreaterThan(100);
        return calls;
    }

    private static List<String> sdkMethodsWithTheirPages() {
        return Stream.of(
                        RosterClient.class,
                        RosterClientBuilder.class,
                        ServiceRegistry.class,
                        AsyncServiceRegistry.class,
                        Configs.class,
                        AsyncConfigs.class,
                        View.class)
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                .filter(method -> method.getDeclaringClass().isInterface() || !isInherited(method))
                .map(method -> {
                    String type = method.getDeclaringClass().getSimpleName();
                    return qualified(type, method.getName()) + '=' + type + ".html";
                })
                .distinct()
                .toList();
    }

    /** Javadoc describes such a method on the page of the type that declares it first. */
    private static boolean isInherited(Method method) {
        Class<?> type = method.getDeclaringClass();
        return Stream.concat(Stream.of(type.getInterfaces()), Stream.of(Object.class))
                .flatMap(parent -> Stream.of(parent.getMethods()))
                .anyMatch(each -> each.getName().equals(method.getName()));
    }

    /** A name of one word, such as {@code get}, is on too many pages, so a reader adds its owner. */
    private static String qualified(String owner, String name) {
        return name.matches(".+[A-Z].*") ? name : owner + ' ' + name;
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "#benchmarks, 0", "#no-such-section, 1", ".missing, 1"})
    void aBrokenLinkFailsTheBuild(String suffix, int exitCode, @TempDir Path root) throws Exception {
        copy(root, ".mvn/maven.config", "integration-tests/src/test/cache.sh");
        copy(root, BUILD, "server/site/install-tools", "server/site/requirements.txt");
        copy(
                root,
                "server/site/pages.py",
                "server/site/grpc_api.py",
                "server/site/javadoc.py",
                "server/site/static/roster.js",
                "server/site/conf.py",
                "server/site/templates/search.html",
                "server/site/static/roster.css");
        Files.createDirectories(root.resolve("server/docs"));
        Map<String, String> pages = Map.of(
                "README.md", """
                        # Roster

                        ```sh
                        roster server
                        ```

                        ![Picture](picture.svg)

                        [Figures](integration-tests/BENCHMARKS.md%s)
                        """.formatted(suffix),
                "picture.svg", "<svg/>",
                "server/CHANGELOG.md", "# Changelog\n",
                "integration-tests/BENCHMARKS.md", "# Benchmarks\n",
                "server/docs/README.md", """
                        # Manual

                        ## Pages

                        [a](../../README.md), [b](../CHANGELOG.md), [c](../../integration-tests/BENCHMARKS.md)
                        """);
        for (Map.Entry<String, String> page : pages.entrySet()) {
            Files.writeString(root.resolve(page.getKey()), page.getValue());
        }

        Result result = run(root, root.resolve(BUILD).toString());

        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        assertThat(result.output()).contains(exitCode == 0 ? "The site is in" : suffix.substring(1));
    }

    @Test
    void aDirectoryThatExistsIsLeftAlone(@TempDir Path output) throws Exception {
        Path page = Files.writeString(output.resolve("index.html"), "mine");

        Result result = buildInto(output);

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.output()).contains("exists already");
        assertThat(page).hasContent("mine");
    }

    private static Path site() {
        return directory.resolve("site");
    }

    private static Result buildInto(Path output) throws IOException, InterruptedException {
        return run(Document.ROOT, Document.ROOT.resolve(BUILD).toString(), "--output", output.toString());
    }

    private static void copy(Path root, String... files) throws IOException {
        for (String file : files) {
            Files.createDirectories(root.resolve(file).getParent());
            Files.copy(Document.ROOT.resolve(file), root.resolve(file), StandardCopyOption.COPY_ATTRIBUTES);
        }
    }

    private static boolean hasAnchor(Path page, String anchor) throws IOException {
        return anchor.isEmpty() || Files.readString(page).contains(" id=\"" + anchor + '"');
    }

    private static List<Path> filesIn(Path folder, String extension) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> found =
                    files.filter(file -> file.toString().endsWith(extension)).toList();
            assertThat(found).isNotEmpty();
            return found;
        }
    }

    private static Result run(Path workingDirectory, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(workingDirectory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output);
    }
}
