// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.sdk.SdkTour;
import io.roster.it.fixture.server.TestServer;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The SDK on a class path on which some gRPC jars have the oldest supported version, and the others the newest. */
@Tag("frameworks")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class MismatchedGrpcIT {
    /** The first mixture fails when a channel is built, and the second on a network thread. */
    @ParameterizedTest
    @ValueSource(strings = {"api|core|util|stub|protobuf", "netty-shaded"})
    void callsFailWithTheRealCause(String oldJars) throws Exception {
        String old = "grpc-(" + oldJars + ")-[\\d.]+\\.jar";
        List<Path> jars = Stream.concat(
                        SdkTour.jars("oldest-grpc").stream().filter(jar -> hasName(jar, old)),
                        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                                .map(Path::of)
                                .filter(jar -> !hasName(jar, old)))
                .toList();
        try (TestServer server = TestServer.start("--startup-grace=0");
                ExternalProgram program = ExternalProgram.onClassPath(
                        List.of(),
                        SdkTour.path(jars),
                        MismatchedGrpcProgram.class.getName(),
                        "127.0.0.1:" + server.port())) {
            assertThat(program.awaitEnd(Timeouts.PROCESS)).as("%s", program).isTrue();

            assertThat(program.output())
                    .filteredOn(line -> line.startsWith("result: "))
                    .hasSize(2)
                    .allSatisfy(line -> assertThat(line)
                            .contains("FAILED_PRECONDITION", "1.68.1=[io.grpc", "grpc-bom")
                            .containsPattern("java\\.lang\\.\\w+Error"));
        }
    }

    private static boolean hasName(Path jar, String pattern) {
        return String.valueOf(jar.getFileName()).matches(pattern);
    }
}
