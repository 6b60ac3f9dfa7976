// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.manual.Walkthrough;
import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The archives of a release, unpacked in an empty folder. */
@Tag("packages")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class ArchiveIT {

    private static final String HOME = "roster-" + Packages.VERSION;

    @TempDir
    private Path folder;

    @BeforeEach
    void unpack() throws Exception {
        Packages.run(
                        folder,
                        "ln -s $RELEASE/*.tar.gz .; "
                                + Packages.inInstallGuide("tar ").get(0).split(" && ", 2)[0])
                .succeeded();
    }

    @Test
    void noCommandWaitsForTheCdsArchivesThatLaterOnesUse() throws Exception {
        String version = HOME + "/bin/roster --version";
        assertThat(Packages.run(folder, version + "; " + version).succeeded()).hasLineCount(2);
        Path archives = folder.resolve(
                Packages.run(folder, "ls -d cache/roster/*").succeeded().strip());
        assertThat(archives).isEmptyDirectory();

        Files.setLastModifiedTime(archives, FileTime.from(Instant.now().minus(Duration.ofMinutes(7))));
        // At low priority, the training would wait for all other tests.
        Packages.run(folder, "echo 'exec \"$@\"' >nice; chmod +x nice").succeeded();
        // The pipeline ends only when no process has its pipe open.
        assertThat(Packages.run(
                                folder,
                                "PATH=$PWD:$PATH bash -c 'for i in 1 2 3; do " + version + " & done 2>&1 42>&1 | cat'")
                        .succeeded())
                .hasLineCount(3);
        assertThat(archives.resolve("roster-server.jsa")).doesNotExist();
        assertThat(awaitTrainings(archives)).hasSize(1);

        int port = RosterProcess.freePorts();
        try (ExternalProgram server = Packages.serve(
                folder, "export JAVA_OPTS=-Xmx256m; exec " + HOME + "/bin/roster server --port " + port)) {
            assertThat(Files.readString(Path.of("/proc", Long.toString(server.pid()), "maps")))
                    .contains("roster-server.jsa");

            String roster = "export ROSTER_SERVER=127.0.0.1:" + port + "; ln -sf " + HOME + "/bin/roster link; ./link ";
            Packages.run(folder, roster + "register orders 127.0.0.1:" + port).succeeded();
            assertThat(Packages.run(folder, roster + "services").succeeded()).contains("orders");
            assertThat(Packages.run(folder, roster + "--version").succeeded())
                    .isEqualTo("Roster " + Files.readString(folder.resolve(HOME + "/VERSION")));
            assertThat(server.output()).noneMatch(line -> line.contains("halve the startup time"));
        }
    }

    /** Waits until the archives are complete, and returns the working directories that appeared meanwhile. */
    private static Set<String> awaitTrainings(Path archives) {
        Set<String> seen = ConcurrentHashMap.newKeySet();
        await().atMost(Duration.ofMinutes(10)).until(() -> {
            List<String> names = List.of(archives.toFile().list());
            List<String> running =
                    names.stream().filter(name -> name.matches("training\\d+")).toList();
            seen.addAll(running);
            return running.isEmpty() && !seen.isEmpty();
        });
        assertThat(archives.resolve("roster-server.jsa"))
                .as("%s", contentOf(archives.resolve("log").toFile()))
                .exists();
        return seen;
    }

    @ParameterizedTest
    @CsvSource({
        "export XDG_CACHE_HOME=/dev/null, Set XDG_CACHE_HOME to a writable directory",
        "truncate -s 100 roster-*/lib/roster-server.jar, Creating the CDS archives failed"
    })
    void aTrainingThatWasAskedForReportsItsFailure(String obstacle, String error) throws Exception {
        Packages.Result result = Packages.run(folder, obstacle + "; " + HOME + "/bin/roster --train-cds");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).hasLineCount(1).contains(error);
    }

    @Test
    void theManualIsCompleteAndItsLinksResolve() throws Exception {
        assertThat(folder.resolve(HOME + "/docs").toFile().list())
                .containsExactlyInAnyOrder(Document.MANUAL.toFile().list());
        for (String name : Packages.run(folder, "find */*.md */docs */registry -name '*.md'")
                .succeeded()
                .lines()
                .toList()) {
            Path page = folder.resolve(name);
            assertThat(Document.read(page).relativeLinks())
                    .as(name)
                    .allMatch(link -> Files.exists(page.resolveSibling(link.split("#", 2)[0])));
        }
    }

    @Test
    void itHasWhatTheManualNeedsWithoutACheckout() throws Exception {
        Path home = folder.resolve(HOME);

        Packages.run(home, "diff -r proto " + Document.ROOT.resolve("proto/src/main/proto"))
                .succeeded();
        Packages.run(
                        home,
                        "HOME=$PWD; "
                                + Packages.inInstallGuide("mkdir -p ~/.m2").get(0))
                .succeeded();
        Packages.run(home, "diff -r .m2/repository $RELEASE/maven").succeeded();
        Packages.run(home, "tar xf $RELEASE/roster-chart-*.tgz; diff -r chart roster")
                .succeeded();
        assertThat(home.resolve("Dockerfile")).content().contains("COPY . ").doesNotContain(".tar.gz");
        assertThat(Files.readAllLines(home.resolve(".dockerignore")))
                .contains("*", "!entrypoint")
                .filteredOn(line -> line.startsWith("!"))
                .allMatch(line -> Files.exists(home.resolve(line.substring(1))));
        assertThat(home.resolve("docs/other-languages.md")).content().doesNotContain(".py` in the sources");
        assertThat(home.resolve("docs/writing-a-client.md"))
                .content()
                .contains("](../proto/roster/v1)", "(`client-sdk/examples/go` in the archive)");
        Packages.run(home, "diff -r -x target client-sdk/examples " + Document.ROOT.resolve("client-sdk/examples"))
                .succeeded();
        assertThat(List.of("go/build", "go/run", "python/build", "python/run"))
                .allMatch(script -> Files.isExecutable(home.resolve("client-sdk/examples/" + script)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"java-client.md", "grpc.md"})
    void theCommandsOfTheJavaPagesWorkInTheArchive(String page) throws Exception {
        Path home = folder.resolve(HOME);
        try (Walkthrough reader = new Walkthrough(home)) {
            for (Document.Block block :
                    Document.read(home.resolve("docs/" + page)).blocks()) {
                reader.follow(block);
            }
        }
    }

    @Test
    void theSbomHasTheOnlyNettyVersionThatTheJarNames() throws Exception {
        String version = Packages.run(folder, """
                jar=$JAVA_HOME/bin/jar server=$(echo */lib/*.jar)
                $jar xf $server $($jar tf $server | grep netty.versions.properties)
                sed -n 's/^netty.*[.]version=//p' META-INF/*netty.versions.properties | sort -u
                """).succeeded();

        assertThat(version).hasLineCount(1);
        assertThat(new ObjectMapper()
                        .readTree(folder.resolve(HOME + "/roster.cdx.json").toFile())
                        .findValuesAsText("purl"))
                .filteredOn(url -> url.contains("/io.netty/") && !url.contains("tcnative"))
                .isNotEmpty()
                .allMatch(url -> url.endsWith('@' + version.strip()));
    }

    @Test
    void theCommandsOfItsReadmeWorkInTheArchive() throws Exception {
        Path home = folder.resolve(HOME);
        List<String> commands = Document.read(home.resolve("README.md")).blocks().stream()
                .flatMap(block -> block.text().lines())
                .toList();
        assertThat(commands).hasSizeGreaterThan(1).first().isEqualTo("bin/roster server");

        int port = RosterProcess.freePorts();
        try (ExternalProgram server = Packages.serve(home, "exec " + commands.get(0) + " --port " + port)) {
            for (String command : commands.subList(1, commands.size())) {
                Packages.run(home, "export ROSTER_SERVER=127.0.0.1:" + port + "; " + command)
                        .succeeded();
            }
            assertThat(server.output()).noneMatch(line -> line.contains("ERROR"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh", "fish"})
    void aShellLoadsItsCompletionFile(String shell) throws Exception {
        String ask = switch (shell) {
            case "bash" ->
                "source roster.bash; COMP_LINE='roster sub'; COMP_POINT=99; _complete_roster; echo $COMPREPLY";
            // The real compadd needs a terminal.
            case "zsh" ->
                "fpath+=$PWD; autoload compinit; compinit -uD; compadd() { echo $found }; "
                        + "words=(roster sub); CURRENT=2; $_comps[roster]";
            default -> "set fish_complete_path $PWD; complete -C 'roster sub'";
        };
        Path script = Files.writeString(folder.resolve("ask"), ask);
        String install = "export HOME=$PWD; cd " + HOME + "; PATH=$PWD/bin:$PATH; cd completions; ";

        assertThat(Packages.run(folder, install + DebianProgram.find(shell) + " " + script)
                        .succeeded())
                .isEqualTo("subscribers\n");
    }

    @Test
    void theChecksumsCoverEachPackage() throws Exception {
        String check = Packages.inInstallGuide("sha256sum ").get(0);

        assertThat(Packages.run(folder, "cd $RELEASE; " + check).succeeded())
                .contains(".tar.gz: OK", ".zip: OK", ".deb: OK", ".tgz: OK", ".cdx.json: OK", "Dockerfile: OK");
    }

    @Test
    void theLauncherForWindowsHasItsLineEnds() {
        assertThat(folder.resolve(HOME + "/bin/roster.cmd"))
                .content()
                .contains("\r\n")
                .doesNotContainPattern("[^\r]\n");
    }

    @Test
    void theZipFileHasTheSameFiles() throws Exception {
        Packages.run(folder, "mkdir zip; cd zip; $JAVA_HOME/bin/jar xf $RELEASE/*.zip; diff -r " + HOME + " ../" + HOME)
                .succeeded();
    }

    @Test
    void eachLibraryHasItsLicence() throws Exception {
        JsonNode libraries = new ObjectMapper()
                .readTree(folder.resolve(HOME + "/roster.cdx.json").toFile())
                .get("components");
        List<String> texts = List.of(folder.resolve(HOME + "/licenses").toFile().list());

        assertThat(Streams.stream(libraries)
                        .filter(each -> !each.get("licenses").toString().contains("\"Apache-2.0\"")))
                .isNotEmpty()
                .allSatisfy(library -> assertThat(texts)
                        .as("%s", library.get("name"))
                        .anyMatch(library.get("name").asText()::startsWith));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mkdir -p old/bin; echo JAVA_VERSION='\"11.0.2\"' >old/release; install /bin/false old/bin/java",
                "mkdir -p old/bin; echo 'echo openjdk version \\\"1.8.0_402\\\" >&2' >old/bin/java; chmod +x old/bin/java",
                "true"
            })
    void withoutJava17OneLineSaysWhatToDo(String makeJava) throws Exception {
        Packages.Result result = Packages.run(folder, makeJava + "; JAVA_HOME=$PWD/old " + HOME + "/bin/roster server");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).hasLineCount(1).contains("Roster needs Java 17 or newer");
    }
}
