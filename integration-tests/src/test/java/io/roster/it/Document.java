// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Markdown file of the project. */
record Document(Path path, List<String> lines) {

    static final Path ROOT = ServerProgram.JAR.resolve("../../..").normalize();
    static final Path MANUAL = ROOT.resolve("server/docs");

    private static final String FENCE = "```";
    private static final Pattern LINK = Pattern.compile("]\\(([^)]+)\\)");

    /**
     * A fenced block.
     *
     * @param language the word after the opening fence
     * @param before the document's text before the block
     */
    record Block(String language, String text, String before) {}

    static Document read(Path path) {
        try {
            return new Document(path, Files.readAllLines(path));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** All documents, wherever they are; generated and installed folders are left out. */
    static List<Document> all() throws IOException {
        List<Document> documents = new ArrayList<>();
        for (String folder : List.of(".", ".github", "proto", "server", "client-sdk", "integration-tests")) {
            for (Path path : markdownIn(ROOT.resolve(folder).normalize())) {
                documents.add(read(path));
            }
        }
        return documents;
    }

    /**
     * The properties that the page about Nacos clients prints. The tests use them as they are, except for the address.
     *
     * @param prefix the beginning of their names
     */
    static Map<String, String> propertiesForNacosClients(String prefix) {
        return read(MANUAL.resolve("nacos-compatibility.md")).blocks().stream()
                .flatMap(block -> block.text().lines())
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }

    private static List<Path> markdownIn(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path each : List.of(folder, folder.resolve("docs"))) {
            if (Files.isDirectory(each)) {
                try (Stream<Path> files = Files.list(each)) {
                    files.filter(file -> file.toString().endsWith(".md"))
                            .sorted()
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    /** The fenced blocks, in order. */
    List<Block> blocks() {
        List<Block> blocks = new ArrayList<>();
        int start = -1;
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).startsWith(FENCE)) {
                continue;
            }
            if (start < 0) {
                start = i;
            } else {
                blocks.add(new Block(
                        lines.get(start).substring(FENCE.length()).strip(),
                        String.join("\n", lines.subList(start + 1, i)) + '\n',
                        String.join("\n", lines.subList(0, start))));
                start = -1;
            }
        }
        if (start >= 0) {
            throw new IllegalStateException(this + " line " + (start + 1) + ": the block has no end");
        }
        return blocks;
    }

    /** The targets of links and images within the project, with their anchors. */
    List<String> relativeLinks() {
        return LINK.matcher(prose())
                .results()
                .map(link -> link.group(1))
                .filter(target -> !target.contains(":"))
                .toList();
    }

    /** The anchors that GitHub gives to the headings. */
    List<String> anchors() {
        return prose().lines()
                .filter(line -> line.matches("#+ .*"))
                .map(heading -> heading.replaceFirst("#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    private String prose() {
        return String.join("\n", lines).replaceAll("(?ms)^```.*?^```", "");
    }

    @Override
    public String toString() {
        return ROOT.relativize(path).toString();
    }
}
