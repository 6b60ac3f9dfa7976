// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static io.roster.it.released.ReleasedState.requests;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.roster.it.RosterProcess;
import io.roster.it.ServerProgram;
import io.roster.it.Timeouts;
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
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Makes the folder of a {@link ReleasedState} from the jars of the build. CONTRIBUTING.md has the command. */
@Tag("upgrade")
@EnabledIfSystemProperty(named = RecordReleaseIT.NAME, matches = ".+")
class RecordReleaseIT {

    static final String NAME = "roster.release";

    private final Path folder = ReleasedState.ALL.resolve(System.getProperty(NAME, ""));
    private final Path next = ReleasedState.ALL.resolve(ReleasedState.NEXT);

    @TempDir
    private Path temporary;

    /** The other parts make their calls with these messages. */
    @BeforeEach
    void messages() throws Exception {
        if (!Files.exists(Files.createDirectories(folder).resolve("messages.desc"))) {
            writeMessages();
        }
    }

    @Test
    void sdkAndSettings() throws IOException {
        for (String file : List.of("Program.java", "settings.txt")) {
            Files.copy(next.resolve(file), folder.resolve(file));
        }
        writeClient();
    }

    @Test
    void calls() throws Exception {
        String requests = String.join("\n", requests("calls.txt"));
        assertThat(new ReleasedState(folder)
                        .messages().stream()
                                .filter(file -> file.getPackage().equals("roster.v1"))
                                .flatMap(file -> file.getServices().stream())
                                .flatMap(service -> service.getMethods().stream())
                                .map(method -> method.getService().getFullName() + '/' + method.getName())
                                .filter(name -> !requests.contains(name + ' ')))
                .as("methods that next/calls.txt lacks")
                .isEmpty();
        int port = RosterProcess.freePorts();
        try (RosterProcess server = RosterProcess.startOn(port);
                TextClient client = client(port)) {
            write("calls.txt", request -> client.call(request).form());
            server.stop();
        }
    }

    @Test
    void commands() throws Exception {
        try (CommandSession session = new CommandSession(temporary)) {
            session.start();
            write("commands.txt", line -> session.runAsProcess(line).form());
        }
    }

    @Test
    void starterAndExtension() throws Exception {
        writeJar("starter.jar", List.of(Build.starter()), name -> name.endsWith(".class"));
        writeJar("junit.jar", List.of(Build.junitExtension()), name -> name.endsWith(".class"));
        try (Starter starter = new Starter(3)) {
            write("starter.txt", starter::effectOf);
        }
    }

    @Test
    void chart() throws Exception {
        write("chart.txt", new Chart(temporary)::effectOf);
    }

    @Test
    void export() throws Exception {
        int port = RosterProcess.freePorts();
        try (RosterProcess server = RosterProcess.startOn(port);
                TextClient client = client(port)) {
            List<String> accepted = new ArrayList<>();
            for (String request : requests("export.txt")) {
                Answer answer = client.call(request);
                if (answer.isSuccess()) {
                    accepted.add(entry(request, answer.form()));
                }
            }
            Files.write(folder.resolve("export.txt"), accepted);
            Files.write(
                    folder.resolve("export.zip"),
                    client.require("roster.v1.Config/Export {}").path("archive").binaryValue());
            Files.writeString(
                    folder.resolve("export.json"),
                    ReleasedExportsTest.configurations(client, "public").toPrettyString() + '\n');
            server.stop();
        }
    }

    @Test
    void data() throws Exception {
        int port = RosterProcess.freePorts();
        int sourcePort = RosterProcess.freePorts();
        Path data = temporary.resolve("data");
        Path sourceData = temporary.resolve("source");
        try (RosterProcess server = RosterProcess.startOn(port, "--data-dir=" + data);
                RosterProcess source = RosterProcess.startOn(sourcePort, "--data-dir=" + sourceData);
                TextClient client = client(port);
                TextClient sourceClient = client(sourcePort)) {
            for (String request : requests("source.txt")) {
                sourceClient.require(request);
            }
            startMigration(client, sourcePort);
            for (String request : requests("data.txt")) {
                client.require(request);
            }
            List<String> lines = new ArrayList<>();
            for (String request : requests("reads.txt")) {
                Answer answer = client.call(request);
                lines.add(request);
                lines.add("  " + answer.status() + ' ' + answer.body());
            }
            Files.write(folder.resolve("data.txt"), lines);
            RosterProcess.awaitSavedState(data);
            server.stop();
            source.stop();
        }
        zip(data, "data.zip");
        zip(sourceData, "source.zip");
        try (RosterProcess backup =
                RosterProcess.run(Map.of(), "backup", folder.resolve("backup").toString(), "--data-dir=" + data)) {
            assertThat(backup.exitCode()).as("%s", backup.output()).isZero();
        }
    }

    private static void startMigration(TextClient client, int sourcePort) throws Exception {
        Callable<JsonNode> status = () -> client.require("roster.v1.Move/GetMove {}");
        client.require(
                "roster.v1.Move/CheckSource {source:'nacos://127.0.0.1:" + sourcePort + "',namespaces:['legacy']}");
        await().atMost(Timeouts.EVENT)
                .until(status, move -> move.path("state").asText().equals("STATE_CHECKED"));
        client.require("roster.v1.Move/StartMove {}");
        await().atMost(Timeouts.EVENT).until(status, move -> move.has("equalMs"));
    }

    private TextClient client(int port) throws IOException {
        return new TextClient(port, port + 1_000, new ReleasedState(folder).messages());
    }

    private void write(String file, ReleasedState.Probe release) throws Exception {
        List<String> entries = new ArrayList<>();
        for (String request : requests(file)) {
            entries.add(entry(request, release.ask(request)));
        }
        Files.write(folder.resolve(file), entries);
    }

    private static String entry(String request, Set<String> words) {
        assertThat(words).as("the effect of %s", request).isNotEmpty();
        return request + "\n  " + String.join(" ", shortened(new TreeSet<>(words)));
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
        writeJar(
                "client.jar",
                List.of(Build.jar("client-sdk", "roster-client"), Build.jar("proto", "roster-proto")),
                name -> name.matches("(io/roster/(client|proto/v1)|META-INF/services)/.*[^/]")
                        && !name.matches(ofOperators));
    }

    private void writeJar(String name, List<Path> sources, Predicate<String> isKept) throws IOException {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(folder.resolve(name)))) {
            out.setLevel(9);
            for (Path source : sources) {
                try (JarFile jar = new JarFile(source.toFile())) {
                    for (JarEntry entry : jar.stream().toList()) {
                        if (isKept.test(entry.getName())) {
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

    private void zip(Path data, String name) throws IOException {
        try (OutputStream file = Files.newOutputStream(folder.resolve(name));
                ZipOutputStream zip = new ZipOutputStream(file);
                Stream<Path> files = Files.walk(data)) {
            for (Path path : files.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(data.relativize(path).toString()));
                Files.copy(path, zip);
            }
        }
    }
}
