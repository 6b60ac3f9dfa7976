// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Budget;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nacos clients that listen to more than the server has memory for: a megabyte in {@link NacosWireServer}. */
class ListeningBudgetTest {

    private static final String REFUSAL = "bytes of names: limit of 1048576 reached (listen to less)";

    private final NacosWireServer server = new NacosWireServer();
    private final NacosWireServer.Client client = server.client();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void listenersOfConfigurations() {
        assertThat(listen(client, 900)).contains(REFUSAL);
        assertThat(listen(server.client(), 10)).contains(REFUSAL);

        client.disconnect();

        assertThat(listen(server.client(), 400)).contains("\"success\":true");
    }

    private static String listen(NacosWireServer.Client who, int configs) {
        String contexts = IntStream.range(0, configs)
                .mapToObj(i ->
                        "{\"dataId\":\"" + "c".repeat(200) + i + "\",\"group\":\"g\",\"tenant\":\"\",\"md5\":\"\"}")
                .collect(Collectors.joining(","));
        return who.ask("ConfigBatchListenRequest", "{\"listen\":true,\"configListenContexts\":[" + contexts + "]}");
    }

    @Test
    void watchesOfNames() {
        String service = watch("NamingFuzzyWatchRequest", "public@@g@@", "");

        assertThat(service).contains(REFUSAL);
        assertThat(watch("ConfigFuzzyWatchRequest", "", "+g+public")).contains(REFUSAL);
        assertThat(server.node.listening().used()).isZero();
    }

    /** Watches all names; the client says that it knows a thousand long ones. */
    private String watch(String type, String start, String end) {
        String known = IntStream.range(0, 1_000)
                .mapToObj(i -> '"' + start + i + "x".repeat(900) + end + '"')
                .collect(Collectors.joining(","));
        return client.ask(
                type,
                "{\"groupKeyPattern\":\"public>>g>>*\",\"watchType\":\"WATCH\",\"initializing\":true,"
                        + "\"receivedGroupKeys\":[" + known + "]}");
    }

    @Test
    void aClientMayWriteTheSameClustersInOnlyAFewWays() {
        for (int i = 0; i < 8; i++) {
            assertThat(client.subscribe("orders", "a" + ",".repeat(i))).contains("\"success\":true");
        }

        assertThat(client.subscribe("orders", ",a")).contains("spellings of the same clusters");
        assertThat(client.subscribe("orders", "a")).contains("\"success\":true");
        assertThat(client.subscribe("orders", "b")).contains("\"success\":true");
    }

    @Test
    void eachSpellingOfClustersCountsTowardTheHeap() {
        Budget heap = server.registry.budgets().heap();
        client.subscribe("orders", "a");
        long before = heap.used();

        client.subscribe("orders", "a" + " ".repeat(1_000));
        assertThat(heap.used()).isGreaterThan(before + 1_000);

        long rest = heap.max() - heap.used();
        heap.count("", rest);
        assertThat(client.subscribe("orders", "a,")).contains("bytes of memory");
        assertThat(client.subscribe("orders", "a")).contains("\"success\":true");
        heap.count("", -rest);

        client.disconnect();
        server.loops.advance(600_000);
        assertThat(heap.used()).isZero();
    }

    @Test
    void namesThatAWatchMatchesLaterAreCounted() {
        client.ask(
                "NamingFuzzyWatchRequest",
                "{\"groupKeyPattern\":\"public>>DEFAULT_GROUP>>*\",\"watchType\":\"WATCH\"}");
        long before = server.node.listening().used();

        NacosWireServer.Client provider = server.client();
        IntStream.range(0, 300).forEach(i -> provider.register("s" + i, "10.0.0.1"));
        assertThat(server.node.listening().used()).isGreaterThan(before);

        client.disconnect();
        assertThat(server.node.listening().used()).isZero();
    }
}
