// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import io.roster.it.fixture.manual.Document;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the forms and the writing calls in the source of the console. A form has the name of its component, as in
 * {@code access.js#Password}, and a call that of its method, as in {@code access.js#ChangePassword}. If a name occurs
 * again in a file, it gets a number: {@code access.js#Password2}.
 */
final class ConsoleWrites {

    private static final Path SOURCE = Document.ROOT.resolve("server/src/main/resources/ui");
    private static final Pattern COMPONENT = Pattern.compile("(?:export )?(?:async )?(?:function|const) (\\w+)");
    private static final Pattern FORM = Pattern.compile("<(form|\\$\\{Form})[ >]");

    /** Some pages add the service later. A string in {@code t()} is a label, and one before a colon is a key. */
    private static final Pattern METHOD = Pattern.compile("['\"`](?<!\\bt\\(.)(?:\\w+/)?([A-Z]\\w+)['\"`](?!:)");

    private final Set<String> names = new TreeSet<>();
    private final Set<String> methods;

    private ConsoleWrites(List<String> methods) {
        this.methods = methods.stream()
                .map(method -> method.substring(method.indexOf('/') + 1))
                .collect(Collectors.toSet());
    }

    static Set<String> find(List<String> methods) throws IOException {
        ConsoleWrites found = new ConsoleWrites(methods);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(SOURCE, "*.js")) {
            for (Path file : files) {
                // This file only translates the actions of the audit log.
                if (!file.endsWith("stored-text.js")) {
                    found.read(file);
                }
            }
        }
        return found.names;
    }

    private void read(Path file) throws IOException {
        String prefix = file.getFileName() + "#";
        String component = "";
        for (String line : Files.readAllLines(file)) {
            Matcher declaration = COMPONENT.matcher(line);
            if (declaration.lookingAt()) {
                component = declaration.group(1);
            }
            for (Matcher form = FORM.matcher(line); form.find(); ) {
                add(prefix + component);
            }
            METHOD.matcher(line)
                    .results()
                    .map(method -> method.group(1))
                    .filter(methods::contains)
                    .forEach(method -> add(prefix + method));
        }
    }

    private void add(String name) {
        String numbered = name;
        for (int number = 2; !names.add(numbered); number++) {
            numbered = name + number;
        }
    }
}
