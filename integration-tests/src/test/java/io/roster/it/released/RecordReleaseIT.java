// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static io.roster.it.released.ReleasedState.requests;

import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.roster.it.RosterProcess;
import io.roster.it.ServerProgram;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Makes the folder of a {@link ReleasedState} from the jars of the build. CONTRIBUTING.md has the command. */
@Tag("long")
@EnabledIfSystemProperty(named = RecordReleaseIT.NAME, matches = ".+")
class RecordReleaseIT {

    static final String NAME = "roster.release";

    private static final Path BUILD = ServerProgram.JAR.resolve("../../..").normalize();

    private final Path folder = ReleasedState.ALL.resolve(System.getProperty(NAME, ""));
    private final Path next = ReleasedState.ALL.resolve(ReleasedState.NEXT);

    @Test
    void record() throws Exception {
        Files.createDirectories(folder);
        for (String file : List.of("Program.java", "settings.txt")) {
            Files.copy(next.resolve(file), folder.resolve(file));
        }
        writeMessages();
        writeClient();
        int port = RosterProcess.freePorts();
        try (RosterProcess server = RosterProcess.startOn(port);
                TextClient client = new TextClient(port, port + 1_000, new ReleasedState(folder).messages())) {
            List<String> lines = new ArrayList<>();
            for (String request : requests("calls.txt")) {
                lines.add(request);
                lines.add("  " + String.join(" ", shortened(client.call(request).form())));
            }
            Files.write(folder.resolve("calls.txt"), lines);
            server.stop();
        }
        writeData();
    }

    /** A field of an object stands for the object, too. */
    private static List<String> shortened(Set<String> form) {
        return form.stream()
                .filter(name ->
                        form.stream().noneMatch(other -> other.startsWith(name + '.') || other.startsWith(name + "[]")))
                .toList();
    }

    /**
     * The jar has neither libraries nor sources. The SDK does not use the messages for operators, which are most of all. The names
     * of their classes follow from those of the messages.
     */
    private void writeClient() throws IOException {
        String ofOperators = new ReleasedState(folder)
                .messages().stream()
                        .filter(file -> file.getName().endsWith("/operator.proto"))
                        .flatMap(file -> file.getMessageTypes().stream())
                        .map(Descriptor::getName)
                        .collect(Collectors.joining(
                                "|", "io/roster/proto/v1/(Operator.*|(", ")(OrBuilder|\\$.*)?)\\.class"));
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(folder.resolve("client.jar")))) {
            out.setLevel(9);
            for (String module : List.of("client-sdk/target/roster-client-", "proto/target/roster-proto-")) {
                try (JarFile jar =
                        new JarFile(BUILD.resolve(module + "0.1.0.jar").toFile())) {
                    for (JarEntry entry : jar.stream().toList()) {
                        if (entry.getName().matches("(io/roster/(client|proto/v1)|META-INF/services)/.*[^/]")
                                && !entry.getName().matches(ofOperators)) {
                            out.putNextEntry(new JarEntry(entry.getName()));
                            jar.getInputStream(entry).transferTo(out);
                        }
                    }
                }
            }
        }
    }

    /** Generated classes know their descriptors, also those of the messages between servers and of saved data. */
    private void writeMessages() throws Exception {
        Set<FileDescriptor> files = new LinkedHashSet<>();
        try (ReleasedClasses classes = new ReleasedClasses(ServerProgram.JAR);
                JarFile jar = new JarFile(ServerProgram.JAR.toFile())) {
            for (JarEntry entry : jar.stream().toList()) {
                if (entry.getName().matches("io/roster/proto/[^$]*\\.class")) {
                    Class<?> type = classes.loadClass(
                            entry.getName().replace(".class", "").replace('/', '.'));
                    for (Method method : type.getDeclaredMethods()) {
                        if (method.getReturnType() == FileDescriptor.class) {
                            addAfterItsImports((FileDescriptor) method.invoke(null), files);
                        }
                    }
                }
            }
        }
        FileDescriptorSet.Builder set = FileDescriptorSet.newBuilder();
        files.forEach(file -> set.addFile(file.toProto()));
        Files.write(folder.resolve("messages.desc"), set.build().toByteArray());
    }

    private static void addAfterItsImports(FileDescriptor file, Set<FileDescriptor> files) {
        file.getDependencies().forEach(imported -> addAfterItsImports(imported, files));
        files.add(file);
    }

    private void writeData() throws Exception {
        int port = RosterProcess.freePorts();
        Path data;
        try (RosterProcess server = RosterProcess.startOn(port);
                TextClient client = new TextClient(port, port + 1_000, new ReleasedState(folder).messages())) {
            data = server.directory().resolve("roster-data");
            for (String request : requests("data.txt")) {
                client.call(request);
            }
            List<String> lines = new ArrayList<>();
            for (String request : requests("reads.txt")) {
                Answer answer = client.call(request);
                lines.add(request);
                lines.add("  " + answer.status() + ' ' + answer.body());
            }
            Files.write(folder.resolve("data.txt"), lines);
            RosterProcess.awaitSavedState(data);
            RosterProcess.run(Map.of(), "backup", folder.resolve("backup").toString(), "--data-dir", data.toString())
                    .exitCode();
            server.stop();
        }
        try (OutputStream file = Files.newOutputStream(folder.resolve("data.zip"));
                ZipOutputStream zip = new ZipOutputStream(file);
                Stream<Path> files = Files.walk(data)) {
            for (Path path : files.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(data.relativize(path).toString()));
                Files.copy(path, zip);
            }
        }
    }
}
