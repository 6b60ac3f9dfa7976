// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.io.Closer;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Prometheus's service discovery with 100,000 targets, on a server with a heap of 256 MB. */
@Tag("memory")
class ManyTargetsIT {

    private static final int TARGETS = 100_000;

    /** Each response has about 30 MB, so together they are far larger than the heap. */
    private static final int SLOW_READERS = 40;

    @ParameterizedTest
    @ValueSource(ints = {1, 10_000})
    void allTargetsAreListedInBoundedMemory(int services, @TempDir Path folder) throws Exception {
        try (SmallServer server = new SmallServer(SmallServer.users(folder), "-Xms256m", "--principal-share=1");
                ClientLoops loops = new ClientLoops(1);
                ClientGroup group = new ClientGroup(
                        new NativeProtocol(Security.of(null, SmallServer.WRITER.secret())),
                        server.address(),
                        loops,
                        1)) {
            register(group, services);
            long emptyBytes = server.liveHeapBytes();
            assertThat(targets(server, "/v1/roster/targets")).isEqualTo(TARGETS);
            assertThat(targets(server, "/nacos/prometheus")).isEqualTo(TARGETS);

            try (Closer readers = Closer.create()) {
                for (int i = 0; i < SLOW_READERS; i++) {
                    Socket reader = readers.register(new Socket(
                            server.address().getAddress(), server.address().getPort()));
                    reader.getOutputStream()
                            .write(("GET /v1/roster/targets HTTP/1.1\r\nHost: roster\r\nAuthorization: Bearer "
                                            + SmallServer.READER.secret() + "\r\n\r\n")
                                    .getBytes(StandardCharsets.US_ASCII));
                    assertThat(new String(reader.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                            .isIn("HTTP/1.1 200", "HTTP/1.1 503");
                }
                assertThat(server.liveHeapBytes() - emptyBytes).isLessThan(64 << 20);
            }

            await().atMost(Timeouts.EVENT)
                    .until(() -> server.metrics().get("roster_unread_bytes"), bytes -> bytes == 0);
            assertThat(targets(server, "/v1/roster/targets")).isEqualTo(TARGETS);
            assertThat(server.errors()).isEmpty();
        }
    }

    private static void register(ClientGroup group, int services) {
        List<BenchClient> clients = group.connect(20, Lifetime.CONNECTION);
        int batch = Math.min(1_000, TARGETS / services);
        CountDownLatch registered = new CountDownLatch(TARGETS / batch);
        for (int i = 0; i < TARGETS / batch; i++) {
            List<Address> addresses = IntStream.range(i * batch, (i + 1) * batch)
                    .mapToObj(Address::of)
                    .toList();
            group.request(
                    clients.get(i % clients.size()),
                    group.wire().registerAll("s" + i % services, addresses, "1").get(0),
                    registered::countDown);
        }
        group.await(registered, "registrations");
    }

    /** The number of different addresses in a response. */
    private static int targets(SmallServer server, String path) throws IOException {
        URLConnection request = URI.create(
                        "http://127.0.0.1:" + server.address().getPort() + path)
                .toURL()
                .openConnection();
        request.setRequestProperty("Authorization", "Bearer " + SmallServer.READER.secret());
        Set<String> addresses = new HashSet<>();
        try (InputStream body = request.getInputStream();
                MappingIterator<JsonNode> all =
                        new JsonMapper().readerFor(JsonNode.class).readValues(body)) {
            all.forEachRemaining(target ->
                    assertThat(addresses.add(target.at("/targets/0").asText())).isTrue());
        }
        return addresses.size();
    }
}
