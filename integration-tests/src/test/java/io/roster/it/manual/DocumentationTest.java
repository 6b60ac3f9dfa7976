// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.manual.Document;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The form of the documents: line lengths, links, and the classes that they name. {@link DocumentationIT} runs their blocks. */
@Tag("commands")
@Tag("gate")
class DocumentationTest {

    private static final int MAX_LINE = 120;
    private static final int MAX_CELL = 300;

    /** The name of a page, with its directory if that is the manual's. */
    private static final Pattern PAGE_NAME = Pattern.compile("(?<![\\w-])((?:docs/)?[\\w-]++\\.md)\\b");

    /** A type or call: at least two words in camel case, the whole of a quoted text. */
    private static final Pattern CODE_NAME = Pattern.compile("`([A-Z][a-z0-9]+[A-Z]\\w*)`");

    /** Names of files, headers and programs that look like those of threads. */
    private static final Set<String> NO_THREADS = Set.of(
            "roster-java",
            "roster-sealed",
            "roster-removed",
            "roster-cli",
            "roster-caller",
            "roster-commands",
            "roster-data",
            "roster-health-check",
            "roster-health-peer",
            "roster-move",
            "roster-move-check",
            "roster-nonce",
            "roster-proof",
            "roster-run",
            "roster-server",
            "roster-token");

    private static final List<String> LANGUAGES = List.of(
            "sh",
            "shell",
            "console",
            "text",
            "java",
            "java fragment",
            "json",
            "json fragment",
            "yaml",
            "xml",
            "properties",
            "ini",
            "go",
            "python",
            "javascript",
            "rust",
            "groovy",
            "dockerfile",
            "nginx",
            "haproxy",
            "corefile",
            "unbound",
            "promql");

    private static final Pattern PACKAGE_VERSION = Pattern.compile("\\broster(?:-chart)?[-_:](\\d+\\.\\d+\\.\\d+)");

    private static final Pattern PROTO_NAME = Pattern.compile("\\b(?:rpc|message|enum) (\\w+)");

    static List<Document> documents() throws IOException {
        return Document.all();
    }

