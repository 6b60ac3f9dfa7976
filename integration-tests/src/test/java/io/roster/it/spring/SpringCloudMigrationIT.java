// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.fixture.server.TestServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The page's snippets give an application the values that a real Config Server gives it. */
@Tag("frameworks")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class SpringCloudMigrationIT {

    private static final Document PAGE = Document.read(Document.MANUAL.resolve("migrating-from-spring-cloud.md"));
    private static final String PROGRAM = "config-server-program";
    private static final String SERVER_JARS = "config-server|jgit|sshd";
    private static final String DEFAULT_FILE = "git-application-default";
    private static final List<String> PROFILES = List.of("default", "prod", "eu,prod", "prod,eu");

    /** A name is "jar" or "git", then the file, and then "only" with the profile of a later document in that file. */
    private static final List<String> SOURCES = List.of(
            "jar-application",
            "jar-application-prod",
            "jar-application-eu",
            "git-application",
            "git-application-only-prod",
            "git-application-only-eu",
            "git-application-only-default",
            "git-application-prod",
            "git-application-eu",
            "git-orders",
            "git-orders-only-eu",
            "git-orders-only-prod",
            "git-orders-prod",
            "git-orders-eu",
            DEFAULT_FILE);

    @TempDir
    private Path folder;

    private static List<String> snippets(String language) {
        return PAGE.blocks().stream()
                .filter(block -> block.language().equals(language))
                .map(Document.Block::text)
                .toList();
    }

    private static String snippetOf(String file) {
        return snippets("yaml").stream()
                .filter(text -> text.lines().findFirst().orElseThrow().endsWith("/" + file))
                .findFirst()
                .orElseThrow();
    }

    /** Each pair of sources has a key of its own, to which both give their names. */
    private static String keysOf(String source) {
        return SOURCES.stream()
                .map(other -> Stream.of(source, other).sorted().collect(Collectors.joining("+")))
                .map(pair -> "'winner[%s]': %s%n".formatted(pair, source))
                .collect(Collectors.joining());
    }

    /** Writes the sources with this prefix. A file begins with its head, if it has one. */
    private Path write(String directory, String prefix, Map<String, String> heads) throws IOException {
        Path files = Files.createDirectories(folder.resolve(directory));
        for (Map.Entry<String, String> head : heads.entrySet()) {
            Files.writeString(files.resolve(head.getKey()), head.getValue());
        }
        for (String source : SOURCES) {
            if (source.startsWith(prefix)) {
                String[] parts = source.substring(prefix.length()).split("-only-", -1);
                String document = parts.length == 1 ? "" : "---\nspring.config.activate.on-profile: " + parts[1] + "\n";
                Files.writeString(
                        files.resolve(parts[0] + ".yml"),
                        document + keysOf(source),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            }
        }
        return files;
    }

    private static String classPath(String withoutJars, Path... more) throws IOException {
        Path program = ProgramHome.PROGRAMS.resolve(PROGRAM);
        try (Stream<Path> jars = Files.list(program.resolve("libs"))) {
            return Stream.of(
                            Stream.of(program.resolve("classes")),
                            Stream.of(more),
                            jars.filter(jar -> !jar.getFileName().toString().matches(".*(" + withoutJars + ").*")))
                    .flatMap(paths -> paths)
                    .map(Path::toString)
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    /** By the profiles and the pair of sources. */
    private static Map<String, String> winners(String classPath, List<String> options, List<String> profiles)
            throws InterruptedException {
        try (ExternalProgram application = ExternalProgram.onClassPath(
                options, classPath, "com.example.config.WinnersProgram", profiles.toArray(String[]::new))) {
            assertThat(application.awaitEnd(Timeouts.PROCESS))
                    .as("%s", application)
                    .isTrue();
            assertThat(application.exitCode()).as("%s", application).isZero();
            return application.output().stream()
                    .filter(line -> line.startsWith("winner "))
                    .map(line -> line.split(" ", -1))
                    .collect(Collectors.toMap(words -> words[1] + " " + words[2], words -> words[3]));
        }
    }

    private Map<String, String> winnersWithConfigServer(Path repository) throws Exception {
        int port = TestServer.freePorts();
        Path jar = write("before", "jar-", Map.of("application.yml", """
                spring.application.name: orders
                spring.config.import: configserver:http://127.0.0.1:%d
                """.formatted(port)));
        try (ExternalProgram server = ExternalProgram.java(
                PROGRAM + "/classes",
                PROGRAM + "/libs",
                "com.example.config.ConfigServerProgram",
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--spring.cloud.config.server.git.uri=" + repository.toUri())) {
            StarterIT.awaitStart(server);
            return winners(classPath(SERVER_JARS, jar), List.of(), PROFILES);
        }
    }

    private static Path jar(String module, String name) {
        return Document.ROOT.resolve("client-sdk/%s/target/roster-%s-%s.jar".formatted(module, name, Packages.VERSION));
    }

    @Test
    void theImportsHaveConfigServersOrder() throws Exception {
        TestTools.assumeJavaPrograms(PROGRAM);
        Path repository = write("repository", "git-", Map.of("README.md", "The configurations.\n"));
        Packages.run(
                        repository,
                        "git init -q -b main && git add . && git -c user.name=test -c user.email=test@example.com commit -qm first")
                .succeeded();
        Map<String, String> expected = new TreeMap<>(winnersWithConfigServer(repository));
        assertThat(expected).containsEntry("prod git-application-prod+git-orders", "git-application-prod");
        assertThat(expected)
                .as("the difference that the page names")
                .containsEntry("prod git-application-default+git-orders", DEFAULT_FILE);
        Predicate<String> differs = pair -> pair.contains("-default") && !pair.startsWith("default ");
        expected.keySet().removeIf(differs);

        Path moved = write(
                "after",
                "jar-",
                Map.of(
                        "application.yml", snippetOf("application.yml"),
                        "application-test.yml", snippetOf("application-test.yml")));
        String classPath = classPath(
                SERVER_JARS + "|cloud-config|starter-config",
                moved,
                jar("spring-boot-starter", "spring-boot-starter"),
                jar("shaded", "client-shaded"));
        try (TestServer server = TestServer.start("--startup-grace=0")) {
            String address = "127.0.0.1:" + server.port();
            Packages.run(repository, """
                    roster() { "$JAVA_HOME/bin/java" -jar '%s' "$@" --server %s; }
                    %s""".formatted(
                            ServerProgram.JAR, address, snippets("shell").get(0)))
                    .succeeded();
            List<String> options = List.of("-Droster.server=" + address, "-Droster.timeout=1m");

            Map<String, String> found = new TreeMap<>(winners(classPath, options, PROFILES));
            assertThat(found).containsEntry("prod git-application-default+git-orders", "git-orders");
            found.keySet().removeIf(differs);
            assertThat(found.entrySet()).hasSameElementsAs(expected.entrySet());
            assertThat(winners(classPath, options, List.of("test")).values()).containsOnly("jar-application");
        }
    }

    /** The other tests of this suite call services by name in that application. */
    @Test
    void theDependenciesAreThoseOfTheTestApplication() throws IOException {
        String pom = Files.readString(Document.ROOT.resolve("integration-tests/src/test/starter-program/pom.xml"));
        List<String> lines = snippets("xml").get(0).lines().map(String::strip).toList();

        assertThat(lines).contains("<version>" + Packages.VERSION + "</version>");
        assertThat(lines)
                .filteredOn(line -> line.startsWith("<artifactId>"))
                .hasSize(2)
                .allMatch(pom::contains);
    }
}
