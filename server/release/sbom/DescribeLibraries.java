// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * A build step that tells scanners which libraries a shaded jar contains. It completes Maven's SBOM with the table of
 * nested libraries, and fails if the table does not fit the jar. Those become top-level components, because a scanner
 * may not read nested ones. Syft reads no SBOM by default, so the jar also gets a {@code pom.properties} for each library.
 */
final class DescribeLibraries {

    private static final Pattern PACKAGE_URL = Pattern.compile("pkg:(\\w+)/(?:(.+)/)?(.+)@([^?]+).*");

    /** The package com.google.thirdparty is Guava's own. */
    private static final Pattern RELOCATED_CLASS =
            Pattern.compile("(?!META-INF/|com/google/thirdparty/).*/(shaded|thirdparty|repackaged|vendor)/.*\\.class");

    /** The table names the paths without the SDK's own relocation. */
    private static final String SDK_PREFIX = "io/roster/client/shaded/";

    /** The shaded SDK has no native libraries. */
    private static final String OPTIONAL_PATH = "META-INF/native/";

    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

    private final JsonObject sbom;
    private final List<String> entries;

    private DescribeLibraries(JsonObject sbom, List<String> entries) {
        this.sbom = sbom;
        this.entries = entries;
    }

    /**
     * Arguments: the table, the jar to change, Maven's SBOM, the SBOM to write, and the beginnings of the package URLs
     * of dependencies that the jar does not contain.
     */
    public static void main(String[] args) throws IOException {
        Path jar = Path.of(args[1]);
        Path output = Path.of(args[3]);
        JsonObject sbom =
                JsonParser.parseString(Files.readString(Path.of(args[2]))).getAsJsonObject();
        DescribeLibraries libraries = new DescribeLibraries(sbom, entriesOf(jar));
        List.of(args).subList(4, args.length).forEach(libraries::remove);
        libraries.addNested(Files.readAllLines(Path.of(args[0])));

        String json = new GsonBuilder()
                        .setPrettyPrinting()
                        .disableHtmlEscaping()
                        .create()
                        .toJson(sbom)
                + '\n';
        Files.writeString(output, json);
        Map<String, String> files = libraries.versionFiles();
        files.put("META-INF/sbom/" + output.getFileName(), json);
        addTo(jar, files);
    }

    private static List<String> entriesOf(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(entry -> entry.getName().replace(SDK_PREFIX, ""))
                    .toList();
        }
    }

    private void remove(String packageUrl) {
        list(sbom, "components").removeIf(each -> text(each, "purl").startsWith(packageUrl));
        list(sbom, "dependencies").removeIf(each -> text(each, "ref").startsWith(packageUrl));
        for (JsonElement library : list(sbom, "dependencies")) {
            list(library, "dependsOn").removeIf(each -> each.getAsString().startsWith(packageUrl));
        }
    }

    private void addNested(List<String> table) {
        List<String> paths = new ArrayList<>();
        String outer = "";
        for (String line : table) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            if (!line.startsWith(" ")) {
                outer = line;
                continue;
            }
            List<String> fields = List.of(line.strip().split(" +"));
            List<String> own = fields.subList(2, fields.size());
            for (JsonElement container : find(outer)) {
                if (own.stream().allMatch(this::isInJar)) {
                    add(container, outer, fields.get(0), fields.get(1));
                    paths.addAll(own);
                }
            }
        }
        for (String entry : entries) {
            if (RELOCATED_CLASS.matcher(entry).matches() && paths.stream().noneMatch(entry::startsWith)) {
                throw mismatch("No library is listed for " + entry);
            }
        }
    }

    /** The dependencies of a library such as {@code htm@3.1.1}; none if this jar does not have it. */
    private List<JsonElement> find(String library) {
        String name = '/' + library.substring(0, library.indexOf('@') + 1);
        List<JsonElement> found = list(sbom, "dependencies").stream()
                .filter(each -> text(each, "ref").contains(name))
                .toList();
        if (!found.stream().allMatch(each -> text(each, "ref").contains(library + '?'))) {
            throw mismatch("The jar has another version than " + library);
        }
        return found;
    }

    private boolean isInJar(String path) {
        boolean isFound = entries.stream().anyMatch(entry -> entry.startsWith(path));
        if (!isFound && !path.startsWith(OPTIONAL_PATH)) {
            throw mismatch("The jar does not contain " + path);
        }
        return isFound;
    }

    private void add(JsonElement container, String outer, String packageUrl, String license) {
        Matcher parts = parse(packageUrl);
        // The jar may have the same library twice.
        String reference = outer + '/' + packageUrl;
        JsonObject component = new JsonObject();
        component.addProperty("type", "library");
        component.addProperty("bom-ref", reference);
        if (parts.group(2) != null) {
            component.addProperty("group", parts.group(2));
        }
        component.addProperty("name", parts.group(3));
        component.addProperty("version", parts.group(4));
        component.addProperty("purl", packageUrl);
        component.add("licenses", JsonParser.parseString("[{\"license\": {\"id\": \"" + license + "\"}}]"));
        list(sbom, "components").add(component);
        list(container, "dependsOn").add(new JsonPrimitive(reference));
    }

    /** They are not at Maven's own paths, where an application may look for the version of its own copy of a library. */
    private Map<String, String> versionFiles() {
        List<JsonElement> components = new ArrayList<>(list(sbom, "components"));
        components.add(sbom.getAsJsonObject("metadata").get("component"));
        Map<String, String> files = new TreeMap<>();
        for (JsonElement component : components) {
            Matcher parts = parse(text(component, "purl"));
            if (parts.group(1).equals("maven")) {
                files.put(
                        "META-INF/sbom/%s/%s/%s/pom.properties"
                                .formatted(parts.group(2), parts.group(3), parts.group(4)),
                        "groupId=" + parts.group(2) + "\nartifactId=" + parts.group(3) + "\nversion=" + parts.group(4)
                                + '\n');
            }
        }
        return files;
    }

    private static void addTo(Path jar, Map<String, String> files) throws IOException {
        Path changed = jar.resolveSibling(jar.getFileName() + ".tmp");
        try (ZipFile in = new ZipFile(jar.toFile());
                ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(changed)))) {
            for (ZipEntry entry : in.stream().toList()) {
                try (InputStream content = in.getInputStream(entry)) {
                    write(out, entry.getName(), content.readAllBytes());
                }
            }
            for (Map.Entry<String, String> file : files.entrySet()) {
                write(out, file.getKey(), file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        Files.move(changed, jar, StandardCopyOption.REPLACE_EXISTING);
    }

    private static void write(ZipOutputStream jar, String name, byte[] content) throws IOException {
        ZipEntry entry = new ZipEntry(name);
        entry.setTimeLocal(ENTRY_TIME);
        jar.putNextEntry(entry);
        jar.write(content);
    }

    private static Matcher parse(String packageUrl) {
        Matcher parts = PACKAGE_URL.matcher(packageUrl);
        if (!parts.matches()) {
            throw mismatch(packageUrl + " is not a package URL");
        }
        return parts;
    }

    /** A changeable view of an array, which is created if it is missing. */
    private static List<JsonElement> list(JsonElement object, String name) {
        return object.getAsJsonObject()
                .asMap()
                .computeIfAbsent(name, missing -> new JsonArray())
                .getAsJsonArray()
                .asList();
    }

    private static String text(JsonElement object, String name) {
        return object.getAsJsonObject().get(name).getAsString();
    }

    private static IllegalStateException mismatch(String problem) {
        return new IllegalStateException(problem + ". Update server/release/sbom/nested-libraries.txt.");
    }
}
