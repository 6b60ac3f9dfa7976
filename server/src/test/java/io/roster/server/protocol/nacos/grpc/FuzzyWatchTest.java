// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * The messages and limits of a Nacos client that watches for services by a name pattern. The common cases are in
 * {@code transcripts/nacos-push}.
 */
class FuzzyWatchTest {

    private static final String OK = "NamingFuzzyWatchResponse {\"resultCode\":200,\"errorCode\":0,\"success\":true}";

    @AutoClose
    private final NacosWireServer server = new NacosWireServer();

    private final NacosWireServer.Client provider = server.client();
    private final NacosWireServer.Client client = server.client();

    @Test
    void aWatchStartsWithBatchesOfTenServicesAndAnEndMessage() {
        register(25);
        provider.register("other", "10.0.0.1");
        assertThat(watch("a-*", List.of(), true)).isEqualTo(OK);
        List<String> messages = client.received();
        assertThat(messages).hasSize(4);
        assertThat(messages.get(0))
                .startsWith("NamingFuzzyWatchSyncRequest")
                .contains(
                        "\"syncType\":\"FUZZY_WATCH_INIT_NOTIFY\"",
                        "\"groupKeyPattern\":\"public>>DEFAULT_GROUP>>a-*\"",
                        "{\"serviceKey\":\"public@@DEFAULT_GROUP@@a-0\",\"changedType\":\"ADD_SERVICE\"}",
                        "\"totalBatch\":3,\"currentBatch\":1");
        assertThat(messages.get(3)).contains("\"syncType\":\"FINISH_FUZZY_WATCH_INIT_NOTIFY\"", "\"contexts\":[]");
        assertThat(changes(messages)).hasSize(25).noneMatch(change -> change.contains("other"));
    }

    @Test
    void aWatchWithoutMatchesReceivesOnlyTheEndMessage() {
        watch("a-*", List.of(), true);
        assertThat(client.received()).singleElement().asString().contains("FINISH_FUZZY_WATCH_INIT_NOTIFY");
    }

    @Test
    void aServiceIsReportedWithItsFirstInstanceAndWithoutItsLast() {
        watch("a-*", List.of(), true);
        client.received();
        provider.register("a-0", "10.0.0.1");
        NacosWireServer.Client another = server.client();
        another.register("a-0", "10.0.0.2");
        assertThat(client.received())
                .singleElement()
                .asString()
                .startsWith("NamingFuzzyWatchChangeNotifyRequest")
                .contains(
                        "\"syncType\":\"FUZZY_WATCH_RESOURCE_CHANGED\"",
                        "\"serviceKey\":\"public@@DEFAULT_GROUP@@a-0\",\"changedType\":\"ADD_SERVICE\"");
        provider.disconnect();
        assertThat(client.received()).isEmpty();
        another.disconnect();
        assertThat(client.received()).singleElement().asString().contains("\"changedType\":\"DELETE_SERVICE\"");
    }

    @Test
    void aReconnectedClientReceivesOnlyTheDifferences() {
        register(3);
        watch("a-*", List.of("public@@DEFAULT_GROUP@@a-0", "public@@DEFAULT_GROUP@@a-gone", "nonsense"), false);
        List<String> messages = client.received();
        assertThat(messages).singleElement().asString().contains("\"syncType\":\"FUZZY_WATCH_DIFF_SYNC_NOTIFY\"");
        assertThat(changes(messages))
                .containsExactly(
                        "public@@DEFAULT_GROUP@@a-gone\",\"changedType\":\"DELETE_SERVICE",
                        "public@@DEFAULT_GROUP@@a-1\",\"changedType\":\"ADD_SERVICE",
                        "public@@DEFAULT_GROUP@@a-2\",\"changedType\":\"ADD_SERVICE");
    }

    @Test
    void aSlowConsumerDoesNotReceiveServicesThatHaveDisappearedAgain() {
        watch("a-*", List.of(), true);
        client.received();
        client.stopReading(() -> provider.register("a-first", "10.0.0.1"));
        provider.register("a-0", "10.0.0.1");
        provider.register("a-1", "10.0.0.1");
        provider.ask("InstanceRequest", "{\"serviceName\":\"a-0\",\"type\":\"deregisterInstance\"}");
        assertThat(client.received()).isEmpty();
        client.resumeReading();
        assertThat(changes(client.received()))
                .containsExactly("public@@DEFAULT_GROUP@@a-1\",\"changedType\":\"ADD_SERVICE");
    }

