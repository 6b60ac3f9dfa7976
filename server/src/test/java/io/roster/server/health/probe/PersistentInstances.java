// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import static io.roster.server.fixture.InstanceText.at;
import static io.roster.server.fixture.InstanceText.key;
import static io.roster.server.fixture.InstanceText.service;

import io.roster.server.client.IpPortBasedClient;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.command.DurableChange;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.TestNode;
import io.roster.server.outcome.Ack;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Persistent instances without a disk. */
final class PersistentInstances implements CommandExecutor {

    private final TestNode node;
    private final List<Boolean> storedHealth = new ArrayList<>();

    PersistentInstances(TestNode node) {
        this.node = node;
    }

    void register(String service, String address) {
        register(service, at(address));
    }

    void register(String service, Instance instance) {
        put(service(service), instance.asPersistent(), Ack.ignored());
        node.settle();
    }

    private void put(ServiceName service, Instance instance, Ack<@Nullable Void> done) {
        InstanceKey key = instance.key();
        IpPortBasedClient owner = node.clients()
                .persistent(
                        IpPortBasedClient.idOfPersistent(key.ip(), key.port(), ""),
                        node.loops().nowMs());
        node.registry()
                .applyDurable(
                        service,
                        new DurableChange(
                                null,
                                List.of(instance),
                                unused -> owner,
                                List.of(),
                                Map.of(),
                                Set.of(),
                                Map.of(),
                                Map.of()),
                        done);
    }

    @Override
    @SuppressWarnings("unchecked") // SetHealth returns nothing.
    public <T extends @Nullable Object> void execute(RegistryCommand<T> command, long requestKey, Ack<T> ack) {
        if (command instanceof SetHealth set) {
            storedHealth.add(set.isHealthy());
            Instance present = Objects.requireNonNull(node.registry()
                    .snapshot(set.service())
                    .find(key(set.key().ip() + ':' + set.key().port())));
            put(set.service(), present.withHealthy(set.isHealthy()), (Ack<@Nullable Void>) (Ack<?>) ack);
        } else {
            node.commands().write(command, ack);
        }
    }

    /** The changes of health that were written, in their order. */
    List<Boolean> storedHealth() {
        return storedHealth;
    }
}
