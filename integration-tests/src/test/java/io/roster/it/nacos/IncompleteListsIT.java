// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosConsumersProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.security.Access;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.EndStartupGraceRequest;
import io.roster.proto.v1.ListSubscribersRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ServiceRef;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What Nacos Java consumers get from a server that has restarted without its snapshot. They all send the same request, so a
 * change that helps one kind harms another; see {@code NacosSession.mayKeepEarlierList}.
 */
@Tag("reconnects")
class IncompleteListsIT {

    private static final String IP = "127.0.0.7";

    /** A lookup almost always subscribes before the client repeats its subscriptions. This delay makes that certain. */
    private static final long LATE_REDO_MS = Duration.ofHours(1).toMillis();

    /** Longer than the delay of a subscription's first push. */
    private static final Duration PUSH_TIME = Duration.ofSeconds(2);

    private final int port = RosterProcess.freePorts();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(names = {"V2_1_2", "V2_5_1", "V3_2_1"})
    void aListenerKeepsItsListButALookupThatSubscribesHasAPartUntilTheStartupGraceEnds(NacosVersion version)
            throws Exception {
        // In 2.1.2, selectInstances does not subscribe again.
        String selected = version == NacosVersion.V2_1_2 ? "[1, 2]" : "[]";
        try (RosterProcess first = RosterProcess.startOn(port);
                ExternalProgram consumers = ExternalProgram.java(
                        "test-classes", version.jars(), NacosConsumersProgram.class.getName(), "127.0.0.1:" + port)) {
            try (RosterClient provider = first.client().build()) {
                provider.registerInstance("orders", IP, 1);
                provider.registerInstance("orders", IP, 2);
                consumers.writeLine("listens listener");
                consumers.writeLine("selects selector " + LATE_REDO_MS);
                awaitList(consumers, "[1, 2]", "listener", "selector");
                first.kill();
            }
            try (RosterProcess second = startWithoutSnapshot();
                    RosterClient provider = second.client().build()) {
                await().atMost(Timeouts.EVENT).until(() -> subscribers(second) == 2);
                awaitList(consumers, selected, "selector");
                provider.registerInstance("orders", IP, 1);
                consumers.writeLine("listens newcomer");
                awaitList(consumers, "[1]", "newcomer");
                provider.registerInstance("orders", IP, 2);
                provider.registerInstance("orders", IP, 3);

                await().during(PUSH_TIME)
                        .atMost(Timeouts.EVENT)
                        .untilAsserted(
                                () -> assertThat(lists(consumers, "selector")).endsWith(selected));
                var unused = operate(
                        second, operator -> operator.endStartupGrace(EndStartupGraceRequest.getDefaultInstance()));

                awaitList(consumers, "[1, 2, 3]", "listener", "selector", "newcomer");
                assertThat(lists(consumers, "listener")).containsExactly("[1, 2]", "[1, 2, 3]");
                assertThat(lists(consumers, "selector")).containsOnly("[1, 2]", selected, "[1, 2, 3]");
            }
        }
    }

    /** The empty file is that of a downgrade. Without it, an empty data directory counts as a first start. */
    private RosterProcess startWithoutSnapshot() throws IOException {
        Files.createFile(folder.resolve("registry.snapshot.outdated"));
        return RosterProcess.startOn(port, "--data-dir=" + folder, "--startup-grace=600000");
    }

    private static void awaitList(ExternalProgram consumers, String ports, String... names) {
        for (String name : names) {
            await().atMost(Timeouts.PROCESS)
                    .untilAsserted(() -> assertThat(lists(consumers, name))
                            .as("%s", consumers)
                            .endsWith(ports));
        }
    }

    private static List<String> lists(ExternalProgram consumers, String name) {
        return consumers.output().stream()
                .filter(line -> line.startsWith(name + " ["))
                .map(line -> line.substring(name.length() + 1))
                .toList();
    }

    private static int subscribers(RosterProcess server) {
        ListSubscribersRequest request = ListSubscribersRequest.newBuilder()
                .setService(ServiceRef.newBuilder().setName("orders"))
                .build();
        return operate(server, operator -> operator.listSubscribers(request)).getSubscribersCount();
    }

    private static <T> T operate(RosterProcess server, Function<OperatorGrpc.OperatorBlockingStub, T> call) {
        ManagedChannel channel = Access.open().channel(server.grpcPort()).build();
        try {
            return call.apply(OperatorGrpc.newBlockingStub(channel));
        } finally {
            channel.shutdownNow();
        }
    }
}
