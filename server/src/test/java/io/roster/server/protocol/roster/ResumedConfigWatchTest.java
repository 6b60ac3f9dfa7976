// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.config.ReturningListeners;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A watch that comes with a higher revision than the server has. */
class ResumedConfigWatchTest {

    private final NativeWireServer server = new NativeWireServer();

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void aWatchGetsNothingOlderFromAServerThatIsBehind() {
        ReceivedMessages<ConfigEvent> received = watchAfter(2);
        for (int i = 0; i < 3; i++) {
            server.node().configs().publish("DEFAULT_GROUP", "c");
            server.node().settle();
        }

        assertThat(received.messages())
                .filteredOn(ConfigEvent::hasConfig)
                .extracting(event -> event.getConfig().getRevision())
                .containsExactly(3L);
    }

    @Test
    void aWatchGetsNewChangesAlthoughABackupHasSetTheRevisionsBack() {
        ReceivedMessages<ConfigEvent> received = watchAfter(100);
        server.call(
                ConfigGrpc.getPublishMethod(),
                PublishConfigRequest.newBuilder()
                        .setKey(ConfigKey.newBuilder().setDataId("c"))
                        .setContent("new")
                        .setForce(true)
                        .build());
        server.node().advance(ReturningListeners.FIRST_CHECK_MS);

        assertThat(received.messages())
                .extracting(event -> event.getConfig().getContent())
                .contains("new");
    }

    private ReceivedMessages<ConfigEvent> watchAfter(long revision) {
        return server.receives(
                ConfigGrpc.getWatchMethod(),
                WatchConfigsRequest.newBuilder()
                        .addSelectors(ConfigSelector.newBuilder().setDataId("c"))
                        .setAfterRevision(revision)
                        .build());
    }
}
