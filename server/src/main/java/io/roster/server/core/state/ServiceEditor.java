// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.CloseReason;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.DurableChange;
import io.roster.server.core.command.EditableService;
import io.roster.server.core.command.HealthCheckPolicy;
import io.roster.server.core.command.HealthDecision;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.command.RemoteChange;
import io.roster.server.core.command.ResolveSuspicion;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Changes one service on behalf of one command. Confined to the shard's loop. */
final class ServiceEditor implements EditableService {

    private static final Logger log = LoggerFactory.getLogger(ServiceEditor.class);

    private final ShardState shard;
    private final ServiceName name;
    private final boolean isLimited;
    private @Nullable ServiceState state;

    /**
     * @param isLimited whether the limits of the registry apply; not for saved data
     * @param state the service, or null if it is not held yet
     */
    ServiceEditor(ShardState shard, ServiceName name, boolean isLimited, @Nullable ServiceState state) {
        this.shard = shard;
        this.name = name;
        this.isLimited = isLimited;
        this.state = state;
    }

    /** The service, or null if it is not held. */
    @Nullable
    ServiceState state() {
        return state;
    }

    /** The service; it is added if it is not held and the limit allows one more. */
    private ServiceState held() {
        ServiceState present = state;
        if (present == null) {
            if (isLimited) {
                shard.services().checkRoom(name);
            }
            present = shard.services().hold(name);
            state = present;
        }
        return present;
    }

    @Override
    public boolean exists() {
        return state != null && state.exists();
    }

    @Override
    public Limits limits() {
        return shard.limits();
    }

    @Override
    public void register(List<RegistrationRequest> requests) {
        if (isLimited) {
            shard.claims().check(name, state, requests);
        }
        ServiceState service = held();
        shard.remoteClaims().refuseIfLate(service, requests);
        for (RegistrationRequest request : requests) {
            if (!shard.claims().register(service, request)) {
                throw RegistryException.of(
                        RegistryException.Code.UNAVAILABLE,
                        "client " + request.client().id() + " has just ended; try again");
            }
            shard.remoteClaims().removeReplaced(service, request);
        }
        if (service.hasLeases()) {
            shard.heartbeats().services().add(service);
        }
        shard.services().list(service);
    }

    private void deregister(Registration claim) {
        shard.remoteClaims().deregister(claim);
    }

    @Override
    public void replace(Client client, List<Instance> instances, @Nullable Lease lease) {
        if (state == null && instances.isEmpty()) {
            return;
        }
        Set<InstanceKey> kept = new HashSet<>();
        instances.forEach(instance -> kept.add(instance.key()));
        register(instances.stream()
                .map(instance -> new RegistrationRequest(client, instance, lease))
                .toList());
        List<Registration> before = new ArrayList<>(Claims.of(client, held()));
        if (lease != null) {
            before.addAll(shard.remoteClaims().of(held(), client.id()));
        }
        for (Registration former : before) {
            if (!kept.contains(former.instance().key())) {
                deregister(former);
            }
        }
    }

    @Override
    public void deregister(List<ClaimKey> keys) {
        List<Registration> claims = new ArrayList<>(keys.size());
        for (ClaimKey key : keys) {
            Registration claim = find(key);
            if (claim.isRemote() && !claim.isLeased()) {
                // The message is late: its client has moved, and has registered the instance there.
                throw notRegistered(key);
            }
            claims.add(claim);
        }
        claims.forEach(this::deregister);
    }

    @Override
    public void deregisterAll(Client client) {
        boolean isHere = !(client instanceof RemoteClient);
        List<Registration> claims = new ArrayList<>(state != null && isHere ? Claims.of(client, state) : List.of());
        if (claims.isEmpty() && state != null) {
            // An address may have registered its instance with other servers of the cluster, with several in turn.
            claims.addAll(shard.remoteClaims().of(state, client.id()));
        }
        if (claims.isEmpty()) {
            throw RegistryException.of(
                    RegistryException.Code.NOT_FOUND, "client " + client.id() + " has registered nothing in " + name);
        }
        claims.forEach(this::deregister);
    }

    @Override
    public void deregisterBefore(Client client, int sessionNumber) {
        if (state != null) {
            Claims.of(client, state).stream()
                    .filter(claim -> claim.sessionNumber() < sessionNumber)
                    .forEach(this::deregister);
        }
    }

