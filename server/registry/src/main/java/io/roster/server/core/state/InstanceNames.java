// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.DurableCommand.EditMetadata;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceFacts;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.SlowStart;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the instance that a request means. Under an address rule it may name the registered or the listed address, and
 * applications on several hosts may have registered the same one. {@code from} is always the trusted address of the
 * request. Thread: any.
 */
public final class InstanceNames {
    private static final int MAX_NAMED = 5;

    private final Registry registry;

    InstanceNames(Registry registry) {
        this.registry = registry;
    }

    /** An instance that its application registers, at the address that consumers will see. */
    public Instance listed(ServiceName service, Instance sent, String from) {
        return registry.traffic().addresses().corrected(registry.settings(service), sent, from);
    }

    /** The same for the key of an ephemeral instance. */
    public InstanceKey listed(ServiceName service, InstanceKey sent, String from) {
        return registry.traffic().addresses().corrected(registry.settings(service), sent, from);
    }

    /**
     * The listed key for a request that may come from the instance's host or from any other.
     *
     * @throws RegistryException FAILED_PRECONDITION if several other hosts have registered the address
     */
    public InstanceKey meant(ServiceName service, InstanceKey named, String from) {
        Aliases aliases = aliases(service);
        InstanceKey own = listed(service, named, from);
        if (aliases == null || own.equals(named) || aliases.at(named).isEmpty()) {
            return named;
        }
        if (aliases.knows(own)) {
            return own;
        }
        Registration only = only(named, List.copyOf(aliases.at(named)));
        return only == null ? named : new InstanceKey(only.instance().key().ip(), named.port(), named.cluster());
    }

    /** The same for an operator, who may use another spelling than the application. */
    public InstanceKey meantByOperator(ServiceName service, InstanceKey named, String from) {
        ServiceState state = registry.shardOf(service).find(service);
        Aliases aliases = aliases(service);
        if (state == null || aliases == null) {
            return named;
        }
        return meant(
                service,
                state.spellings()
                        .all(named)
                        .filter(each -> !aliases.at(each).isEmpty())
                        .findFirst()
                        .orElse(named),
                from);
    }

    /** The spellings of a key that have an override or a drain. */
    public List<InstanceKey> controlled(ServiceName service, InstanceKey key) {
        ServiceState state = registry.shardOf(service).find(service);
        return state == null ? List.of() : state.controls().stored(key);
    }

    /** The claim that heartbeats keep at a listed key. Its client keeps its ID when a rule changes. */
    public ClaimKey leased(ServiceName service, InstanceKey listed, String from) {
        Aliases aliases = aliases(service);
        if (aliases == null) {
            return AddressClients.claim(service, listed);
        }
        String host = Text.host(from);
        return aliases.at(listed).stream()
                .filter(claim -> claim.isLeased()
                        && claim.instance().key().ip().equals(listed.ip())
                        && claim.instance().key().port() == listed.port())
                .map(Registration::client)
                .max(Comparator.comparing(client -> Aliases.isNamedAfter(client, host)
                        || client.info().host().equals(host)))
                .map(client -> new ClaimKey(client.id(), listed))
                .orElseGet(() -> AddressClients.claim(service, listed));
    }

    /**
     * The key under which the override and the drains of an instance are stored, apart from its spelling: the one that has
     * some, else the listed one.
     *
     * @throws RegistryException FAILED_PRECONDITION if several hosts have registered the address
     */
    public InstanceKey stored(ServiceName service, InstanceKey named) {
        ServiceState state = registry.shardOf(service).find(service);
        if (state == null || state.controls().has(named)) {
            return named;
        }
        List<Registration> claims = state.spellings()
                .all(named)
                .flatMap(each -> state.aliased(each).stream())
                .toList();
        ServiceSnapshot list = state.list().snapshot();
        if (!claims.isEmpty()
                && list.origin() == null
                && state.spellings().all(named).anyMatch(each -> list.find(each) != null)) {
            claims = claims.stream()
                    .filter(claim -> claim.instance().key().isSame(named))
                    .toList();
        }
        Registration only = only(named, claims);
        return only == null ? named : state.storedKey(only);
    }

    /**
     * An operator's command with the stored keys, and without what a script has only copied from a list. Fails if it names
     * an inherited instance or an ambiguous address.
     *
     * @return one command for each spelling of the instance, because the Raft log compares strings; at least one
     */
    @SuppressWarnings("unchecked") // Each command keeps its class.
    public <T extends @Nullable Object> CompletableFuture<List<RegistryCommand<T>>> resolve(
            RegistryCommand<T> command) {
        ServiceName service = command.service();
        CompletableFuture<RegistryCommand<?>> checked = command instanceof SetOverride set
                        && (isCopied(set.patch()) || registry.snapshot(service).origin() != null)
                ? registry.facts(service).thenApply(facts -> checked(set, facts))
                : CompletableFuture.completedFuture(command);
        return checked.thenApply(each -> aliases(service) == null ? each : withStoredKeys(each))
                .thenCompose(this::inAllSpellings)
                .thenApply(all ->
                        all.stream().map(each -> (RegistryCommand<T>) each).toList());
    }

