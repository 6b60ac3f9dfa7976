// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The archives of a release, unpacked in an empty folder. */
@Tag("long")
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
    void theFirstStartMakesTheClassArchivesThatLaterOnesUse() throws Exception {
        int port = RosterProcess.freePorts();
        try (ExternalProgram server = Packages.serve(
                folder, "export JAVA_OPTS=-Xmx256m; exec " + HOME + "/bin/roster server --port " + port)) {
            assertThat(server.output().get(0)).contains("the first start");
            assertThat(Files.readString(Path.of("/proc", Long.toString(server.pid()), "maps")))
                    .contains("roster-server.jsa");

            String roster = "export ROSTER_SERVER=127.0.0.1:" + port + "; ln -sf " + HOME + "/bin/roster link; ./link ";
            assertThat(Packages.run(folder, roster + "register orders 127.0.0.1:" + port)
                            .succeeded())
                    .doesNotContain("the first start");
            assertThat(Packages.run(folder, roster + "services").succeeded()).contains("orders");
            assertThat(Packages.run(folder, roster + "--version").succeeded())
                    .isEqualTo("Roster " + Files.readString(folder.resolve(HOME + "/VERSION")));
            assertThat(server.output()).noneMatch(line -> line.contains("half the time"));
        }
    }

    @Test
    void theZipFileHasTheSameFiles() throws Exception {
        Packages.run(folder, "mkdir zip; cd zip; $JAVA_HOME/bin/jar xf $RELEASE/*.zip; diff -r " + HOME + " ../" + HOME)
                .succeeded();
    }

    @Test
    void eachLibraryHasItsLicence() throws Exception {
        JsonNode libraries = new ObjectMapper()
                .readTree(folder.resolve(HOME + "/sbom.json").toFile())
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
        assertThat(result.output()).hasLineCount(1).contains("expected: Java 17 or newer");
    }
}