    @Override
    public HeartbeatLimits recordHeartbeat(ClaimKey key, @Nullable Supplier<? extends Client> successor) {
        Registration claim = find(key);
        if (!RemoteClaims.isOrphan(claim)) {
            shard.claims().recordHeartbeat(claim);
        } else if (successor == null || !shard.remoteClaims().adoptLeased(claim, successor.get())) {
            throw notRegistered(key);
        } else {
            shard.heartbeats().services().add(claim.state());
        }
        return claim.limits();
    }

    @Override
    public void adopt(Client former, Client successor, List<InstanceKey> keys) {
        for (InstanceKey key : keys) {
            Registration claim = state == null ? null : state.find(former, key);
            if (claim != null) {
                shard.remoteClaims().adopt(claim, successor, null);
            }
        }
    }

    private Registration find(ClaimKey key) {
        Registration claim = state == null ? null : state.find(key.clientId(), key.key());
        if (claim == null && state != null) {
            claim = state.findRemote(key.clientId(), key.key());
        }
        if (claim == null) {
            throw notRegistered(key);
        }
        return claim;
    }

    private RegistryException notRegistered(ClaimKey key) {
        return RegistryException.of(
                RegistryException.Code.NOT_FOUND,
                key.key() + " of " + name + " by client " + key.clientId() + ": not registered, register again");
    }

    @Override
    public void release(Client client, List<InstanceKey> keys, CloseReason reason) {
        for (InstanceKey key : keys) {
            Registration claim = state == null ? null : state.find(client, key);
            if (claim == null) {
                continue;
            }
            if (reason != CloseReason.LOST) {
                shard.claims()
                        .deregister(
                                claim,
                                reason == CloseReason.ENDED ? RemovalReason.CRASHED : RemovalReason.DEREGISTERED);
                shard.remoteClaims().onReleased(claim);
            } else if (shard.selfPreservation().holdsBack(claim, HealthDecision.REMOVE)) {
                shard.heartbeats().services().forget(claim.state());
            } else {
                shard.claims().removeLost(claim, RemovalReason.LOST);
            }
        }
    }

    @Override
    public void registerPersistent(List<Instance> instances, InstanceMatch match) {
        throw RegistryException.of(
                RegistryException.Code.FAILED_PRECONDITION,
                "this server keeps no durable data, so it has no persistent instances (expected: durable=true)");
    }

    @Override
    public void deregisterPersistent(List<InstanceKey> keys, InstanceMatch match) {
        throw notRegistered(keys.get(0));
    }

    @Override
    public void setHealthy(InstanceKey key, boolean isHealthy) {
        throw notRegistered(key);
    }

    private RegistryException notRegistered(InstanceKey key) {
        return RegistryException.of(
                RegistryException.Code.NOT_FOUND, "persistent instance " + key + " of " + name + " is not registered");
    }

    @Override
    public void applyDurable(DurableChange change) {
        ServiceState service = state == null ? shard.services().hold(name) : state;
        state = service;
        for (ClaimKey key : change.deregistered()) {
            Registration claim = service.find(key.clientId(), key.key());
            if (claim != null) {
                shard.claims().deregister(claim);
            }
        }
        for (Instance instance : change.registered()) {
            InstanceKey added = instance.key();
            Client owner = change.owners().apply(added);
            boolean isNew = service.find(owner.id(), added) == null;
            if (isNew && service.override(added) != null && !change.overrides().containsKey(added)) {
                // It belonged to an ephemeral instance with the same address.
                removeOverride(service, added);
            }
            while (!shard.claims().register(service, new RegistrationRequest(owner, instance, null))) {
                // It has ended as idle during a pause of this thread.
                owner = change.owners().apply(added);
            }
        }
        shard.overriddenServices().addOnDisk(service, (int) change.overrides().keySet().stream()
                .filter(key -> service.override(key) == null)
                .count());
        putOverrides(service, change.overrides());
        for (InstanceKey key : change.removedOverrides()) {
            if (service.override(key) != null) {
                removeOverride(service, key);
            }
        }
        ServiceSettings settings = change.settings();
        if (settings != null) {
            settings(service, settings);
        }
        if (service.exists()) {
            shard.services().list(service);
        }
    }

    @Override
    public void applyRemote(RemoteChange change) {
        ServiceState service = state == null ? shard.services().hold(name) : state;
        state = service;
        shard.remoteClaims().apply(service, change);
        if (service.exists()) {
            shard.services().list(service);
        }
    }

    @Override
    public void applyReport(ClaimKey key, long stamp, boolean isRemoved) {
        if (state != null) {
            shard.remoteClaims().applyReport(state, key, stamp, isRemoved);
        }
    }

    @Override
    public List<InstanceKey> registeredKeys() {
        return state == null ? List.of() : state.keys();
    }

