// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.roster.it.fixture.ProgramHome;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * What was recorded of a released state. {@code RecordReleaseIT} makes the folder. Each folder has the data of its
 * release. Only the newest one also has the SDK and the recorded commands.
 *
 * @param folder its name is the version, such as 0.4
 */
record ReleasedState(Path folder) {

    static final Path ALL = Path.of("released").toAbsolutePath();

    /** What the next state is asked when it is recorded. */
    static final String NEXT = "next";

    /** The users file and the key file with which the sealed value of the recorded data was published. */
    static final String USERS = "users.json";

    static final String KEYS = "secret.keys";

    /** The API token of that users file. */
    static final String TOKEN = "roster_only-for-tests";

    /** The length of the header of a backup, and of the part of it that names the format and its version. */
    private static final int HEADER = 24;

    private static final int FORMAT = 12;

    /** A request and what the released server answered. */
    record Call(String request, String answer) {}

    /** Gives the words that are recorded for a request, such as a status and the names of fields. */
    interface Probe {
        Set<String> ask(String request) throws Exception;
    }

    /** The oldest comes first. */
    static List<ReleasedState> all() throws IOException {
        try (Stream<Path> folders = Files.list(ALL)) {
            return folders.filter(folder -> !folder.endsWith(NEXT))
                    .map(ReleasedState::new)
                    .sorted(Comparator.comparing(state -> ModuleDescriptor.Version.parse(state.toString())))
                    .toList();
        }
    }

    static ReleasedState of(String version) {
        return new ReleasedState(ALL.resolve(version));
    }

    static ReleasedState newest() throws IOException {
        List<ReleasedState> all = all();
        return all.get(all.size() - 1);
    }

    /** The states whose recording has this file. */
    static List<ReleasedState> with(String file) throws IOException {
        return all().stream()
                .filter(state -> Files.exists(state.folder.resolve(file)))
                .toList();
    }

    /** Matches the names of this release's API that {@code removed.txt} lists as removed on purpose. */
    Predicate<String> removedNames() throws IOException {
        Path file = folder.resolve("removed.txt");
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        return Pattern.compile(
                        lines.stream().filter(line -> !line.startsWith("#")).collect(Collectors.joining("|")))
                .asMatchPredicate();
    }

    /** The SDK with its messages, without libraries. */
    Path client() {
        return folder.resolve("client.jar");
    }

    /** The SDK with today's libraries and tests. Without Logback, a program prints no debug messages. */
    String classPath() {
        return Stream.of(ReleasedProgramsTest.classPath().split(File.pathSeparator))
                .filter(entry -> !new File(entry).getName().matches("classes|roster-.*|logback-.*"))
                .collect(Collectors.joining(File.pathSeparator, client() + File.pathSeparator, ""));
    }

    /** The server. {@code .ci/run} builds it from the commit that the file {@code commit} names. */
    Path server() {
        return ProgramHome.PROGRAMS.resolve("released-servers/" + this + ".jar").toAbsolutePath();
    }

