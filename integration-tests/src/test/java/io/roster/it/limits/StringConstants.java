// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The strings in the code of the server. Names that have no descriptor, such as keys of metadata, are among them. */
final class StringConstants {

    /** The keys of metadata whose values the server parses. */
    static final Set<String> METADATA_KEYS = in("core/model/\\w+", "(roster|preserved)\\.[\\w.-]+");

    private StringConstants() {}

    /** The strings of some form in the classes whose paths match a pattern. */
    static Set<String> in(String classes, String form) {
        String jar = System.getProperty("roster.server.jar");
        List<String> arguments = new ArrayList<>(List.of("-p", "-v", "-cp", jar));
        Pattern path = Pattern.compile("io/roster/server/" + classes + "\\.class");
        try (ZipFile file = new ZipFile(jar)) {
            file.stream()
                    .map(ZipEntry::getName)
                    .filter(path.asMatchPredicate())
                    .forEach(name -> arguments.add(name.replace(".class", "")));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        StringWriter listing = new StringWriter();
        PrintWriter out = new PrintWriter(listing);
        ToolProvider.findFirst("javap").orElseThrow().run(out, out, arguments.toArray(String[]::new));
        Set<String> found = Pattern.compile("(?m)= String +#\\d+ +// (" + form + ")$")
                .matcher(listing.toString())
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(found).as("%s in %s", form, classes).isNotEmpty();
        return found;
    }
}
