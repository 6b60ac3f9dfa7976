// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.client.ClientHosts;
import io.roster.server.core.model.Budget;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RolloutReadersTest {

    private static final ConfigKey KEY = new ConfigKey("public", "G", "orders");

    private long nowMs;
    private final Budget heap = Budget.ofHeap(100_000);
    private final RolloutReaders readers = new RolloutReaders(heap, () -> nowMs);

    @Test
    void theReadersOfOneAccountDisplaceNoOthers() {
        read("ann", "first");
        IntStream.range(0, 1_000).forEach(i -> read("bob", "p" + i));
        read("ann", "second");

        assertThat(heap.used()).isLessThan(heap.max());
        assertThat(readers.removeAll("first")).containsKey(KEY);
        assertThat(readers.removeAll("second")).containsKey(KEY);
        assertThat(readers.removeAll("p999")).isEmpty();
    }

    @Test
    void aReaderIsChargedUntilItListensOrEndsOrExpires() {
        List.of("listens", "listens", "ends", "vanishes").forEach(process -> read("ann", process));
        readers.remove("listens", KEY);
        assertThat(readers.removeAll("ends")).hasSize(1);
        assertThat(heap.used("ann")).isPositive();

        nowMs += TimeUnit.MINUTES.toMillis(10);

        assertThat(readers.removeAll("vanishes")).isEmpty();
        assertThat(heap.used()).isZero();
    }

    private void read(String user, String process) {
        ConfigClient client = new ConfigClient(user, "shop", ClientHosts.of("10.0.0.1"), process, Map.of());
        ListenerSession session = new ListenerSession(process, nowMs, false);
        readers.add(process, KEY, ListeningClient.of(client, 0, session, ResolvedConfig.NONE, "", false));
    }
}
