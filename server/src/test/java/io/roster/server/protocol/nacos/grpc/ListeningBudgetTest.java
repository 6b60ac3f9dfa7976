// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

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
}
