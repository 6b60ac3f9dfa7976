// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.ClientRegistration;
import io.roster.server.core.model.IpNetwork;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.model.View;
import io.roster.server.core.model.Zones;
import io.roster.server.text.Text;
import java.net.InetAddress;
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

    /** Nacos clients put this before the labels of their applications. */
    private static final String NACOS_LABEL = "app_" + Zones.KEY;

    /** A client with more instances registers them for other programs. */
    private static final int MAX_OWN = 1_000;

    /** The scan of all instances may run once a second for each so many of them. */
    private static final int SCANNED_PER_SECOND = 100_000;

    private static final long QUERY_PRECISION_MS = 1_000;

    private final Registry registry;

    /** Whether a service has had zones. Until then, nothing is scanned. */
    private volatile boolean isUsed;

    /** The zone of the instances on each host; empty if they have several. */
    private volatile Map<String, String> zoneOfHost = Map.of();

    /** {@link Registry#changes} at the last scan. Confined to the loop that refreshes, like the next field. */
    private long scanned = -1;

    private long nextScanMs = Long.MIN_VALUE;

    CallerLists(Registry registry) {
        this.registry = registry;
    }

    /** The list for a client. */
    public ServiceSnapshot query(ServiceName service, View view, Client client) {
        ServiceSnapshot whole = query(service);
        return whole.sameZone() == 0 ? whole : registry.traffic().zones().select(whole, view, zoneOf(client));
    }

    /** The list for a caller of which only the IP address is known. */
    public ServiceSnapshot query(ServiceName service, View view, Supplier<String> host) {
        ServiceSnapshot whole = query(service);
        return whole.sameZone() == 0 ? whole : registry.traffic().zones().select(whole, view, zoneAt(host.get()));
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

    /** The zone of a client, or empty. */
    public String zoneOf(Client client) {
        Map<String, String> labels = client.info().labels();
        String label = labels.getOrDefault(Zones.KEY, labels.getOrDefault(NACOS_LABEL, ""));
        if (!label.isEmpty()) {
            return label;
        }
        return (client.registrationCount() > MAX_OWN
                        ? Stream.<ClientRegistration>empty()
                        : client.registrations().stream())
                .map(each -> registry.traffic().zones().of(((Registration) each).instance()))
                .filter(zone -> !zone.isEmpty())
                .findFirst()
                .orElseGet(() -> zoneAt(Text.host(client.info().address())));
    }

    /** The zone of the callers with an IP address, or empty. */
    public String zoneAt(String host) {
        String zone = zoneOfHost.getOrDefault(host, "");
        return zone.isEmpty() ? registry.traffic().zones().networks().valueOf(host) : zone;
    }

    void onConfigured(@Nullable ServiceSettings settings) {
        if (settings != null && TrafficRules.sameZone(settings) > 0) {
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
        Map<String, String> found = new ConcurrentHashMap<>();
        var unused = ScannedService.scan(
                        registry,
                        (service, none) -> service.claims().forEach(claim -> {
                            String zone = registry.traffic().zones().of(claim.instance());
                            if (!zone.isEmpty()) {
                                found.merge(
                                        asConnected(claim.instance().key().ip()), zone, (a, b) -> a.equals(b) ? a : "");
                            }
                        }))
                .thenRun(() -> {
                    zoneOfHost = found;
                    changed.run();
                });
    }

    /** An IPv6 address in the spelling that connections have. */
    private static String asConnected(String ip) {
        InetAddress address = ip.indexOf(':') < 0 ? null : IpNetwork.literal(ip);
        return address == null ? ip : address.getHostAddress();
    }
}
