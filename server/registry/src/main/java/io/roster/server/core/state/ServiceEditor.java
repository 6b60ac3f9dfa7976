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
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.command.RemoteChange;
import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.SlowStart;
import io.roster.server.core.model.TrafficPolicy;
import io.roster.server.core.report.RemovalReason;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Changes one service, for a command or for the server's own work. Confined to the shard's loop. */
final class ServiceEditor implements EditableService {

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

    private ServiceSettings settings() {
        return state == null ? ServiceSettings.DEFAULT : state.settings();
    }

    /** The service; it is added if it is not held. */
    private ServiceState held() {
        ServiceState present = state;
        if (present == null) {
            present = shard.services.hold(name);
            state = present;
        }
        return present;
    }

    @Override
    public void register(List<RegistrationRequest> given) {
        List<RegistrationRequest> requests = shard.addresses.corrected(settings(), given);
        String account = requests.isEmpty() ? "" : requests.get(0).client().principal();
        if (isLimited) {
            shard.claims.check(name, state, requests);
            if (state == null) {
                shard.services.checkRoom(name, account);
            }
        }
        ServiceState service = held();
        shard.remoteClaims.refuseIfLate(service, requests);
        for (RegistrationRequest request : requests) {
            if (!shard.claims.register(service, unmarked(service, request))) {
                throw RegistryException.unavailable(
                        "client " + request.client().id() + " has just been removed; try again");
            }
            shard.remoteClaims.removeReplaced(service, request);
        }
        if (service.hasLeases()) {
            shard.heartbeats.services().add(service);
        }
        shard.services.list(service, account);
    }

    /** A request without the slow start and the sent address that its client has copied from a list. */
    private static RegistrationRequest unmarked(ServiceState service, RegistrationRequest request) {
        Instance given = AddressRules.unmarked(request.instance());
        if (SlowStart.unmarked(given).equals(request.instance())) {
            return request;
        }
        Registration present = service.instances().newest(given.key());
        Instance meant = SlowStart.meant(
                given, present == null ? null : service.facts(present).effective());
        return new RegistrationRequest(request.client(), meant, request.lease(), request.isRepeated(), request.stamp());
    }

    @Override
    public void replace(Client client, List<Instance> instances, @Nullable Lease lease) {
        if (state == null && instances.isEmpty()) {
            return;
        }
        List<RegistrationRequest> requests = new ArrayList<>(instances.size());
        instances.forEach(instance -> requests.add(new RegistrationRequest(client, instance, lease)));
        register(requests);
        List<Registration> before = Claims.of(client, held());
        if (lease != null) {
            before.addAll(shard.remoteClaims.of(held(), client.id()));
        }
        if (instances.size() == 1 && before.size() == 1) {
            // The client has only the instance that it has just registered.
            return;
        }
        Set<InstanceKey> kept = new HashSet<>();
        instances.forEach(instance ->
                kept.add(shard.addresses.corrected(settings(), client, instance).key()));
        for (Registration former : before) {
            if (!kept.contains(former.instance().key())) {
                shard.remoteClaims.deregister(former);
                if (lease == null && !instances.isEmpty() && !MigrationMarks.isCopy(former.instance())) {
                    // A Nacos client deregisters a part of its batch by registering the rest.
                    shard.remoteClaims.deregisterAbandoned(
                            held(), former.instance().key());
                }
            }
        }
    }

    @Override
    public void deregisterAbandoned(Client client, InstanceKey sent) {
        noteIfUnknown(sent);
        if (state != null) {
            Instance listed =
                    shard.addresses.corrected(settings(), client, new Instance(sent, 1, true, true, Map.of()));
            shard.remoteClaims.deregisterAbandoned(state, listed.key());
        }
    }

    @Override
    public void deregister(List<ClaimKey> keys) {
        List<Registration> claims = new ArrayList<>(keys.size());
        List<InstanceKey> ofMissingClients = new ArrayList<>();
        keys.forEach(key -> noteIfUnknown(key.key()));
        for (ClaimKey key : keys) {
            Registration claim = findOrNull(key);
            if (claim == null && meansMissingClients(key)) {
                ofMissingClients.add(key.key());
            } else if (claim == null || (claim.isRemote() && !claim.isLeased())) {
                // If there is a claim, the message is late: its client has moved, and has registered the instance
                // there.
                throw notDeregistered(key);
            } else {
                claims.add(claim);
            }
        }
        claims.forEach(shard.remoteClaims::deregister);
        ofMissingClients.forEach(key -> shard.remoteClaims.deregisterAbandoned(held(), key));
    }