    @ParameterizedTest
    @MethodSource("documents")
    void linesAndTableCellsAreShort(Document document) {
        List<String> tooLong = new ArrayList<>();
        // What a command has printed stays as it is.
        for (String line : String.join("\n", document.lines())
                .replaceAll("(?s)```console.*?```", "")
                .split("\n", -1)) {
            if (line.startsWith("|")) {
                Stream.of(line.split("\\|", -1))
                        .filter(cell -> cell.strip().length() > MAX_CELL)
                        .forEach(tooLong::add);
            } else if (line.length() > MAX_LINE) {
                tooLong.add(line);
            }
        }
        assertThat(tooLong).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("documents")
    void linksAndAnchorsResolve(Document document) {
        assertThat(document.relativeLinks()).allSatisfy(link -> {
            String[] parts = link.split("#", 2);
            Path target = parts[0].isEmpty() ? document.path() : document.path().resolveSibling(parts[0]);
            assertThat(target).exists();
            if (parts.length > 1) {
                assertThat(Document.read(target).anchors()).contains(parts[1]);
            }
        });
    }

    /** A misspelled language would lose the highlighting, and the test that runs such blocks. */
    @ParameterizedTest
    @MethodSource("documents")
    void codeBlocksNameTheirLanguage(Document document) {
        assertThat(document.blocks().stream().map(Document.Block::language)).isSubsetOf(LANGUAGES);
    }

    @Test
    void theIndexListsEveryPage() throws IOException {
        Path index = Document.MANUAL.resolve("README.md");
        List<String> pages = documents().stream()
                .map(Document::path)
                .filter(page -> page.startsWith(Document.MANUAL) && !page.equals(index))
                .map(page -> page.getFileName().toString())
                .toList();

        assertThat(pages).isNotEmpty().isSubsetOf(Document.read(index).relativeLinks());
    }

    @Test
    void pagesNamedInSourcesAndPackagingExist() throws IOException {
        List<Path> pages = documents().stream().map(Document::path).toList();
        List<String> missing = new ArrayList<>();
        for (String root : List.of(".ci", "pom.xml", "proto", "server", "client-sdk", "integration-tests")) {
            for (Path file : sourcesIn(Document.ROOT.resolve(root))) {
                // This charset accepts any bytes.
                matches(PAGE_NAME, Files.readString(file, StandardCharsets.ISO_8859_1)).stream()
                        .filter(name -> pages.stream().noneMatch(page -> page.endsWith(name)))
                        .forEach(name -> missing.add(name + " in " + Document.ROOT.relativize(file)));
            }
        }
        assertThat(missing).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("documents")
    void namedClassesAndCallsExist(Document document) throws IOException {
        String present = String.join("\n", document.lines()).split("## Former names", -1)[0];
        assertThat(codeNames()).containsAll(matches(CODE_NAME, present));
    }

    @Test
    void printedDependenciesAreLibrariesOfThisVersion() throws IOException {
        String bom = Files.readString(Document.ROOT.resolve("client-sdk/bom/pom.xml"));
        String manual = documents().stream()
                .flatMap(document -> document.lines().stream())
                .collect(Collectors.joining("\n"))
                .replaceAll("</groupId>\\s*<artifactId>|</artifactId>\\s*<version>", ":");

        assertThat(Pattern.compile("io\\.roster:([\\w-]+):([\\d.]+)")
                        .matcher(manual)
                        .results())
                .isNotEmpty()
                .allSatisfy(printed -> {
                    assertThat(bom).contains("<artifactId>" + printed.group(1) + "</artifactId>");
                    assertThat(printed.group(2)).isEqualTo(Packages.VERSION);
                });
    }

    @ParameterizedTest
    @MethodSource("documents")
    void printedPackagesAndImagesAreOfThisVersion(Document document) {
        // These pages describe earlier releases.
        if (Stream.of("upgrading.md", "CHANGELOG.md").noneMatch(document.path()::endsWith)) {
            assertThat(matches(PACKAGE_VERSION, String.join("\n", document.lines())))
                    .isSubsetOf(Packages.VERSION);
        }
    }

    @Test
    void theArchitectureNamesEachThread() throws IOException {
        Set<String> inCode = new HashSet<>();
        for (String module : List.of("server/registry", "server")) {
            for (Path file : sourcesIn(Document.ROOT.resolve(module).resolve("src/main/java"))) {
                inCode.addAll(matches(Pattern.compile("\"(roster-[a-z-]*[a-z])"), Files.readString(file)));
            }
        }
        inCode.removeAll(NO_THREADS);
        String table = Files.readString(Document.ROOT.resolve("server/ARCHITECTURE.md"))
                .split("## Threads", -1)[1];
        assertThat(matches(Pattern.compile("`(roster-[a-z-]+)`"), table)).containsExactlyInAnyOrderElementsOf(inCode);
    }

    /** The files at or below a path, without documents, build output, caches and binaries. */
    private static List<Path> sourcesIn(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        List<Path> sources = new ArrayList<>();
        try (Stream<Path> children = Files.list(path)) {
            for (Path child : children.toList()) {
                if (!child.getFileName()
                        .toString()
                        .matches("target|node_modules|roster-data|[._].*|.*\\.(md|jar|zip|png|desc)")) {
                    sources.addAll(sourcesIn(child));
                }
            }
        }
        return sources;
    }

    private static Set<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).collect(Collectors.toSet());
    }

    /** The names of all Java files, and of all calls and messages of the gRPC API. */
    private static Set<String> codeNames() throws IOException {
        // The starter implements this interface of Spring Cloud, and the SDK is compared with Nacos's client.
        Set<String> names = new HashSet<>(Set.of("DiscoveryClient", "NacosException"));
        names.addAll(matches(
                Pattern.compile("alert: (\\w+)"),
                Files.readString(Document.ROOT.resolve("server/docs/monitoring/alerts.yml"))));
        for (String module : List.of(
                "proto",
                "proto/server",
                "server/registry",
                "server/load-generator",
                "server",
                "client-sdk",
                "client-sdk/junit",
                "client-sdk/spring-boot-starter",
                "integration-tests")) {
            try (Stream<Path> files = Files.walk(Document.ROOT.resolve(module).resolve("src"))) {
                for (Path file : files.toList()) {
                    String name = file.getFileName().toString();
                    if (name.endsWith(".java")) {
                        names.add(name.substring(0, name.length() - ".java".length()));
                        if (name.endsWith("Command.java")) {
                            names.addAll(matches(Pattern.compile("\\brecord (\\w+)\\("), Files.readString(file)));
                        }
                    } else if (name.endsWith(".proto")) {
                        names.addAll(matches(PROTO_NAME, Files.readString(file)));
                    }
                }
            }
        }
        return names;
    }
}
