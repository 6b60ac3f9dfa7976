// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.server.protocol.roster.ClientMessages.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.HeartbeatRequest;
import io.roster.proto.v1.HeldRemovals;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListHeldRemovalsRequest;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.RemoveOverrideRequest;
import io.roster.proto.v1.ResolveHeldRemovalsRequest;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.fixture.TestLimits;
import io.roster.server.fixture.TestNode;
import io.roster.server.storage.warmstart.RestoredNode;
import io.roster.server.transcript.Commands;
import io.roster.server.transcript.TranscriptServer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs transcripts with clients of the native protocol. A client connects when a transcript first names it. */
public final class NativeTranscriptServer implements TranscriptServer {

    private static final long STARTUP_GRACE_MS = 10_000;
    private static final long LONGER_THAN_ANY_TIMEOUT_MS = 600_000;

    private final Commands commands = new Commands();
    private final Map<String, TranscriptClient> clients = new LinkedHashMap<>();

    /** The results of calls that need no stream. */
    private final List<String> results = new ArrayList<>();

    private NativeWireServer server = new NativeWireServer(new TestNode(2, NativeWireServer.LIMITS));
    private long epoch = TestNode.EPOCH;

    public NativeTranscriptServer() {
        commands.add("after SECONDS s", v -> server.node().advance(Commands.millis(v.get(0))))
                .add(
                        "the server process pauses for SECONDS s",
                        v -> server.node().loops().freeze(Commands.millis(v.get(0))))
                .add("the server starts with self-preservation for NUMBER or more instances", v -> {
                    SelfPreservationLimits small = new SelfPreservationLimits(0.5, Integer.parseInt(v.get(0)), 60_000);
                    start(new TestNode(2, TestLimits.with(small)));
                })
                .add("the server restarts with its saved state", v -> restart(true))
                .add("the server restarts without saved state", v -> restart(false))
                .add("list SERVICE", v -> results.add("the list of " + v.get(0) + ": " + list(v.get(0))));
        addOperatorCommands();
        addHeartbeatCommands();
        addStreamCommands();
    }

    private void addOperatorCommands() {
        commands.add(
                        "operator: disable SERVICE ADDRESS",
                        v -> server.call(
                                OperatorGrpc.getSetOverrideMethod(),
                                SetOverrideRequest.newBuilder()
                                        .setService(service(v.get(0)))
                                        .setInstance(InstanceWords.key(v.get(1)))
                                        .setEnabled(false)
                                        .build()))
                .add(
                        "operator: remove the override of SERVICE ADDRESS",
                        v -> server.call(
                                OperatorGrpc.getRemoveOverrideMethod(),
                                RemoveOverrideRequest.newBuilder()
                                        .setService(service(v.get(0)))
                                        .setInstance(InstanceWords.key(v.get(1)))
                                        .build()))
                .add("operator: show held removals", v -> showHeldRemovals())
                .add(
                        "operator: remove the held instances of SERVICE",
                        v -> resolve(v.get(0), ResolveHeldRemovalsRequest.Decision.DECISION_REMOVE))
                .add(
                        "operator: keep the held instances of SERVICE",
                        v -> resolve(v.get(0), ResolveHeldRemovalsRequest.Decision.DECISION_KEEP));
    }

    private void addHeartbeatCommands() {
        commands.add(
                        "CLIENT: register with heartbeats SERVICE ADDRESS",
                        v -> server.call(
                                RegistryGrpc.getRegisterInstanceMethod(),
                                RegisterInstanceRequest.newBuilder()
                                        .setService(service(v.get(1)))
                                        .setInstance(InstanceWords.instance(v.get(2)))
                                        .build()))
                .add("CLIENT: send a heartbeat for SERVICE ADDRESS", v -> heartbeat(v.get(0), v.get(1), v.get(2)));
    }

