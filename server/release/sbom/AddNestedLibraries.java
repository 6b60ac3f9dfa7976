// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * A build step that adds the table of nested libraries to the SBOM, and fails if the table does not fit the jar. They
 * become top-level components, because a scanner may not read nested ones.
 */
final class AddNestedLibraries {

    private static final Pattern PACKAGE_URL = Pattern.compile("pkg:\\w+/(?:(.+)/)?(.+)@(.+)");
    private static final Pattern RELOCATED_CLASS =
            Pattern.compile("(?!META-INF/).*/(shaded|thirdparty|repackaged|vendor)/.*\\.class");

    /** Arguments: the table, the server's jar, and the SBOM to change. */
    public static void main(String[] args) throws IOException {
        Path file = Path.of(args[2]);
        JsonNode sbom = new ObjectMapper().readTree(file.toFile());
        List<String> paths = new ArrayList<>();
        String outer = "";
        for (String line : Files.readAllLines(Path.of(args[0]))) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (line.startsWith(" ")) {
                List<String> fields = List.of(line.strip().split(" +"));
                add(sbom, outer, fields.get(0), fields.get(1));
                paths.addAll(fields.subList(2, fields.size()));
            } else {
                outer = line;
            }
        }
        try (ZipFile jar = new ZipFile(args[1])) {
            compare(paths, jar.stream().map(ZipEntry::getName).toList());
        }
        Files.writeString(file, sbom.toPrettyString() + '\n');
    }

    private static void add(JsonNode sbom, String outer, String packageUrl, String license) {
        Matcher parts = PACKAGE_URL.matcher(packageUrl);
        if (!parts.matches()) {
            throw mismatch(packageUrl + " is not a package URL");
        }
        // The jar may have the same library twice.
        String reference = outer + '/' + packageUrl;
        ObjectNode component = sbom.withArrayProperty("components").addObject();
        component.put("type", "library").put("bom-ref", reference);
        if (parts.group(1) != null) {
            component.put("group", parts.group(1));
        }
        component.put("name", parts.group(2)).put("version", parts.group(3)).put("purl", packageUrl);
        component.putArray("licenses").addObject().putObject("license").put("id", license);

        JsonNode dependencies = sbom.required("dependencies")
                .valueStream()
                .filter(each -> each.path("ref").asText().contains('/' + outer + '?'))
                .findAny()
                .orElseThrow(() -> mismatch("The server no longer uses " + outer));
        dependencies.withArrayProperty("dependsOn").add(reference);
    }

    private static void compare(List<String> paths, List<String> entries) {
        for (String path : paths) {
            if (entries.stream().noneMatch(entry -> entry.startsWith(path))) {
                throw mismatch("The jar does not contain " + path);
            }
        }
        for (String entry : entries) {
            if (RELOCATED_CLASS.matcher(entry).matches() && paths.stream().noneMatch(entry::startsWith)) {
                throw mismatch("No library is listed for " + entry);
            }
        }
    }

    private static IllegalStateException mismatch(String problem) {
        return new IllegalStateException(problem + ". Update server/release/sbom/nested-libraries.txt.");
    }
}