    @Test
    void aVerySlowConsumerReceivesTheWholeListAgainWithItsEndMessage() {
        register(20);
        watch("b-*", List.of(), true);
        client.received();
        client.stopReading(() -> provider.register("b-first", "10.0.0.1"));
        watch("a-*", List.of(), true);
        for (int i = 0; i < 1_100; i++) {
            provider.register("a-passing-" + i, "10.0.0.1");
        }
        assertThat(client.received()).isEmpty();
        client.resumeReading();
        List<String> messages = client.received();
        assertThat(changes(messages)).hasSize(500).doesNotHaveDuplicates();
        assertThat(messages).anyMatch(message -> message.contains("FINISH_FUZZY_WATCH_INIT_NOTIFY"));
    }

    @Test
    void theFirstListIsCutAtTheLimitAndTheResponseNamesIt() {
        register(501);
        assertThat(watch("a-*", List.of(), true))
                .startsWith("NamingFuzzyWatchResponse {\"resultCode\":500,\"errorCode\":50311,");
        assertThat(changes(client.received())).hasSize(500);
    }

    @Test
    void patternsBeyondTheLimitAreRefusedUntilOneIsCancelled() {
        List<NacosWireServer.Client> clients = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            if (i % 20 == 0) {
                clients.add(server.client());
            }
            assertThat(request(clients.get(i / 20), "p-" + i, "WATCH", "", true))
                    .isEqualTo(OK);
        }
        assertThat(watch("p-80", List.of(), true)).contains("\"errorCode\":50310");
        assertThat(watch("p-0", List.of(), true))
                .as("another client watches this pattern")
                .isEqualTo(OK);
        assertThat(request(clients.get(0), "p-1", "CANCEL_WATCH", "", false)).isEqualTo(OK);
        assertThat(watch("p-80", List.of(), true)).isEqualTo(OK);
        clients.get(1).disconnect();
        assertThat(watch("p-81", List.of(), true)).isEqualTo(OK);
    }

    @Test
    void oneClientCannotUseAllPatterns() {
        for (int i = 0; i < 20; i++) {
            assertThat(watch("p-" + i, List.of(), true)).isEqualTo(OK);
        }
        assertThat(watch("p-20", List.of(), true)).contains("\"errorCode\":50310", "20 for one client");
        assertThat(request(server.client(), "p-20", "WATCH", "", true)).isEqualTo(OK);
    }

    @Test
    void invalidPatternsAndWatchTypesAreRefused() {
        assertThat(client.ask("NamingFuzzyWatchRequest", "{\"groupKeyPattern\":\"a\",\"watchType\":\"WATCH\"}"))
                .startsWith("NamingFuzzyWatchResponse {\"resultCode\":500,\"errorCode\":400");
        assertThat(request(client, "a", "LOOK", "", true)).contains("\"errorCode\":400");
    }

    private void register(int count) {
        for (int i = 0; i < count; i++) {
            provider.register("a-" + i, "10.0.0.1");
        }
    }

    private String watch(String pattern, List<String> known, boolean initially) {
        String keys = known.isEmpty() ? "" : '"' + String.join("\",\"", known) + '"';
        return request(client, pattern, "WATCH", keys, initially);
    }

    private static String request(
            NacosWireServer.Client who, String pattern, String type, String keys, boolean initially) {
        return who.ask(
                "NamingFuzzyWatchRequest",
                "{\"groupKeyPattern\":\"public>>DEFAULT_GROUP>>" + pattern + "\",\"receivedGroupKeys\":[" + keys
                        + "],\"watchType\":\"" + type + "\",\"initializing\":" + initially + "}");
    }

    private static List<String> changes(List<String> messages) {
        List<String> changes = new ArrayList<>();
        for (String message : messages) {
            Matcher change = Pattern.compile("\"serviceKey\":\"([^}]*)\"}")
                    .matcher(message.replaceAll(",\"(syncType|module)", "}"));
            while (change.find()) {
                changes.add(change.group(1));
            }
        }
        return changes;
    }
}