    private static boolean isCopied(InstanceOverride patch) {
        Map<String, String> metadata = patch.metadata();
        return metadata != null
                && (metadata.containsKey(TrafficRules.STARTING)
                        || metadata.containsKey(AddressRules.REGISTERED)
                        || hasDrainMark(patch));
    }

    private static boolean hasDrainMark(InstanceOverride patch) {
        return !MetadataView.drainsIn(patch).isEmpty();
    }

    private static SetOverride checked(SetOverride set, ServiceFacts facts) {
        facts.checkNotInherited(set.key());
        Map<String, String> given = set.patch().metadata();
        if (given == null) {
            return set;
        }
        Double weight = set.patch().weight();
        List<InstanceFacts> named = facts.named(set.key());
        if (weight != null && !named.isEmpty()) {
            weight = SlowStart.meantWeight(
                    weight, given, named.get(0).effective().weight());
        }
        Map<String, String> metadata = new HashMap<>(given);
        metadata.remove(TrafficRules.STARTING);
        metadata.remove(AddressRules.REGISTERED);
        InstanceOverride meant = new InstanceOverride(set.patch().enabled(), weight, metadata);
        if (hasDrainMark(set.patch()) && !named.isEmpty()) {
            meant = meant.withoutEffectOf(named.get(0).drains());
        }
        return new SetOverride(set.service(), set.key(), meant, set.condition());
    }

    private RegistryCommand<?> withStoredKeys(RegistryCommand<?> command) {
        ServiceName service = command.service();
        if (command instanceof SetOverride set) {
            return new SetOverride(service, stored(service, set.key()), set.patch(), set.condition());
        } else if (command instanceof RemoveOverride remove) {
            return new RemoveOverride(service, stored(service, remove.key()), remove.expectedRevision());
        } else if (command instanceof EditMetadata edit && edit.only() != null) {
            return new EditMetadata(
                    service,
                    edit.only().stream().map(key -> stored(service, key)).collect(Collectors.toSet()),
                    edit.edit(),
                    edit.entries());
        }
        return command;
    }

    private CompletableFuture<List<RegistryCommand<?>>> inAllSpellings(RegistryCommand<?> command) {
        RegistryShard shard = registry.shardOf(command.service());
        ServiceState state = shard.find(command.service());
        if (state == null || keysOf(command).allMatch(key -> isOnlySpelling(state, key))) {
            return CompletableFuture.completedFuture(List.of(command));
        }
        return CompletableFuture.supplyAsync(() -> inAllSpellings(state, command), shard.loop()::execute);
    }

    private static Stream<InstanceKey> keysOf(RegistryCommand<?> command) {
        if (command instanceof SetOverride set) {
            return Stream.of(set.key());
        } else if (command instanceof RemoveOverride remove) {
            return Stream.of(remove.key());
        } else if (command instanceof SetHealth health) {
            return Stream.of(health.key());
        }
        return command instanceof EditMetadata edit && edit.only() != null ? edit.only().stream() : Stream.empty();
    }

    private static boolean isOnlySpelling(ServiceState state, InstanceKey key) {
        return state.spellings().others(key).isEmpty()
                && state.controls().stored(key).stream().allMatch(key::equals);
    }

    /** Called on the shard's loop. */
    private static List<RegistryCommand<?>> inAllSpellings(ServiceState state, RegistryCommand<?> command) {
        ServiceName service = command.service();
        Stream<InstanceKey> keys = keysOf(command).flatMap(key -> state.storedSpellings(key).stream());
        List<RegistryCommand<?>> all = new ArrayList<>();
        if (command instanceof SetOverride set) {
            keys.forEach(key -> all.add(new SetOverride(service, key, set.patch(), set.condition())));
        } else if (command instanceof RemoveOverride remove) {
            keys.forEach(key -> all.add(new RemoveOverride(service, key, remove.expectedRevision())));
        } else if (command instanceof EditMetadata edit) {
            all.add(new EditMetadata(service, keys.collect(Collectors.toSet()), edit.edit(), edit.entries()));
        } else if (command instanceof SetHealth health) {
            state.named(health.key())
                    .map(Registration::instance)
                    .filter(Instance::isPersistent)
                    .forEach(each -> all.add(new SetHealth(service, each.key(), health.isHealthy())));
        }
        return all.isEmpty() ? List.of(command) : all;
    }

    private static @Nullable Registration only(InstanceKey named, List<Registration> claims) {
        List<String> ips = claims.stream()
                .map(claim -> claim.instance().key().canonical())
                .map(key -> key.port() == named.port() ? key.ip() : Text.address(key.ip(), key.port()))
                .distinct()
                .sorted()
                .limit(MAX_NAMED)
                .toList();
        if (ips.size() > 1) {
            throw RegistryException.precondition("several hosts have registered "
                    + Text.address(named.ip(), named.port())
                    + "; name the instance by the address that consumers get, such as " + String.join(", ", ips));
        }
        return claims.isEmpty() ? null : claims.get(0);
    }

    private @Nullable Aliases aliases(ServiceName service) {
        ServiceState state = registry.shardOf(service).find(service);
        return state == null ? null : state.aliases();
    }
}
