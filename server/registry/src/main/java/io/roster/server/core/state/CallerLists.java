// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.ClientHosts;
import io.roster.server.client.ClientRegistration;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.model.View;
import io.roster.server.core.model.VipAddresses;
import io.roster.server.text.Host;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The lists as each caller gets them. In a service with {@link TrafficRules#SAME_ZONE} this depends on the zone of the caller: its
 * label, else the zone of an instance that it has registered, else that of the instances on its host, else that of its address.
 *
 * <p>Thread: any, except for {@link #refresh}.
 */
public final class CallerLists {

    /** A client with more instances registers them for other programs. */
    private static final int MAX_OWN = 1_000;

    /** The scan of all instances may run once a second for each so many of them. */
    private static final int SCANNED_PER_SECOND = 100_000;

    private static final long QUERY_PRECISION_MS = 1_000;

    private final Registry registry;
    private final ListStates states = new ListStates();

    /** Whether a service has had zones. Until then, nothing is scanned. */
    private volatile boolean isUsed;

    /** The zone of the instances on each host; empty if they have several. */
    private volatile Map<Host, String> zoneOfHost = Map.of();

    /** {@link Registry#changes} at the last scan. Confined to the loop that refreshes, like the next field. */
    private long scanned = -1;

    private long nextScanMs = Long.MIN_VALUE;

    CallerLists(Registry registry) {
        this.registry = registry;
    }

    /** Whether the lists are complete. Ask before reading a list, because it may become complete in between. */
    public ListStates states() {
        return states;
    }

    /** What a caller must not keep in addition to an incomplete list that a query has returned. */
    public List<InstanceKey> removedFrom(ServiceSnapshot list, View view) {
        return states.removed().of(list.zone().isEmpty() ? list : registry.snapshot(list.service()), view);
    }

    /** The list for a client. */
    public ServiceSnapshot query(ServiceName service, View view, Client client) {
        return forClient(query(service), view, client);
    }

    /** What a client gets of a list. This does not count as a query. */
    public ServiceSnapshot forClient(ServiceSnapshot whole, View view, Client client) {
        return select(whole, view, dialectOf(client), whole.sameZone() == 0 ? "" : zoneOf(client));
    }

    /** The list for a caller of which only the IP address is known. */
    public ServiceSnapshot query(ServiceName service, View view, Supplier<String> host) {
        return query(service, view, ListConsumer.Dialect.ROSTER, () -> ClientHosts.of(host.get()));
    }

    /** The same for a caller that may report its own address. */
    public ServiceSnapshot query(
            ServiceName service, View view, ListConsumer.Dialect dialect, Supplier<ClientHosts> hosts) {
        ServiceSnapshot whole = query(service);
        return select(
                whole, view, dialect, whole.sameZone() == 0 ? "" : hosts.get().find(this::zoneAt));
    }

    private ServiceSnapshot select(ServiceSnapshot whole, View view, ListConsumer.Dialect dialect, String zone) {
        return whole.forConsumer(
                new ListConsumer(zone, view, dialect), registry.traffic().zones());
    }

    /** A client as the consumer of a view. */
    public ListConsumer consumer(Client client, View view) {
        return new ListConsumer(zoneOf(client), view, dialectOf(client));
    }

    public static ListConsumer.Dialect dialectOf(Client client) {
        return ListConsumer.Dialect.of(client.info().protocol(), client.info().sdk());
    }

    private ServiceSnapshot query(ServiceName service) {
        ServiceState state = registry.shardOf(service).find(service);
        ServiceSnapshot list = state == null
                ? registry.snapshot(service)
                : registry.inheritance().orInherited(state.list().snapshot());
        ServiceSnapshot origin = list.origin();
        if (origin != null) {
            state = registry.shardOf(origin.service()).find(origin.service());
        }
        long nowMs = registry.nowMs();
        if (state != null && state.list().queriedAtMs < nowMs - QUERY_PRECISION_MS) {
            state.list().queriedAtMs = nowMs;
        }
        return list;
    }

    /**
     * When an instance that {@link VipAddresses} hides may have last changed, on the rising clock; 0 if never. Eureka's
     * clients see such a change, although the service's list stays the same.
     */
    public long hiddenChangedAtMs(ServiceName service) {
        ServiceState state = registry.shardOf(service).find(service);
        return state == null ? 0 : state.list().hiddenChangedAtMs;
    }

    /** The zone of a client, or empty. */
    public String zoneOf(Client client) {
        String label = client.info().zoneLabel();
        if (!label.isEmpty()) {
            return label;
        }
        return (client.registrationCount() > MAX_OWN
                        ? Stream.<ClientRegistration>empty()
                        : client.registrations().stream())
                .map(each -> registry.traffic().zones().of(((Registration) each).instance()))
                .filter(zone -> !zone.isEmpty())
                .findFirst()
                .orElseGet(() -> client.info().hosts().find(this::zoneAt));
    }

    /** The zone of the callers with an IP address, or empty. */
    public String zoneAt(String host) {
        String zone = zoneOfHost.getOrDefault(Host.of(host), "");
        return zone.isEmpty() ? registry.traffic().zones().networks().valueOf(host) : zone;
    }

    void onConfigured(@Nullable ServiceSettings settings) {
        if (settings != null && settings.policy().sameZone() > 0) {
            isUsed = true;
        }
    }

    /**
     * Finds the zones of hosts again if instances have changed. An index would cost time and memory for each registration, also
     * where no service has zones. Called often, always on the same loop.
     *
     * @param changed runs on any thread when callers may have other zones
     */
    public void refresh(Runnable changed) {
        if (!isUsed || scanned == registry.changes() || registry.nowMs() < nextScanMs) {
            return;
        }
        scanned = registry.changes();
        nextScanMs = registry.nowMs() + 1_000 * registry.stats().claims() / SCANNED_PER_SECOND;
        Map<Host, String> found = new ConcurrentHashMap<>();
        var unused = ScannedService.scan(
                        registry,
                        (service, none) -> service.claims().forEach(claim -> {
                            String zone = registry.traffic().zones().of(claim.instance());
                            if (!zone.isEmpty()) {
                                found.merge(Host.of(claim.instance().key().ip()), zone, (a, b) -> a.equals(b) ? a : "");
                            }
                        }))
                .thenRun(() -> {
                    zoneOfHost = found;
                    changed.run();
                });
    }
}
