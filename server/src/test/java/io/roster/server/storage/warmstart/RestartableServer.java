// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import io.roster.proto.storage.v1.Record;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.client.ClientStream;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.EarlierState;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.client.PrincipalQuota;
import io.roster.server.client.SessionHash;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.core.report.OverrideView;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServiceRecord;
import io.roster.server.health.probe.CheckSettings;
import io.roster.server.node.NodeSettings;
import io.roster.server.node.RegistryNode;
import io.roster.server.storage.raft.DurableCommands;
import io.roster.server.storage.raft.DurableStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RegistryNode} without protocols that can be restarted with its saved state. Its commands run at once, on the
 * thread of the test.
 */
final class RestartableServer {

    static final long RETURN_MS = 10_000;
    private static final AtomicLong EPOCHS = new AtomicLong();

    final SelfTurningLoop loop = new SelfTurningLoop();
    final Registry registry;
    final ClientManager clients;
    final DurableCommands commands;

    RestartableServer() {
        this(Limits.DEFAULT);
    }

    RestartableServer(Limits limits) {
        this(limits, Collections.emptyIterator());
    }

    RestartableServer(Limits limits, Iterator<Record> records) {
        this(limits, records, 0, 10_000);
    }

    /**
     * A server that starts with saved records.
     *
     * @param minReturnMs how long their clients have to return at least
     */
    RestartableServer(Limits limits, Iterator<Record> records, long minReturnMs, int maxClients) {
        this(limits, minReturnMs, maxClients, server -> {
            WarmStart start = new WarmStart(server.registry, server.commands, server.clients, server.loop);
            records.forEachRemaining(start::restore);
            start.finish();
        });
    }

    RestartableServer(Limits limits, long minReturnMs, int maxClients, Consumer<RestartableServer> restore) {
        NodeSettings settings = new NodeSettings(
                limits,
                maxClients,
                PrincipalQuota.NONE,
                RETURN_MS,
                600_000,
                minReturnMs,
                RETURN_MS,
                5_000,
                true,
                CheckSettings.DEFAULT,
                0,
                TrafficSettings.NONE);
        RegistryNode node = new RegistryNode(List.of(loop, loop), settings, EPOCHS.incrementAndGet(), () -> 0);
        registry = node.registry();
        clients = node.clients();
        commands = new DurableCommands(DurableStore.inMemory(registry, clients), registry, PrincipalQuota.NONE);
        restore.accept(this);
        node.start(EarlierState.RESTORED);
        commands.expireOverrides(settings.healthCheckPeriodMs(), () -> true);
    }

    /** Starts another server with the state of this one. */
    RestartableServer restart() {
        return new RestartableServer(Limits.DEFAULT, records());
    }

    Iterator<Record> records() {
        return Iterators.concat(RecordWriter.records(services()), commands.unsaved());
    }

    List<ServiceRecord> services() {
        return registry.records().join();
    }

    static ServiceName service(String name) {
        return new ServiceName("public", "DEFAULT_GROUP", name);
    }

    static SessionHash session(String id) {
        return SessionHash.of(id.getBytes(StandardCharsets.UTF_8));
    }

    static ClientInfo info(String app) {
        return new ClientInfo("native", "10.9.9.9:" + app.length(), app, "sdk 1", Map.of("zone", "a"), 1_234);
    }

    ConnectionBasedClient stream(String id) {
        ConnectionBasedClient client =
                new ConnectionBasedClient(id, info(id), loop.nowMs(), session(id), then -> then.run(), 3_000);
        assertThat(clients.open(client)).isTrue();
        return client;
    }

    ConnectionBasedClient client(String id) {
        return (ConnectionBasedClient) Objects.requireNonNull(clients.find(id));
    }

    @Nullable
    ConnectionBasedClient returns(String id, ClientStream holder) {
        return clients.takeOver(session(id), holder, info(id), 3_000, () -> {});
    }

    void registers(ConnectionBasedClient client, String service, Instance instance) {
        register(service, new RegistrationRequest(client, instance, null));
    }

    void registers(String service, Instance instance) {
        IpPortBasedClient client = Objects.requireNonNull(clients.ipPort(
                instance.key().ip() + ':' + instance.key().port() + "#true", info("beats"), loop.nowMs()));
        register(service, new RegistrationRequest(client, instance, new Lease(loop.nowMs())));
    }

    private void register(String service, RegistrationRequest offer) {
        execute(new RegisterInstances(service(service), List.of(offer)));
    }

    /** Executes a command, which must not be refused. */
    <T extends @Nullable Object> void execute(RegistryCommand<T> command) {
        commands.write(command, outcome -> assertThat(outcome.refusal()).isNull());
    }

    /** Returns the state that a restart keeps, as text by service. */
    Map<String, List<String>> savedState() {
        Map<String, List<String>> words = new TreeMap<>();
        for (ServiceName name : (Iterable<ServiceName>) () -> registry.names(null, null, null)) {
            List<String> lines = new ArrayList<>();
            lines.add(registry.settings(name).withRevision(0).toString());
            registry.overrides().join().stream()
                    .filter(view -> view.service().equals(name))
                    .map(OverrideView::toString)
                    .sorted()
                    .forEach(lines::add);
            registry.claims(name).join().stream()
                    .map(ClaimView::registration)
                    .map(claim -> claim.instance().key() + " of " + claim.client() + " "
                            + claim.client().info() + " "
                            + claim.client().getClass().getSimpleName() + " "
                            + claim.instance()
                            + (claim.client() instanceof ConnectionBasedClient stream
                                    ? " " + stream.session() + " " + stream.gracePeriodMs()
                                    : ""))
                    .sorted()
                    .forEach(lines::add);
            lines.add(registry.snapshot(name).all().instances().toString());
            words.put(name.toString(), lines);
        }
        return words;
    }

    List<String> list(String service) {
        return registry.snapshot(service(service)).all().instances().stream()
                .map(instance -> instance.key().ip())
                .toList();
    }

    long revision(String service) {
        return registry.snapshot(service(service)).revision();
    }
}
