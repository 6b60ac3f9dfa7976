// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.nacos.Payload;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a Nacos client learns of many configurations, and how much the server does for it in one turn of a loop. */
class ConfigFuzzyWatchTest {

    /** More than the server looks at in one turn. */
    private static final int MANY = 5_001;

    private final NacosWireServer server = new NacosWireServer();
    private final NacosWireServer.Client client = server.client();

    @AfterEach
    void close() {
        server.close();
    }

    private void publish(String group, int count) {
        for (int i = 0; i < count; i++) {
            server.node.configs().publish(group, "c" + i);
        }
    }

    private void remove(String group, String id) {
        server.node
                .configs()
                .execute(new ConfigCommand.Remove(
                        new ConfigKey("public", group, id),
                        "",
                        ConfigCommand.Condition.NONE,
                        new ConfigChange("", "", "", 0)))
                .join();
    }

    private Future<Payload> watch(String group) {
        return client.start(NacosPayloads.of(
                "ConfigFuzzyWatchRequest",
                "{\"groupKeyPattern\":\"public>>" + group
                        + ">>*\",\"watchType\":\"WATCH\",\"initializing\":true,\"receivedGroupKeys\":[]}"));
    }

    @Test
    void changesWhileTheNamesAreSearchedAreNotMissed() {
        publish("a", MANY);
        publish("b", 1);
        Future<Payload> answer = watch("b");
        assertThat(answer).isNotDone();

        publish("b", 2);
        remove("b", "c0");
        server.loops.advance(1);

        assertThat(client.answer(answer)).contains("\"resultCode\":200");
        List<String> received = client.received();
        assertThat(received)
                .filteredOn(message -> message.contains("c1+b+public"))
                .hasSize(1);
        assertThat(received).noneMatch(message -> message.contains("c0+b+public"));
        assertThat(received).last().asString().contains("FINISH_FUZZY_WATCH_INIT_NOTIFY");
    }

    /** The Java client waits for the last message, whatever the response says. */
    @Test
    void aPatternWithTooManyNamesGetsThoseWithinTheLimit() {
        publish("a", 501);
        assertThat(client.answer(watch("a"))).contains("\"errorCode\":50311");
        List<String> received = client.received();
        assertThat(String.join("", received).split("ADD_CONFIG", -1)).hasSize(500 + 1);
        assertThat(received).last().asString().contains("FINISH_FUZZY_WATCH_INIT_NOTIFY");

        remove("a", "c0");
        server.loops.settle();
        assertThat(client.received()).anyMatch(message -> message.contains("DELETE_CONFIG"));
    }

    @Test
    void aRequestWithManyNamesIsAnsweredInSeveralTurns() {
        publish("a", 1);
        String names = IntStream.range(0, 1_001)
                .mapToObj(i -> "{\"dataId\":\"c" + i + "\",\"group\":\"a\",\"tenant\":\"\",\"md5\":\"\"}")
                .collect(Collectors.joining(","));
        Future<Payload> answer = client.start(NacosPayloads.of(
                "ConfigBatchListenRequest", "{\"listen\":true,\"configListenContexts\":[" + names + "]}"));
        assertThat(answer).isNotDone();
        server.loops.advance(1);
        assertThat(client.answer(answer)).contains("\"changedConfigs\":[{\"group\":\"a\",\"dataId\":\"c0\"");
    }
}
