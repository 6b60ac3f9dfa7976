// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.sdk.SdkTour;
import io.roster.it.fixture.sdk.UnresolvedReferences;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The SDK beside the libraries of an application, as Maven resolves them. All other tests run it with the newest gRPC. */
@Tag("frameworks")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class SdkLibrariesIT {

    @TempDir
    private Path folder;

    /** Starts the first program of a page with the jars of a module. */
    private ExternalProgram start(String page, String module, TestServer server) throws IOException {
        Path path = Document.ROOT.resolve(page);
        String source = new Document(path, Files.readAllLines(path))
                .blocks().stream()
                        .filter(block -> block.language().equals("java"))
                        .findFirst()
                        .orElseThrow()
                        .text();
        Path file = Files.writeString(
                folder.resolve("Program.java"), source.replaceAll("[89]848", Integer.toString(server.port())));
        return ExternalProgram.onClassPath(List.of(), SdkTour.path(SdkTour.jars(module)), file.toString());
    }

    private static List<String> names(String module) throws IOException {
        return SdkTour.jars(module).stream()
                .map(jar -> jar.getFileName().toString())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "oldest-grpc, 1.68.1, 3.25.5",
        "boot-3.5, 1.76.0, 4.32.1",
        "boot-4.0, 1.77.0, 4.33.1",
        "boot-4.1, 1.80.0, 4.34.2",
        "boot-4.2, 1.84.1, 4.36.2"
    })
    void theSdkAndItsNameResolverRunOnTheVersionsOfAnApplication(String module, String grpc, String protobuf)
            throws Exception {
        assertThat(names(module))
                .filteredOn(name -> name.matches("(grpc-core|protobuf-java)-.*"))
                .containsExactly("grpc-core-" + grpc + ".jar", "protobuf-java-" + protobuf + ".jar");
        try (SdkTour tour = new SdkTour(folder);
                ExternalProgram program = tour.start(List.of(), SdkTour.jars(module), true)) {
            SdkTour.assertEndsWell(program);
        }
        // The SDK does not use these stubs, which came with a later gRPC.
        assertThat(UnresolvedReferences.in(SdkTour.jars(module)))
                .allSatisfy((type, missing) ->
                        assertThat(module + ' ' + type).as(missing).matches("oldest-grpc .*BlockingV2Stub"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"oldest-grpc", "boot-4.1", "shaded"})
    void aCertificateForAnotherHostIsRejectedWithAnyTrust(String module) throws Exception {
        try (SdkTour tour = new SdkTour(folder)) {
            List<String> output = tour.callUnderTwoNames(SdkTour.jars(module));

            for (String way : List.of(
                    "trust store", "CA file", "key file", "JDK's manager", "plain manager", "extended manager")) {
                assertThat(output).contains(way + ", localhost: accepted", way + ", other.test: wrong name");
            }
        }
    }

    @Test
    void channelsOfTheOldestGrpcFindServices() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace=0");
                ExternalProgram program = start("server/docs/grpc.md", "oldest-grpc", server)) {
            await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted(line -> line.contains("\"directory\"")));
        }
    }

    @Test
    void theShadedSdkWorksBesideProtobuf3() throws Exception {
        assertThat(names("shaded")).anyMatch(name -> name.startsWith("protobuf-java-3."));
        try (TestServer server = TestServer.start("--startup-grace=0");
                ExternalProgram program = start("README.md", "shaded", server)) {
            await().atMost(Timeouts.PROCESS)
                    .until(() -> program.hasPrinted(line -> line.startsWith("orders: [127.0.0.1:")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "client-shaded", "spring-boot-starter", "junit"})
    void aLibraryHasOnlyClassesOfItsOwnAndComesWithSourcesAndJavadoc(String name) throws IOException {
        String files = Packages.FOLDER
                + "/maven/io/roster/roster-%1$s/%2$s/roster-%1$s-%2$s".formatted(name, Packages.VERSION);

        assertThat(entries(files + ".jar"))
                .filteredOn(entry -> entry.endsWith(".class"))
                .isNotEmpty()
                .allMatch(entry -> entry.startsWith("io/roster/"));
        assertThat(entries(files + "-sources.jar")).anyMatch(entry -> entry.endsWith(".java"));
        assertThat(entries(files + "-javadoc.jar")).contains("index.html");
    }

    private static List<String> entries(String file) throws IOException {
        try (JarFile jar = new JarFile(file)) {
            return jar.stream().map(JarEntry::getName).toList();
        }
    }
}
