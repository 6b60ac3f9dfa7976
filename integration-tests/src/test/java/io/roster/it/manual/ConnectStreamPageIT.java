// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.manual;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.server.TestServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends the messages of the manual's Connect stream with grpcurl, and compares the responses with the printed ones. */
@Tag("commands")
class ConnectStreamPageIT {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The fields whose values differ from run to run. */
    private static final List<String> VARYING = List.of("client_id", "server_id", "epoch", "server_version", "session");

    @Test
    void theStreamRunsAsPrinted() throws Exception {
        List<Document.Block> blocks =
                Document.read(Document.MANUAL.resolve("connect-stream.md")).blocks();
        try (TestServer server = TestServer.start()) {
            Process grpcurl = start(blocks.get(0).text(), server);
            try (BufferedReader output = grpcurl.inputReader(StandardCharsets.UTF_8)) {
                try (Writer input = grpcurl.outputWriter(StandardCharsets.UTF_8)) {
                    for (int i = 1; i < blocks.size(); i += 2) {
                        input.write(blocks.get(i).text());
                        input.flush();
                        expect(blocks.get(i + 1).text(), output);
                    }
                }
                assertThat(output.lines()).as("the output after the close").isEmpty();
                assertThat(grpcurl.waitFor()).isZero();
            } finally {
                grpcurl.destroyForcibly();
            }
        }
    }

    private static Process start(String printed, TestServer server) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                printed.strip().replace(":9848", ":" + server.grpcPort()).split(" ", -1)));
        command.set(0, OtherClient.program(command.get(0)));
        // The deadline ends the wait for a message that never comes.
        String seconds = String.valueOf(Timeouts.PROCESS.toSeconds());
        command.addAll(1, List.of("-connect-timeout", seconds, "-max-time", seconds));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /** Accepts any order, because a push can overtake a reply. */
    private static void expect(String printed, BufferedReader output) throws IOException {
        List<JsonNode> expected = new ArrayList<>();
        List<JsonNode> received = new ArrayList<>();
        for (JsonNode message :
                JSON.readerFor(JsonNode.class).<JsonNode>readValues(printed).readAll()) {
            expected.add(withoutVaryingValues(message));
            received.add(withoutVaryingValues(nextMessage(output)));
        }
        assertThat(received).containsExactlyInAnyOrderElementsOf(expected);
    }

    private static JsonNode nextMessage(BufferedReader output) throws IOException {
        StringBuilder message = new StringBuilder();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            message.append(line);
            if (line.equals("}")) {
                return JSON.readTree(message.toString());
            }
        }
        throw new AssertionError("grpcurl has ended: " + message);
    }

    private static JsonNode withoutVaryingValues(JsonNode message) {
        ObjectNode body = (ObjectNode) message.iterator().next();
        VARYING.stream().filter(body::has).forEach(body::putNull);
        // This field is absent once the startup grace has ended.
        body.remove("startup_grace_ms");
        return message;
    }
}
