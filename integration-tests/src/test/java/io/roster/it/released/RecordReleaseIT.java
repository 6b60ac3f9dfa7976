// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static io.roster.it.released.ReleasedState.requests;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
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
import java.util.regex.Pattern;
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
        publishASealedValue(data);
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
            writeToTheSource(client);
            source.stop();
            // Only move.changes knows that the source lacks this change.
            client.require("roster.v1.Config/Publish {key:{namespace:'legacy',dataId:'pending.yaml'},content:'a: 2'}");
            List<String> lines = new ArrayList<>();
            for (String request : requests("reads.txt")) {
                Answer answer = client.call(request);
                lines.add(request);
                lines.add("  " + answer.status() + ' ' + answer.body());
            }
            Files.write(folder.resolve("data.txt"), lines);
            RosterProcess.awaitSavedState(data);
            server.stop();
        }
        zip(data, "data.zip");
        zip(sourceData, "source.zip");
        try (RosterProcess backup =
                RosterProcess.run(Map.of(), "backup", folder.resolve("backup").toString(), "--data-dir=" + data)) {
            assertThat(backup.exitCode()).as("%s", backup.output()).isZero();
        }
    }

    @Test
    void cluster() throws Exception {
        Path members = Files.createDirectory(temporary.resolve("cluster"));
        new ClusterRecorder(new ReleasedState(folder), members).record();
        zip(members, RecordedCluster.ARCHIVE);
    }

    @Test
    void crash() throws Exception {
        Path data = temporary.resolve("data");
        new CrashRecorder(new ReleasedState(folder), data).record();
        zip(data, CrashRecorder.ARCHIVE);
    }

    /** Keys need a users file, and the other requests have no token. So the server has a run of its own for this. */
    private void publishASealedValue(Path data) throws Exception {
        Path users = Files.copy(next.resolve(ReleasedState.USERS), folder.resolve(ReleasedState.USERS));
        Path keys = Files.copy(next.resolve(ReleasedState.KEYS), folder.resolve(ReleasedState.KEYS));
        int port = RosterProcess.freePorts();
        try (RosterProcess server =
                        RosterProcess.startOn(port, "--data-dir=" + data, "--users=" + users, "--secret-keys=" + keys);
                TextClient client = client(port)) {
            client.useToken(ReleasedState.TOKEN);
            String sealed = client.require(
                            "roster.v1.Secrets/Seal {config:'DEFAULT_GROUP/sealed.yaml',value:'p@ss: #1'}")
                    .required("sealed")
                    .asText();
            client.require("roster.v1.Config/Publish {key:{dataId:'sealed.yaml'},content:'password: " + sealed + "'}");
            // The audit log has files of their own for denied calls.
            client.useToken("wrong");
            assertThat(client.call("roster.v1.Config/Delete {key:{dataId:'sealed.yaml'}}")
                            .status())
                    .isEqualTo("UNAUTHENTICATED");
            server.stop();
        }
    }

    private static void writeToTheSource(TextClient client) throws Exception {
        client.require("roster.v1.Config/Publish {key:{namespace:'legacy',dataId:'written.yaml'},content:'a: 2'}");
        await().atMost(Timeouts.EVENT)
                .until(
                        () -> client.require("roster.v1.Move/ListSourceWrites {}"),
                        log -> log.at("/writes/0/confirmed").asBoolean());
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
     * The jar has neither libraries nor sources, and only the messages of the files that the SDK uses. Those for operators
     * would double its size. The names of the generated classes follow from those in the files.
     */
    private void writeClient() throws IOException {
        List<String> generated = new ArrayList<>();
        for (FileDescriptor file : new ReleasedState(folder).messages()) {
            if (file.getName().matches("roster/v1/(auth|config|registry)\\.proto")) {
                file.getMessageTypes().forEach(message -> generated.add(message.getName() + "(OrBuilder)?"));
                file.getEnumTypes().forEach(type -> generated.add(type.getName()));
                file.getServices().forEach(service -> generated.add(service.getName() + "(Grpc|OuterClass)"));
            }
        }
        Pattern kept = Pattern.compile("(io/roster/client|META-INF/services)/.*[^/]|io/roster/proto/v1/("
                + String.join("|", generated) + ")(\\$.*)?\\.class");
        writeJar(
                "client.jar",
                List.of(Build.jar("client-sdk", "roster-client"), Build.jar("proto", "roster-proto")),
                kept.asMatchPredicate());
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
