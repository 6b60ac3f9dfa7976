// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.roster.client.RosterClient;
import io.roster.proto.v1.AckLevel;
import io.roster.proto.v1.ServiceSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Three servers with proxies between them, and clients whose instances and subscriptions stay all the time. Used by one
 * thread.
 */
final class ClusterUnderTest implements AutoCloseable {

    static final int SIZE = 3;

    /** The service of all clients. */
    static final String SERVICE = "orders";

    private static final int PROVIDERS = 12;

    /** The time between two durable changes of a client. Without it, the disk would be busy all the time. */
    private static final long DURABLE_PAUSE_MS = 10;

    private final ClusterProcesses processes;
    private final List<MemberCalls> calls;
    private final DurableWriters durable;
    private final ExpectedInstances expected = new ExpectedInstances();
    private final List<RosterClient> providers = new ArrayList<>();
    private final List<RosterClient> consumers = new ArrayList<>();
    private int addresses;

    /**
     * Starts the servers.
     *
     * @param environment environment variables of all servers
     * @param settings settings of all servers
     */
    ClusterUnderTest(Random random, Map<String, String> environment, String... settings) {
        processes = new ClusterProcesses(SIZE, true, environment, settings);
        calls = processes.ports().stream()
                .map(port -> new MemberCalls(port + 1_000))
                .toList();
        durable = new DurableWriters(processes.ports(), random, DURABLE_PAUSE_MS);
    }

    /** Starts the clients. All servers have their instances then. */
    void startClients() {
        for (int i = 0; i < PROVIDERS; i++) {
            RosterClient provider = client();
            providers.add(provider);
            provider.registerInstance(SERVICE, "10.0.0." + i, 80);
            expected.living().add("10.0.0." + i);
        }
        for (int i = 0; i < SIZE; i++) {
            RosterClient consumer = client(i);
            consumers.add(consumer);
            await().atMost(Timeouts.EVENT)
                    .until(() -> SubscribedList.addresses(consumer.getAllInstances(SERVICE))
                            .equals(expected.living()));
            new SubscribedList("subscriber " + i, expected).subscribe(consumer, SERVICE);
        }
    }

    ClusterProcesses processes() {
        return processes;
    }

    /** Single calls to each server. */
    List<MemberCalls> calls() {
        return calls;
    }

    DurableWriters durable() {
        return durable;
    }

    ExpectedInstances expected() {
        return expected;
    }

    /** Clients on all servers; each has registered an instance. */
    List<RosterClient> providers() {
        return providers;
    }

    /** A client of any server. */
    RosterClient client() {
        return client(processes.ports());
    }

    /** A client of one server. If that ends, the client connects to another one. */
    RosterClient client(int server) {
        return client(List.of(processes.ports().get(server)));
    }

    private static RosterClient client(List<Integer> ports) {
        return RosterClient.builder()
                .servers(ports.stream()
                        .map(port -> "127.0.0.1:" + (port + 1_000))
                        .toArray(String[]::new))
                .timeout(Timeouts.EVENT)
                .build();
    }

    /** An address that no instance has had yet. */
    String newAddress() {
        addresses++;
        return "10.9." + addresses / 250 + '.' + (addresses % 250 + 1);
    }

    /**
     * Registers a new instance without heartbeats, and returns its address when all servers have acknowledged it. If a
     * member is late, as on a busy machine, the server responds that the client should repeat the request.
     */
    String registerOnAll(int server) {
        String address = newAddress();
        await().atMost(Timeouts.EVENT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(
                        failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE)
                .untilAsserted(() -> calls.get(server).register(SERVICE, address, AckLevel.ACK_LEVEL_ALL));
        return address;
    }

    /** An instance that all servers have acknowledged is listed by all. */
    void checkAcknowledgement(int server) {
        String address = registerOnAll(server);
        for (MemberCalls each : calls) {
            assertThat(each.addresses(SERVICE))
                    .as("acknowledged by server %d", server)
                    .contains(address);
        }
    }

    boolean haveAllTheSameLists() {
        Set<Long> digests = calls.stream()
                .map(server -> server.service(SERVICE))
                .map(ServiceSummary::getDigest)
                .collect(Collectors.toSet());
        return digests.size() == 1 && calls.get(0).addresses(SERVICE).containsAll(expected.living());
    }

    /** The programs of all instances end. Nothing may be left. */
    void checkTheEnd() {
        expected.living().clear();
        providers.forEach(RosterClient::close);
        await().atMost(Timeouts.PROCESS)
                .ignoreExceptions()
                .until(() -> calls.stream()
                        .allMatch(server -> server.addresses(SERVICE).isEmpty()));
    }

    /** Prints the latest output of the servers. */
    void printOutput() {
        for (int i = 0; i < SIZE; i++) {
            List<String> output = processes.server(i).output();
            System.out.println("server " + i + ":");
            output.subList(Math.max(0, output.size() - 100), output.size()).forEach(System.out::println);
        }
    }

    @Override
    public void close() {
        providers.forEach(RosterClient::close);
        consumers.forEach(RosterClient::close);
        durable.close();
        calls.forEach(MemberCalls::close);
        processes.close();
    }
}
