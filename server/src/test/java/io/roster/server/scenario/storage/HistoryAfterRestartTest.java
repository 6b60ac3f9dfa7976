// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListChange;
import io.roster.proto.v1.ListChangesRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recent changes are known after a restart, too. */
class HistoryAfterRestartTest {

    private static final ServiceRef ORDERS =
            ServiceRef.newBuilder().setName("orders").build();

    @TempDir
    private Path folder;

    /** Registers an instance with a new server, and returns the addresses in the recent changes, the newest first. */
    private List<String> registerAndStop(String ip) throws IOException {
        try (RosterServer server = RosterServer.builder()
                .port(0)
                .set(Setting.WARM_START, true)
                .set(Setting.DATA_DIR, folder)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .start()) {
            ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                    .usePlaintext()
                    .build();
            try {
                RegistryGrpc.newBlockingStub(channel)
                        .registerInstance(RegisterInstanceRequest.newBuilder()
                                .setService(ORDERS)
                                .setInstance(Instance.newBuilder().setIp(ip).putMetadata("zone", "a"))
                                .build());
                List<ListChange> changes = OperatorGrpc.newBlockingStub(channel)
                        .listChanges(ListChangesRequest.newBuilder()
                                .setService(ORDERS)
                                .build())
                        .getChangesList();
                assertThat(changes)
                        .allSatisfy(change ->
                                assertThat(change.getAfter().getMetadataMap()).containsEntry("zone", "a"));
                return changes.stream()
                        .map(change -> change.getInstance().getIp())
                        .toList();
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void theChangesOfTheEarlierRunComeAfterThoseOfThisOne() throws IOException {
        assertThat(registerAndStop("10.0.0.1")).containsExactly("10.0.0.1");
        assertThat(registerAndStop("10.0.0.2")).containsExactly("10.0.0.2", "10.0.0.1");
        assertThat(registerAndStop("10.0.0.3")).containsExactly("10.0.0.3", "10.0.0.2", "10.0.0.1");
    }

    @Test
    void aDamagedFileIsIgnored() throws IOException {
        registerAndStop("10.0.0.1");
        Files.writeString(folder.resolve("registry.changes"), "damaged");
        assertThat(registerAndStop("10.0.0.2")).containsExactly("10.0.0.2");
    }
}
