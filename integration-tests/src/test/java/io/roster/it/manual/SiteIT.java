// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.manual.Document;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
        Result result = run(
                Path.of("."),
                "node",
                "src/test/js/site.mjs",
                site().toString(),
                DebianProgram.find("chromium"),
                "target/site-pictures");

        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "#benchmarks, 0", "#no-such-section, 1", ".missing, 1"})
    void aBrokenLinkFailsTheBuild(String suffix, int exitCode, @TempDir Path root) throws Exception {
        copy(root, ".mvn/maven.config", "integration-tests/src/test/cache.sh");
        copy(root, BUILD, "server/site/install-tools", "server/site/requirements.txt");
        copy(
                root,
                "server/site/pages.py",
                "server/site/conf.py",
                "server/site/templates/search.html",
                "server/site/static/roster.css");
        Files.createDirectories(root.resolve("server/docs"));
        Map<String, String> pages = Map.of(
                "README.md", "# Roster\n\n[Figures](integration-tests/BENCHMARKS.md" + suffix + ")\n",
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