    @Override
    public @Nullable InstanceOverride override(InstanceKey key) {
        return state == null ? null : state.override(key);
    }

    @Override
    public void setOverrides(Map<InstanceKey, InstanceOverride> overrides) {
        if (overrides.isEmpty()) {
            return;
        }
        ServiceState service = held();
        int more = (int) overrides.keySet().stream()
                .filter(key -> service.override(key) == null)
                .count();
        if (isLimited) {
            shard.overriddenServices().add(service, more);
        } else {
            shard.overriddenServices().addOnDisk(service, more);
        }
        putOverrides(service, overrides);
        shard.services().list(service);
    }

    private void putOverrides(ServiceState service, Map<InstanceKey, InstanceOverride> overrides) {
        overrides.forEach((key, override) -> {
            InstanceOverride former = service.override(key);
            shard.addBytes(MemoryLimits.of(override) - (former == null ? 0 : MemoryLimits.of(former)));
            service.override(key, override);
            log.info("operator overrides {} of {}: {}", key, name, override);
        });
    }

    @Override
    public void removeOverride(InstanceKey key) {
        if (state == null || state.override(key) == null) {
            throw RegistryException.of(RegistryException.Code.NOT_FOUND, "no override of " + key + " in " + name);
        }
        removeOverride(state, key);
        log.info("operator removes the override of {} in {}", key, name);
    }

    private void removeOverride(ServiceState service, InstanceKey key) {
        InstanceOverride former = service.override(key);
        shard.addBytes(former == null ? 0 : -MemoryLimits.of(former));
        service.override(key, null);
        shard.overriddenServices().remove(service);
    }

    @Override
    public void expireOverrides(long elapsedMs) {
        ServiceState service = state;
        if (service != null) {
            long expiryMs = shard.limits().overrides().expiryMs();
            for (InstanceKey key : service.expiredOverrides(elapsedMs, expiryMs)) {
                removeOverride(service, key);
                log.info("the override of {} in {} ends: not registered for {} ms", key, name, expiryMs);
            }
        }
    }

    @Override
    public ServiceSettings settings() {
        return state == null ? ServiceSettings.DEFAULT : state.settings();
    }

    @Override
    public ServiceSettings configure(ServiceSettings settings) {
        ServiceState service = held();
        ServiceSettings next = settings.withRevision(service.settings().revision() + 1);
        settings(service, next);
        log.info("operator configures {}: {}", name, next);
        shard.services().list(service);
        return next;
    }

    private void settings(ServiceState service, ServiceSettings settings) {
        shard.addBytes(MemoryLimits.of(settings) - MemoryLimits.of(service.settings()));
        service.settings(settings);
    }

    @Override
    public void removeService() {
        if (state == null || !state.exists()) {
            if (shard.forgetEnded(name)) {
                return;
            }
            throw RegistryException.of(RegistryException.Code.NOT_FOUND, "service " + name + " does not exist");
        }
        if (state.claimCount() > 0) {
            throw RegistryException.of(
                    RegistryException.Code.FAILED_PRECONDITION, "service " + name + " still has instances");
        }
        for (InstanceKey key : List.copyOf(state.overrides().keySet())) {
            removeOverride(key);
        }
        settings(state, ServiceSettings.DEFAULT);
        state.isRemovedByOperator = true;
        log.info("operator removes {}", name);
    }

    @Override
    public void resolveHeldRemovals(HeldRemovalsDecision decision) {
        shard.selfPreservation().resolve(state, name, decision);
    }

    @Override
    public void setCheckResult(ClaimKey key, boolean isFailing) {
        Registration claim = state == null ? null : state.find(key.clientId(), key.key());
        if (claim == null) {
            throw notRegistered(key);
        }
        if (claim.isFailing() != isFailing) {
            claim.state().markFailing(claim, isFailing);
        }
    }

    @Override
    public void resolveSuspicion(ClaimKey key, ResolveSuspicion.Finding finding) {
        Registration claim = find(key);
        if (claim.lease() == null) {
            shard.selfPreservation().resolve(claim, finding);
        } else {
            shard.heartbeats().resolve(claim, finding);
        }
    }

    @Override
    public void checkHeartbeats(HealthCheckPolicy policy) {
        if (state != null) {
            shard.heartbeats().check(state, policy);
        }
    }

    @Override
    public void forgiveSilence() {
        if (state != null) {
            SelfPreservation.forgiveSilence(state);
        }
    }

    @Override
    public void expireHeldRemovals(long elapsedMs) {
        if (state != null) {
            shard.selfPreservation().pass(state, elapsedMs);
        }
    }
}
