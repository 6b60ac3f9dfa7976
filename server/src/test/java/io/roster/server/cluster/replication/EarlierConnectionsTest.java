// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Instance;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What becomes of the registration of a Nacos client's earlier connection when its next one ends. The earlier one is at
 * member 0, and each test's parameter is the member of the next one.
 */
class EarlierConnectionsTest {

    private static final String ADDRESS = "127.0.0.1:80";
    private static final long GRACE_MS = 60_000;
    private static final Instance DISABLED = new Instance(InstanceText.key(ADDRESS), 1, false, true, Map.of());

    private final TestCluster cluster = new TestCluster(3, new Random(1));

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void itLeavesWithAShutdown(int member) {
        register().losesStream();

        registerAt(member, InstanceText.at(ADDRESS)).leaves();

        assertAllList(List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void itsOutdatedValuesDoNotReturnWhenTheNextConnectionBreaks(int member) {
        register().losesStream();

        registerAt(member, DISABLED).disconnects();

        assertAllList(List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void withTheSameValuesItBridgesAFailedReconnect(int member) {
        register().losesStream();

        registerAt(member, InstanceText.at(ADDRESS)).disconnects();

        assertAllList(List.of(ADDRESS));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aConnectedClientKeepsTheAddressThatItShares(int member) {
        register();

        registerAt(member, DISABLED).leaves();

        assertAllList(List.of(ADDRESS));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLateShutdownOfTheEarlierConnectionLeavesTheNextOneItsGracePeriod(int member) {
        StreamClient earlier = register();
        StreamClient next = cluster.node(member).providerWithoutSession("next", GRACE_MS);
        next.registers("s", ADDRESS);
        cluster.settle();
        next.losesStream();
        cluster.pass(1_000);

        earlier.leaves();

        assertAllList(List.of(ADDRESS));
    }

    private StreamClient register() {
        StreamClient earlier = cluster.node(0).providerWithoutSession("earlier", GRACE_MS);
        earlier.registers("s", ADDRESS);
        cluster.pass(2_000);
        return earlier;
    }

    private StreamClient registerAt(int member, Instance instance) {
        StreamClient next = cluster.node(member).providerWithoutSession("next");
        next.registers("s", instance);
        cluster.pass(1_000);
        return next;
    }

    private void assertAllList(List<String> expected) {
        cluster.pass(1_000);
        assertThat(IntStream.range(0, cluster.size())
                        .mapToObj(member -> cluster.node(member).list("s")))
                .containsOnly(expected);
    }
}
