// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.security.SecretServer;
import io.roster.it.fixture.server.TestServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications that use a released Spring Boot starter work with today's. */
@Tag("upgrade")
class ReleasedStarterIT {

    @Test
    void publicClassesAreCompatible() throws IOException {
        ReleasedState state = ReleasedState.newest();
        List<Path> libraries = new ArrayList<>(Starter.libraries(3));
        libraries.addAll(Starter.libraries(4));
        new PublicClasses(state.folder().resolve("starter.jar"), List.of(Build.starter()), libraries)
                .assertCompatible("io.roster.spring.RosterAutoConfiguration", state.removedNames());
    }

    @Test
    void propertiesKeepTheirNamesTypesAndUnits() throws Exception {
        ReleasedState state = ReleasedState.newest();
        for (int boot : List.of(3, 4)) {
            try (Starter starter = new Starter(boot)) {
                state.check("starter.txt", starter::effectOf);
            }
        }
    }

    @Test
    void theReleasedStarterCanIgnoreCiphertext(@TempDir Path folder) throws Exception {
        int port = TestServer.freePorts();
        try (SecretServer server = new SecretServer(folder)) {
            String secret = "\nunused: " + server.seal("hunter2");
            server.put("app.yaml", "greeting: first" + secret);
            try (ExternalProgram application = ExternalProgram.onClassPath(
                    List.of(),
                    withReleasedStarter(ReleasedState.newest()),
                    "io.roster.it.starter.StarterProgram",
                    "--roster.server=127.0.0.1:" + server.port,
                    "--roster.token=" + server.token("operator"),
                    "--roster.timeout=1m",
                    "--roster.cache.enabled=false",
                    "--roster.config.ciphertext=ignore",
                    "--spring.config.import=roster:app.yaml",
                    "--spring.application.name=orders",
                    "--server.address=127.0.0.1",
                    "--server.port=" + port)) {
                await().atMost(Timeouts.PROCESS).until(() -> application.hasPrinted("STARTED"));
                assertThat(Packages.get(port, "/greeting")).startsWith("first");

                server.put("app.yaml", "greeting: second" + secret);

                await().atMost(Timeouts.EVENT)
                        .untilAsserted(() ->
                                assertThat(Packages.get(port, "/greeting")).startsWith("second"));
            }
        }
    }

    /**
     * The recorded starter has only classes, so today's jar follows it for {@code spring.factories}. The recorded SDK
     * is not shaded, so it needs gRPC beside it.
     */
    private static String withReleasedStarter(ReleasedState state) throws IOException {
        Stream<Path> own = Stream.of(
                Build.file("integration-tests/src/test/starter-program/4/target/classes"),
                state.folder().resolve("starter.jar"),
                state.client(),
                Build.starter());
        Stream<Path> spring = Starter.libraries(4).stream()
                .filter(jar -> !jar.getFileName().toString().startsWith("roster-"));
        Stream<Path> grpc = Stream.of(state.classPath().split(File.pathSeparator))
                .map(Path::of)
                .filter(jar ->
                        jar.getFileName().toString().matches("(grpc|proto|guava|failureaccess|gson|perfmark).*"));
        return Stream.of(own, spring, grpc)
                .flatMap(paths -> paths.map(Path::toString))
                .collect(Collectors.joining(File.pathSeparator));
    }

    @Test
    void theNextReleaseRecordsEachProperty() throws Exception {
        try (Starter starter = new Starter(3)) {
            assertThat(starter.settings(ReleasedState.requests("starter.txt")))
                    .as("next/starter.txt leaves no default")
                    .doesNotContainAnyElementsOf(starter.settings(List.of()));
        }
    }
}
