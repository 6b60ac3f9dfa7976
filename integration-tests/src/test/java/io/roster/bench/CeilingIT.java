// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ceiling sends as many bytes as the server that it is compared with. */
@Tag("bench")
@Isolated
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class CeilingIT {

    /** An acknowledgement has at most 140 B; the pushes for one registration have far more, however many are merged. */
    private static final int MORE_THAN_ACKNOWLEDGEMENTS = 400;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"native", "nacos", "http"})
    void responsesAreAsLongAsThoseOfTheServer(String wire) throws IOException, InterruptedException {
        JsonNode result = comparedWithCeiling("query", wire);
        assertThat(receivedPerOperation(result, "server") / receivedPerOperation(result, "baseline"))
                .isBetween(0.98, 1.02);
    }

    @ParameterizedTest
    @ValueSource(strings = {"native", "nacos"})
    void subscribersReceivePushesOfBoth(String wire) throws IOException, InterruptedException {
        JsonNode result = comparedWithCeiling("register", wire, "--subscribers=20");
        assertThat(receivedPerOperation(result, "server")).isGreaterThan(MORE_THAN_ACKNOWLEDGEMENTS);
        assertThat(receivedPerOperation(result, "baseline")).isGreaterThan(MORE_THAN_ACKNOWLEDGEMENTS);
    }

    /** The bytes that the clients received for each operation. */
    private static double receivedPerOperation(JsonNode result, String program) {
        return result.path(program)
                .path("RECEIVED_PER_OPERATION")
                .path("median")
                .asDouble();
    }

    private JsonNode comparedWithCeiling(String workload, String wire, String... more)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(
                workload,
                "--vs=ceiling",
                "--wire=" + wire,
                "--services=5",
                "--clients=5",
                "--instances=200",
                "--rounds=1",
                "--warmup=1",
                "--seconds=0.5"));
        arguments.addAll(List.of(more));
        return BenchProgram.run(directory.resolve("output"), arguments).get(0);
    }
}