    /** The requests in a file of the folder {@link #NEXT}. */
    static List<String> requests(String file) throws IOException {
        return Files.readAllLines(ALL.resolve(NEXT).resolve(file)).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    /** A program that uses all of the SDK. */
    Path program() {
        return folder.resolve("Program.java");
    }

    /** A backup of the recorded data directory. */
    Path backup() {
        return folder.resolve("backup");
    }

    /** Whether the state knows durable data, and so clusters. */
    boolean hasBackup() {
        return Files.exists(backup());
    }

    /** Fails if the released server could not restore a backup, or not all of it. */
    void checkBackup(Path written) throws IOException {
        try (InputStream input = Files.newInputStream(written);
                InputStream released = Files.newInputStream(backup())) {
            assertThat(input.readNBytes(FORMAT)).as("format").isEqualTo(released.readNBytes(FORMAT));
            input.skipNBytes(HEADER - FORMAT);
            Descriptor type = message("Record");
            DynamicMessage.Builder next = DynamicMessage.newBuilder(type);
            while (next.mergeDelimitedFrom(input)) {
                checkFields(next.build());
                next = DynamicMessage.newBuilder(type);
            }
        }
    }

    private Descriptor message(String name) throws IOException {
        return messages().stream()
                .map(file -> file.findMessageTypeByName(name))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }

    private static void checkFields(Message message) {
        assertThat(message.getUnknownFields().asMap())
                .as("what the released server does not know in %s", message)
                .isEmpty();
        for (Object value : message.getAllFields().values()) {
            for (Object each : value instanceof List<?> list ? list : List.of(value)) {
                if (each instanceof Message inner) {
                    checkFields(inner);
                }
            }
        }
    }

    /** A file with a request in each line, and the answer in the next one, indented. Lines after a # are comments. */
    List<Call> calls(String file) throws IOException {
        List<Call> calls = new ArrayList<>();
        String request = "";
        for (String line : Files.readAllLines(folder.resolve(file))) {
            if (line.startsWith(" ")) {
                calls.add(new Call(request, line.strip()));
            } else if (!line.startsWith("#")) {
                request = line;
            }
        }
        return calls;
    }

    /** Repeats the requests of a file, and fails if a response lacks a recorded word. */
    void check(String file, Probe today) throws Exception {
        List<Call> calls = calls(file);
        assertThat(calls).as(file).isNotEmpty();
        List<String> broken = new ArrayList<>();
        for (Call call : calls) {
            Set<String> missing = new TreeSet<>(List.of(call.answer().split(" ")));
            Set<String> words = today.ask(call.request());
            missing.removeAll(words);
            if (!missing.isEmpty()) {
                broken.add(String.format("%s lacks %s in %.300s", call.request(), missing, words));
            }
        }
        assertThat(broken).as("%s of %s", file, this).isEmpty();
    }

    /** The messages of all protocols of Roster. */
    Collection<FileDescriptor> messages() throws IOException {
        return parse(FileDescriptorSet.parseFrom(Files.readAllBytes(folder.resolve("messages.desc"))));
    }

    /** Each file must come after those that it needs. */
    static Collection<FileDescriptor> parse(FileDescriptorSet set) {
        Map<String, FileDescriptor> files = new LinkedHashMap<>();
        for (FileDescriptorProto file : set.getFileList()) {
            FileDescriptor[] needed =
                    file.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
            try {
                files.put(file.getName(), FileDescriptor.buildFrom(file, needed));
            } catch (DescriptorValidationException damaged) {
                throw new IllegalArgumentException(damaged);
            }
        }
        return files.values();
    }

    /** Writes the recorded data directory to a folder, without its migration: any program may have the source's port now. */
    void copyData(Path target) throws IOException {
        unzip("data.zip", target);
        Files.deleteIfExists(target.resolve("move.plan"));
        Files.deleteIfExists(target.resolve("move.changes"));
    }

    /** The same with the migration. Only the address of its source registry is replaced, in the released format. */
    void copyData(Path target, String source) throws IOException {
        unzip("data.zip", target);
        Path plan = target.resolve("move.plan");
        DynamicMessage.Builder address = DynamicMessage.newBuilder(message("SavedMove"));
        TextFormat.merge("plan { source { source: '" + source + "' } }", address);
        DynamicMessage saved = DynamicMessage.parseFrom(address.getDescriptorForType(), Files.readAllBytes(plan));
        DynamicMessage.Builder changed = saved.toBuilder().mergeFrom(address.build());
        DynamicMessage.Builder header = saved.newBuilderForType();
        FieldDescriptor checksum = saved.getDescriptorForType().findFieldByName("checksum");
        if (checksum != null) {
            CRC32C crc = new CRC32C();
            crc.update(changed.clearField(checksum).build().toByteArray());
            header.setField(checksum, (int) crc.getValue());
        }
        Files.write(
                plan,
                header.build()
                        .toByteString()
                        .concat(changed.build().toByteString())
                        .toByteArray());
    }

    /** Writes the data directory of the migration's source registry to a folder. */
    void copySourceData(Path target) throws IOException {
        unzip("source.zip", target);
    }

    void unzip(String name, Path target) throws IOException {
        try (InputStream file = Files.newInputStream(folder.resolve(name));
                ZipInputStream zip = new ZipInputStream(file)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = target.resolve(entry.getName());
                Files.createDirectories(path.getParent());
                Files.copy(zip, path);
            }
        }
    }

    @Override
    public String toString() {
        return folder.getFileName().toString();
    }
}