    private void addStreamCommands() {
        commands.add(
                        "CLIENT: connect with a grace period of SECONDS s",
                        v -> client(v.get(0)).connect(server, Commands.millis(v.get(1))))
                .add("CLIENT: reconnect", v -> client(v.get(0)).reconnect(server))
                .add("CLIENT: connection breaks", v -> connected(v.get(0)).cancels())
                .add("CLIENT: disconnect", v -> connected(v.get(0)).halfCloses())
                .add(
                        "CLIENT: register SERVICE ADDRESS...",
                        v -> connected(v.get(0))
                                .request(ClientMessages.register(
                                        v.get(1),
                                        addresses(v.get(2))
                                                .map(InstanceWords::instance)
                                                .toArray(Instance.Builder[]::new))))
                .add(
                        "CLIENT: deregister SERVICE ADDRESS...",
                        v -> connected(v.get(0))
                                .request(ClientMessages.deregister(
                                        v.get(1),
                                        addresses(v.get(2))
                                                .map(InstanceWords::key)
                                                .toArray(InstanceKey[]::new))))
                .add("CLIENT: subscribe SERVICE", v -> {
                    TestStream stream = connected(v.get(0));
                    stream.request(client(v.get(0)).subscribe(v.get(1)));
                });
    }

    private static Stream<String> addresses(String words) {
        return Arrays.stream(words.split(" +"));
    }

    private TranscriptClient client(String name) {
        return clients.computeIfAbsent(name, TranscriptClient::new);
    }

    private TestStream connected(String name) {
        return client(name).stream(server);
    }

    private void start(TestNode node) {
        server.close();
        clients.values().forEach(TranscriptClient::forgetStream);
        server = new NativeWireServer(node);
    }

    private void restart(boolean withState) {
        TestNode former = server.node();
        epoch++;
        start(
                withState
                        ? RestoredNode.restore(former, NativeWireServer.LIMITS, STARTUP_GRACE_MS, epoch)
                        : new TestNode(2, NativeWireServer.LIMITS, STARTUP_GRACE_MS, epoch, node -> {}));
    }

    private String list(String service) {
        return InstanceWords.list(server.call(
                        RegistryGrpc.getListInstancesMethod(),
                        ListInstancesRequest.newBuilder()
                                .setService(service(service))
                                .build())
                .getInstancesList());
    }

    private void heartbeat(String client, String service, String address) {
        try {
            server.call(
                    RegistryGrpc.getHeartbeatMethod(),
                    HeartbeatRequest.newBuilder()
                            .setService(service(service))
                            .setInstance(InstanceWords.key(address))
                            .build());
        } catch (StatusRuntimeException refusal) {
            Status status = refusal.getStatus();
            results.add(client + " receives an error: " + status.getCode() + ": " + status.getDescription());
        }
    }

    private void showHeldRemovals() {
        List<HeldRemovals> services = server.call(
                        OperatorGrpc.getListHeldRemovalsMethod(), ListHeldRemovalsRequest.getDefaultInstance())
                .getHeldRemovalsList();
        for (HeldRemovals each : services) {
            results.add("operator receives " + each.getService().getName() + ": " + each.getExpected()
                    + " instances expected, " + each.getAlive() + " alive, " + each.getHeld() + " held"
                    + (each.getKept() ? ", kept by an operator" : ""));
        }
        if (services.isEmpty()) {
            results.add("operator receives: no held removals");
        }
    }

    private void resolve(String service, ResolveHeldRemovalsRequest.Decision decision) {
        server.call(
                OperatorGrpc.getResolveHeldRemovalsMethod(),
                ResolveHeldRemovalsRequest.newBuilder()
                        .setService(service(service))
                        .setDecision(decision)
                        .build());
    }

    @Override
    public Commands commands() {
        return commands;
    }

    @Override
    public List<String> received() {
        List<String> lines = new ArrayList<>(results);
        results.clear();
        clients.values().forEach(client -> lines.addAll(client.received()));
        return lines;
    }

    /** Closes all connections and checks that the server keeps nothing of the clients. */
    @Override
    public void close() {
        TestNode node = server.node();
        server.close();
        node.advance(LONGER_THAN_ANY_TIMEOUT_MS);
        assertThat(node.registry().stats().claims()).as("claims").isZero();
        assertThat(node.clients().count()).as("clients").isZero();
        assertThat(node.fanouts().subscriptionCount()).as("subscriptions").isZero();
    }
}
