// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Limits;
import io.roster.server.core.model.RegistryBudgets;
import io.roster.server.loop.ManualLoops;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientManagerTest {

    private static final ClientInfo INFO = new ClientInfo("test", "127.0.0.1:1", "", "", Map.of(), 0);

    private final ManualLoops loops = new ManualLoops(1);
    private final List<String> released = new ArrayList<>();
    private final ClientManager clients = new ClientManager(
            3,
            (client, departure) -> released.add(client + " " + departure),
            (client, absence, graceMs, message) -> {},
            new PauseDetector(List.of(), 0),
            new PrincipalUsages(new PrincipalQuota(2, 100, 100, 1_000), RegistryBudgets.of(Limits.DEFAULT)),
            () -> 0);

    @Test
    void thePrincipalOfTooManyClientsGetsNoMoreAndOthersDo() {
        ClientInfo auditor = new ClientInfo("test", "127.0.0.1:1", "auditor", "", "", Map.of(), 0);
        ConnectionBasedClient first = new ConnectionBasedClient("a", auditor, 0);
        assertThat(clients.open(first)).isTrue();
        assertThat(clients.ipPort("10.0.0.1:80#true", auditor, 0)).isNotNull();
        assertThat(clients.open(new ConnectionBasedClient("b", auditor, 0))).isFalse();
        assertThat(clients.ipPort("10.0.0.2:80#true", auditor, 0)).isNull();
        assertThat(clients.open(new ConnectionBasedClient("c", INFO, 0))).isTrue();
        clients.close(first, CloseReason.GRACEFUL, "the test closes it");
        assertThat(clients.open(new ConnectionBasedClient("b", auditor, 0))).isTrue();
        assertThat(clients.usages().largest(10, Set.of()))
                .singleElement()
                .satisfies(usage -> assertThat(usage.clients()).isEqualTo(2));
    }

    /** Nacos clients send their token with the first request, after they have connected. */
    @Test
    void aClientThatAuthenticatesLaterCountsToItsPrincipal() {
        ConnectionBasedClient client = new ConnectionBasedClient("a", INFO, 0);
        clients.open(client);
        client.add(new Claim(), 0);
        clients.usages().identify(client, "auditor");
        clients.usages().identify(client, "developer");
        assertThat(clients.usages().largest(10, Set.of())).singleElement().satisfies(usage -> {
            assertThat(usage.principal()).isEqualTo("auditor");
            assertThat(usage.registrations()).isEqualTo(1);
        });
        clients.close(client, CloseReason.GRACEFUL, "the test closes it");
        assertThat(clients.usages().largest(10, Set.of()))
                .extracting(PrincipalUsage::clients)
                .containsExactly(0L);
    }

    @Test
    void anAddressCountsToThePrincipalThatHasRegisteredItLast() {
        ClientInfo auditor = new ClientInfo("test", "127.0.0.1:1", "auditor", "", "", Map.of(), 0);
        IpPortBasedClient client = Objects.requireNonNull(clients.ipPort("10.0.0.1:80#true", auditor, 0));
        client.add(new Claim(), 0);
        clients.usages().assign(client, "developer");
        assertThat(clients.usages().largest(10, Set.of()))
                .extracting(usage -> usage.principal() + ' ' + usage.clients() + ' ' + usage.registrations())
                .containsExactlyInAnyOrder("auditor 0 0", "developer 1 1");
    }

    @Test
    void concurrentRequestsForAnAddressCountOneClient() throws Exception {
        ClientInfo auditor = new ClientInfo("test", "127.0.0.1:1", "auditor", "", "", Map.of(), 0);
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            for (int i = 0; i < 2_000; i++) {
                String id = "10.0.0.1:" + i + "#true";
                CyclicBarrier start = new CyclicBarrier(2);
                List<Future<?>> both = new ArrayList<>();
                for (int j = 0; j < 2; j++) {
                    both.add(threads.submit(() -> {
                        start.await();
                        return clients.ipPort(id, auditor, 0);
                    }));
                }
                for (Future<?> each : both) {
                    each.get();
                }
                clients.close(Objects.requireNonNull(clients.find(id)), CloseReason.GRACEFUL, "the test closes it");
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(clients.usages().largest(10, Set.of()))
                .extracting(PrincipalUsage::clients)
                .containsExactly(0L);
    }

    @Test
    void requestsOverTheRateOfAPrincipalAreDelayed() {
        PrincipalUsage usage =
                new PrincipalUsage("auditor", new PrincipalQuota(1, 1, 1, 1_000), RegistryBudgets.of(Limits.DEFAULT));
        assertThat(usage.requestDelayNanos(1_000, 0))
                .as("a burst of one second")
                .isZero();
        assertThat(usage.requestDelayNanos(500, 0)).isEqualTo(500_000_000);
        assertThat(usage.requestDelayNanos(0, 1_000_000_000)).isZero();
    }

    @Test
    void aClientIsClosedOnceWithItsFirstReason() {
        ConnectionBasedClient client = new ConnectionBasedClient("a", INFO, 0);
        assertThat(clients.open(client)).isTrue();
        clients.close(client, CloseReason.GRACEFUL, "the client closed its stream");
        clients.close(client, CloseReason.LOST, "its stream broke");
        assertThat(released).containsExactly("a GRACEFUL");
        assertThat(clients.find("a")).isNull();
    }

    @Test
    void aLateCloseDoesNotAffectANewClientWithTheSameId() {
        ConnectionBasedClient former = new ConnectionBasedClient("a", INFO, 0);
        ConnectionBasedClient successor = new ConnectionBasedClient("a", INFO, 0);
        clients.open(former);
        clients.close(former, CloseReason.LOST, "gone");
        clients.open(successor);
        clients.close(former, CloseReason.LOST, "gone again");
        assertThat(clients.find("a")).isSameAs(successor);
    }

    @Test
    void twoOpenClientsCannotHaveTheSameId() {
        assertThat(clients.open(new ConnectionBasedClient("a", INFO, 0))).isTrue();
        assertThat(clients.open(new ConnectionBasedClient("a", INFO, 0))).isFalse();
    }

    @Test
    void theNumberOfClientsIsLimited() {
        clients.open(new ConnectionBasedClient("a", INFO, 0));
        clients.open(new ConnectionBasedClient("b", INFO, 0));
        assertThat(clients.ipPort("10.0.0.1:80#true", INFO, 0)).isNotNull();
        assertThat(clients.open(new ConnectionBasedClient("c", INFO, 0))).isFalse();
        assertThat(clients.ipPort("10.0.0.2:80#true", INFO, 0)).isNull();
        assertThat(clients.ipPort("10.0.0.1:80#true", INFO, 0)).isNotNull();
        assertThat(clients.count()).isEqualTo(3);
    }

    @Test
    void callsForOneAddressShareOneClient() {
        Client client = clients.ipPort("10.0.0.1:80#true", INFO, 0);
        assertThat(clients.ipPort("10.0.0.1:80#true", INFO, 5)).isSameAs(client);
        assertThat(clients.find("10.0.0.1:80#true"))
                .isSameAs(client)
                .satisfies(found ->
                        assertThat(found == null ? -1 : found.lastActiveMs()).isEqualTo(5));
    }

    @Test
    void anIdleAddressWithoutRegistrationsIsRemoved() {
        clients.ipPort("10.0.0.1:80#true", INFO, 0);
        clients.removeIdleAddresses(ClientManager.IDLE_MS - 1);
        assertThat(clients.count()).isEqualTo(1);
        clients.removeIdleAddresses(ClientManager.IDLE_MS);
        assertThat(clients.count()).isZero();
    }

    @Test
    void anIdleAddressWithRegistrationsIsKept() {
        IpPortBasedClient client = clients.ipPort("10.0.0.1:80#true", INFO, 0);
        ClientRegistration registration = new Claim();
        assertThat(client == null ? null : client.add(registration, 0)).isEqualTo(true);
        clients.removeIdleAddresses(1_000_000);
        assertThat(clients.count()).isEqualTo(1);
    }

    @Test
    void anIdleStreamIsKept() {
        clients.open(new ConnectionBasedClient("a", INFO, 0));
        clients.removeIdleAddresses(1_000_000);
        assertThat(clients.count()).isEqualTo(1);
    }

    @Test
    void aRemovedAddressRefusesRegistrationsAndItsSuccessorAcceptsThem() {
        IpPortBasedClient former = clients.ipPort("10.0.0.1:80#true", INFO, 0);
        clients.removeIdleAddresses(ClientManager.IDLE_MS);
        IpPortBasedClient successor = clients.ipPort("10.0.0.1:80#true", INFO, 40_000);
        assertThat(former == null ? null : former.add(new Claim(), 0)).isEqualTo(false);
        assertThat(successor == null ? null : successor.add(new Claim(), 0)).isEqualTo(true);
    }

    @Test
    void idleAddressesAreRemovedInBatches() {
        ClientManager large = new ClientManager(
                100_000,
                (client, departure) -> {},
                (client, absence, graceMs, message) -> {},
                new PauseDetector(loops.all(), 10_000),
                new PrincipalUsages(PrincipalQuota.NONE, RegistryBudgets.of(Limits.DEFAULT)),
                loops::nowMs);
        for (int port = 1; port <= 5_000; port++) {
            large.ipPort("10.0.0.1:" + port, INFO, 0);
        }
        large.removeIdleAddresses(ClientManager.IDLE_MS);
        assertThat(large.count()).isEqualTo(3_000);
        large.removeIdleAddresses(ClientManager.IDLE_MS);
        large.removeIdleAddresses(ClientManager.IDLE_MS);
        assertThat(large.count()).isZero();
    }

    @Test
    void clientsAreListedInOrderOfTheirIds() {
        clients.open(new ConnectionBasedClient("b", INFO, 0));
        clients.open(new ConnectionBasedClient("c", INFO, 0));
        clients.open(new ConnectionBasedClient("a", INFO, 0));
        assertThat(clients.after("a")).extracting(Client::id).containsExactly("b", "c");
    }

    @Test
    void concurrentTakeoversLeaveTheClientWithExactlyOneStream() throws Exception {
        for (int round = 0; round < 300; round++) {
            SessionHash session = SessionHash.of(clients.newSession());
            Stream first = new Stream();
            ConnectionBasedClient client = new ConnectionBasedClient("a", INFO, 0, session, first, 5_000);
            client.add(new Claim(), 0);
            clients.open(client);
            List<Stream> streams = List.of(new Stream(), new Stream(), new Stream());
            List<Thread> threads = new ArrayList<>();
            threads.add(new Thread(() -> clients.gracePeriods().onStreamLost(client, first, loops.get(0), "broke")));
            streams.forEach(stream -> threads.add(new Thread(() -> {
                stream.has = clients.takeOver(session, stream, INFO, 5_000, stream.alone::countDown) == client;
            })));
            threads.forEach(Thread::start);
            for (Thread thread : threads) {
                thread.join();
            }
            assertThat(streams).allMatch(stream -> stream.has);
            assertThat(streams.stream().filter(stream -> !stream.gaveWay)).hasSize(1);
            for (Stream stream : streams) {
                assertThat(stream.alone.await(1, TimeUnit.MINUTES)).isTrue();
            }
            assertThat(client.disconnectedAtMs()).isNull();
            loops.advance(10_000);
            assertThat(clients.find("a")).isSameAs(client);
            clients.close(client, CloseReason.GRACEFUL, "end of the round");
            assertThat(loops.get(0).timers()).isZero();
        }
    }

    /** A registration without content. */
    private static final class Claim extends ClientRegistration {
        Claim() {
            super(0);
        }
    }

    /** A stream that hands its client over at once. */
    private static final class Stream implements ClientStream {

        private final CountDownLatch alone = new CountDownLatch(1);
        private volatile boolean has;
        private volatile boolean gaveWay;

        @Override
        public void handOver(Runnable then) {
            gaveWay = true;
            then.run();
        }
    }
}