    private boolean meansMissingClients(ClaimKey key) {
        return key.isOfEarlierConnections() ? state != null : key.isOfLease() && areAllMissing(key.key());
    }

    private boolean areAllMissing(InstanceKey key) {
        return state != null && AddressClaims.areAllMissing(state, key);
    }

    /** A client may deregister an instance that it had before a restart, which consumers still keep. */
    private void noteIfUnknown(InstanceKey key) {
        if (state == null || state.instances().newest(key) == null) {
            shard.removed.add(shard.services.snapshot(name), key);
        }
    }

    @Override
    public void deregisterAll(Client client, @Nullable InstanceKey address) {
        boolean isHere = !(client instanceof RemoteClient);
        List<Registration> claims = new ArrayList<>(state != null && isHere ? Claims.of(client, state) : List.of());
        if (claims.isEmpty() && state != null) {
            // An address may have registered its instance with other servers of the cluster, with several in turn.
            claims.addAll(shard.remoteClaims.of(state, client.id()));
        }
        if (!claims.isEmpty()) {
            claims.forEach(shard.remoteClaims::deregister);
        } else if (address != null && areAllMissing(address)) {
            shard.remoteClaims.deregisterAbandoned(held(), address);
        } else {
            throw RegistryException.notFound("client " + client.id() + " has registered nothing in " + name);
        }
    }

    void deregisterBefore(Client client, int sessionNumber) {
        if (state != null) {
            Claims.of(client, state).stream()
                    .filter(claim -> claim.sessionNumber() < sessionNumber)
                    .forEach(shard.remoteClaims::deregister);
        }
    }

    @Override
    public HeartbeatLimits recordHeartbeat(ClaimKey key, @Nullable Supplier<? extends Client> successor) {
        Registration claim = find(key);
        if (!claim.isOrphan()) {
            shard.claims.recordHeartbeat(claim);
        } else if (successor == null || !shard.remoteClaims.adopt(claim, successor.get(), new Lease(shard.nowMs()))) {
            throw notRegistered(key);
        } else {
            shard.heartbeats.services().add(claim.state());
        }
        return claim.limits();
    }

    void adopt(Client former, Client successor, List<InstanceKey> keys) {
        for (InstanceKey key : keys) {
            Registration claim = state == null ? null : state.find(former, key);
            if (claim != null) {
                shard.remoteClaims.adopt(claim, successor, null);
            }
        }
    }

    private Registration find(ClaimKey key) {
        Registration claim = findOrNull(key);
        if (claim == null) {
            throw notRegistered(key);
        }
        return claim;
    }

    private @Nullable Registration findOrNull(ClaimKey key) {
        Registration claim = state == null ? null : state.find(key.clientId(), key.key());
        if (claim == null && state != null) {
            claim = state.findRemote(key.clientId(), key.key());
            claim = claim == null ? shard.addresses.find(state, key) : claim;
        }
        return claim;
    }

    private RegistryException notDeregistered(ClaimKey key) {
        boolean hasOthers = state != null && !state.claims(key.key()).isEmpty();
        return RegistryException.notFound(key.key() + " of " + name + " by client " + key.clientId()
                + ": not registered"
                + (hasOthers ? ". Another client keeps this instance registered; stop that client, or drain it" : ""));
    }

    private RegistryException notRegistered(ClaimKey key) {
        return RegistryException.notFound(
                key.key() + " of " + name + " by client " + key.clientId() + ": not registered, register again");
    }

