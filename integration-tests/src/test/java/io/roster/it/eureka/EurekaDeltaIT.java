// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.eureka.EurekaApplication;
import io.roster.it.fixture.eureka.EurekaProgram;
import io.roster.it.fixture.eureka.EurekaProgram.Client;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real Eureka clients keep their lists right with Roster's deltas alone. A wrong hash would make them fetch a whole list. */
@Tag("eureka")
class EurekaDeltaIT {

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "NODE")
    void aClientFollowsEachKindOfChangeWithoutAWholeList(Client client, @TempDir Path data)
            throws IOException, InterruptedException {
        EurekaProgram.assumeBuilt();
        try (DeltaServer server = new DeltaServer(data);
                EurekaProgram program = new EurekaProgram(client, EurekaProgram.url(server.port))) {
            program.awaitStart();
            EurekaApplication orders = new EurekaApplication(program, 1);
            orders.start('a', "");
            orders.start('b', "");
            orders.awaitCached("#a=UP,#b=UP");
            // At first, each poll ends in a whole list.
            orders.awaitAnswer("reloaded", "true");
            orders.awaitAnswer("reloaded", "true");

            server.skipToDeltas(program);

            orders.start('c', "color=blue");
            orders.awaitCached("#a=UP,#b=UP,#c=UP");
            orders.ask("override #b OUT_OF_SERVICE");
            orders.awaitCached("#a=UP,#b=OUT_OF_SERVICE,#c=UP");
            // One instance replaces another, which leaves the hash as it is.
            orders.silence('a');
            orders.start('d', "host=host-a port=8080");
            orders.awaitCached("#b=OUT_OF_SERVICE,#c=UP,#d=UP");
            orders.silence('c');
            orders.start('c', "port=9090 color=green");
            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(orders.fields('c'))
                            .containsEntry("port", "9090/true")
                            .containsEntry("metadata.color", "green"));
            for (char instance : List.of('b', 'c', 'd')) {
                // A client's own cancel can overtake its last heartbeat, whose 404 makes it register again.
                orders.silence(instance);
                cancel(server.port, orders.expand("apps/orders/#" + instance));
            }
            orders.awaitCached("");

            assertThat(orders.ask("reloaded")).isEqualTo("false");
        }
    }

    /** eureka-js-client ignores the hash, so it never fetches a second whole list. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @SuppressWarnings("try") // The clients use the server.
    void aClientThatReadsOnlyDeltasFollowsAReplacementAfterARestart(boolean pollsBeforeTheReplacement)
            throws InterruptedException {
        EurekaProgram.assumeBuilt();
        String[] options = {"--eureka-namespace=public", "--startup-grace=0"};
        int port = TestServer.freePorts();
        try (EurekaProgram program = new EurekaProgram(Client.NODE, EurekaProgram.url(port))) {
            EurekaApplication orders = new EurekaApplication(program, 1);
            try (TestServer server = TestServer.startOn(port, options)) {
                orders.start('a', "");
                orders.awaitAnswer("delta orders", "#a=UP");
                server.stop();
            }
            try (TestServer restarted = TestServer.startOn(port, options)) {
                if (pollsBeforeTheReplacement) {
                    orders.awaitAnswer("delta orders", "#a=UP");
                }
                orders.start('b', "");
                orders.stop('a');

                assertThat(orders.ask("delta orders")).isEqualTo("#b=UP");
            }
        }
    }

    private static void cancel(int port, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(EurekaProgram.url(port) + path))
                .DELETE()
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(200);
    }
}
