// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.admin.drain.Deregistrations.Result;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.Tombstone;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.fixture.InstanceText;
import io.roster.server.fixture.StreamClient;
import io.roster.server.fixture.TestNode;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a deregistration does to another client's registration of its address. That client is at member 0. */
class OlderRegistrationsTest {

    private static final String ADDRESS = "127.0.0.1:80";
    private static final long GRACE_MS = 60_000;

    /** The other members know by then that a client is missing. */
    private static final long REPORTED_MS = 2_000;

    private final TestCluster cluster = new TestCluster(3, new Random(1));

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void thatOfAMissingClientEndsUntilTheClientReturns(int member) {
        StreamClient older = register();
        older.losesStream();

        registerAndDeregisterAt(member);
        assertAllList(List.of());

        // A missing client without registrations ends, so it returns with a new session.
        cluster.node(2).provider("returned").repeats("s", InstanceText.at(ADDRESS));
        assertAllList(List.of(ADDRESS));
    }

    @Test
    void aStandaloneServerEndsItToo() {
        TestNode node = TestNode.withOneLoop();
        StreamClient older = node.provider("older", GRACE_MS);
        older.registers("s", ADDRESS);
        node.settle();
        older.losesStream();
        StreamClient next = node.provider("next");
        next.registers("s", ADDRESS);

        next.deregisters("s", ADDRESS);
        node.settle();

        assertThat(node.list("s")).isEmpty();
    }

    @Test
    void itEndsInAnyClusterAndSpellingButNotInAnotherService() {
        StreamClient older = cluster.node(0).provider("older", GRACE_MS);
        older.registers("s", new Instance(new InstanceKey("Host-1", 80, "east"), 1, true, true, Map.of()));
        older.registers("t", "host-1:80");
        cluster.settle();
        older.losesStream();
        StreamClient next = cluster.node(1).provider("next");
        next.registers("s", "host-1:80");

        next.deregisters("s", "host-1:80");

        assertAllList(List.of());
        assertThat(cluster.node(1).list("t")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void thatOfAConnectedClientStaysAndKeepsItsGracePeriod(int member) {
        StreamClient older = register();

        registerAndDeregisterAt(member);
        assertAllList(List.of(ADDRESS));
        assertThat(older.isEnding()).isFalse();

        older.losesStream();
        assertAllList(List.of(ADDRESS));
    }

    @Test
    void aClientThatHasJustReturnedKeepsIt() {
        StreamClient older = register();
        older.losesStream();
        cluster.pass(REPORTED_MS);
        StreamClient next = cluster.node(1).provider("next");
        next.registers("s", ADDRESS);
        cluster.settle();
        older.movesTo(cluster.node(0), 2);
        cluster.node(0).settle();

        next.deregisters("s", ADDRESS);
        cluster.node(1).settle();

        assertAllList(List.of(ADDRESS));
    }

    @Test
    void aNewerRegistrationKeepsItsGracePeriod() {
        StreamClient older = register();
        StreamClient newer = cluster.node(1).provider("newer", GRACE_MS);
        newer.registers("s", ADDRESS);
        cluster.settle();
        newer.losesStream();
        cluster.settle();

        older.deregisters("s", ADDRESS);

        assertAllList(List.of(ADDRESS));
    }

    @Test
    void aLeaseEndsOnlyAfterItsHeartbeatsHaveTimedOut() {
        cluster.node(0).beater("older").registers("s", ADDRESS);
        cluster.settle();
        registerAndDeregisterAt(1);
        assertAllList(List.of(ADDRESS));
        cluster.pass(21_000);
        assertThat(cluster.node(0).instances("s"))
                .extracting(Instance::isHealthy)
                .containsExactly(false);

        registerAndDeregisterAt(1);

        assertAllList(List.of());
    }

    @Test
    void aMemberThatWasCutOffDoesNotBringItBack() {
        register().losesStream();
        cluster.settle();
        cluster.cut(0, 1, true);
        cluster.cut(0, 2, true);
        registerAndDeregisterAt(1);
        cluster.pass(1_000);

        cluster.cut(0, 1, false);
        cluster.cut(0, 2, false);
        cluster.pass(5_000);

        assertAllList(List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void anAddressWithoutALeaseCanBeDeregisteredOnceItsClientIsMissing(int member) {
        StreamClient client = register();
        assertThat(deregisterAddressAt(member)).isFalse();
        assertAllList(List.of(ADDRESS));
        client.losesStream();
        cluster.pass(REPORTED_MS);

        assertThat(deregisterAddressAt(member)).isTrue();

        assertAllList(List.of());
    }

    /** The replica arrives after the request, and does not say yet that the connection has ended. */
    @Test
    void aNacosClientEndsTheRegistrationThatItsEarlierConnectionHasJustMade() {
        StreamClient earlier = cluster.node(0).providerWithoutSession("earlier", GRACE_MS);
        earlier.registers("s", ADDRESS);
        cluster.node(0).settle();
        earlier.losesStream();

        CompletableFuture<Result> response =
                LeaseRequests.deregister(cluster, 1, "s", new ClaimKey(Tombstone.ABANDONED, InstanceText.key(ADDRESS)));
        cluster.node(1).settle();

        assertAllList(List.of());
        assertThat(response).isCompleted();
    }

    private StreamClient register() {
        StreamClient older = cluster.node(0).provider("older", GRACE_MS);
        older.registers("s", ADDRESS);
        cluster.pass(2_000);
        return older;
    }

    private void registerAndDeregisterAt(int member) {
        StreamClient next = cluster.node(member)
                .provider("next-" + cluster.node(member).loops().nowMs());
        next.registers("s", ADDRESS);
        cluster.settle();
        next.deregisters("s", ADDRESS);
    }

    private boolean deregisterAddressAt(int member) {
        CompletableFuture<Result> response = LeaseRequests.deregister(cluster, member, "s", ADDRESS);
        cluster.node(member).settle();
        cluster.runUntil(response::isDone);
        return response.join().outcome().isApplied();
    }

    private void assertAllList(List<String> expected) {
        cluster.pass(1_000);
        assertThat(IntStream.range(0, cluster.size())
                        .mapToObj(member -> cluster.node(member).list("s")))
                .containsOnly(expected);
    }
}