    void release(Client client, List<InstanceKey> keys, CloseReason reason) {
        for (InstanceKey key : keys) {
            Registration claim = state == null ? null : state.find(client, key);
            if (claim == null) {
                continue;
            }
            if (reason == CloseReason.GRACEFUL) {
                shard.claims.deregister(claim);
                shard.remoteClaims.onReleased(claim);
            } else if (reason == CloseReason.ENDED) {
                shard.claims.removeCrashed(claim);
                if (claim.isOwn()) {
                    shard.remoteClaims.onReleased(claim);
                }
            } else if (shard.selfPreservation.holdsBack(claim, HealthDecision.REMOVE)) {
                shard.heartbeats.services().forget(claim.state());
            } else {
                shard.claims.removeLost(claim, RemovalReason.LOST);
                if (claim.isOwn()) {
                    shard.remoteClaims.onLost(claim);
                }
            }
        }
    }

    void applyDurable(DurableChange change) {
        ServiceState service = held();
        for (ClaimKey key : change.deregistered()) {
            Registration claim = service.find(key.clientId(), key.key());
            if (claim != null) {
                shard.claims.deregister(claim);
            }
        }
        for (Instance instance : change.registered()) {
            Registration before = service.instances().newest(instance.key());
            Client owner;
            do {
                // It may end as idle during a pause of this thread.
                owner = change.owners().apply(instance.key());
            } while (!shard.claims.register(service, new RegistrationRequest(owner, instance, null)));
            if (before != null && before.instance().isHealthy() != instance.isHealthy()) {
                // A new stored health counts until the check has a new result.
                setCheckResult(new ClaimKey(owner.id(), instance.key()), false);
            }
        }
        change.overrides().forEach((key, override) -> override(service, key, override));
        change.removedOverrides().forEach(key -> override(service, key, null));
        change.drains().forEach(service::drains);
        change.inTrafficSinceMs()
                .forEach((key, sinceMs) -> service.claims(key).stream()
                        .filter(claim -> claim.instance().isPersistent())
                        .forEach(claim -> service.setTraffic(claim, new TrafficRecord(sinceMs, List.of()))));
        ServiceSettings settings = change.settings();
        if (settings != null) {
            shard.addBytes(MemoryLimits.of(settings) - MemoryLimits.of(service.settings()));
            boolean hasOtherRules = !Objects.equals(
                    settings.policy().written().get(TrafficPolicy.Rule.ADDRESSES),
                    settings().policy().written().get(TrafficPolicy.Rule.ADDRESSES));
            service.settings(settings);
            if (hasOtherRules) {
                shard.addresses.applyAgain(service);
            }
        }
        if (service.exists()) {
            shard.services.list(service, "");
        }
    }

    void applyRemote(RemoteChange change) {
        ServiceState service = held();
        shard.remoteClaims.apply(service, change);
        if (service.exists()) {
            shard.services.list(service, "");
        }
    }

    void applyReport(ClaimKey key) {
        if (state != null) {
            shard.remoteClaims.applyReport(state, key);
        }
    }

    /** Sets an override or, with null, removes it. */
    private void override(ServiceState service, InstanceKey key, @Nullable InstanceOverride override) {
        InstanceOverride former = service.controls().overrides().get(key);
        shard.addBytes(
                (override == null ? 0 : MemoryLimits.of(override)) - (former == null ? 0 : MemoryLimits.of(former)));
        service.override(key, override);
    }

    /** The part of {@code RemoveService} that durable data does not decide. */
    void forget() {
        if (state != null && state.claimCount() > 0) {
            throw RegistryException.precondition(ErrorText.HAS_INSTANCES.of(name));
        }
        if (!shard.forgetEnded(name)) {
            throw RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(CommonText.SERVICE.of(name)));
        }
    }

    @Override
    public void resolveHeldRemovals(HeldRemovalsDecision decision) {
        shard.selfPreservation.resolve(state, name, decision);
    }

    void setCheckResult(ClaimKey key, boolean isFailing) {
        Registration claim = state == null ? null : state.find(key.clientId(), key.key());
        if (claim == null) {
            throw notRegistered(key);
        }
        if (claim.isFailing() != isFailing) {
            claim.state().markFailing(claim, isFailing);
        }
    }

    void checkHeartbeats(HealthCheckPolicy policy) {
        if (state != null) {
            shard.heartbeats.check(state, policy);
        }
    }

    void forgiveSilence() {
        if (state != null) {
            SelfPreservation.forgiveSilence(state);
        }
    }

    void expireHeldRemovals(long elapsedMs) {
        if (state != null) {
            shard.selfPreservation.pass(state, elapsedMs);
        }
    }
}
