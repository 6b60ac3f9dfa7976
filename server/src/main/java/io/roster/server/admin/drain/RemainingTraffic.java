// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.proto.v1.AddressInTraffic;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ScannedService;
import io.roster.server.text.Host;
import io.roster.server.text.Shell;
import io.roster.server.text.Text;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the services in which the addresses of a drain still take calls. One process can be an instance of many
 * services: Dubbo registers the application and each of its interfaces. Immutable.
 */
final class RemainingTraffic {

    private static final int MAX_ADDRESSES = 1_000;
    private static final int MAX_NAMED = 3;

    private final Set<Located> selected = new HashSet<>();

    /** The spelling that consumers see of each canonical address. */
    private final Map<String, String> addresses = new HashMap<>();

    private final Set<Host> hosts = new HashSet<>();
    private final Predicate<ServiceName> readable;
    private final boolean isHeld;

    private record Located(ServiceName service, InstanceKey key) {

        String address() {
            return Text.address(Host.canonical(key.ip()), key.port());
        }
    }

    RemainingTraffic(Selection selection, List<Forecast> all, Predicate<ServiceName> readable) {
        this.readable = readable;
        this.isHeld = selection.drain().isHeld();
        all.forEach(one -> one.selected().forEach(each -> selected.add(new Located(one.service(), each.key()))));
        for (Located each : selected) {
            addresses.put(
                    each.address(), Text.address(each.key().ip(), each.key().port()));
            hosts.add(Host.of(each.key().ip()));
        }
    }

    /** The result is the same before and after the drain. Does not block. */
    CompletableFuture<List<AddressInTraffic>> find(Registry registry) {
        return registry.index()
                .at(hosts, this::visit)
                .thenApply(found -> found.stream()
                        .collect(Collectors.groupingBy(
                                Located::address,
                                TreeMap::new,
                                Collectors.mapping(Located::service, Collectors.toCollection(TreeSet::new))))
                        .entrySet()
                        .stream()
                        .limit(MAX_ADDRESSES)
                        .map(each -> message(Objects.requireNonNull(addresses.get(each.getKey())), each.getValue()))
                        .toList());
    }

    private void visit(ScannedService service, Consumer<Located> found) {
        for (Registration claim : service.claims()) {
            Located each = new Located(service.name(), claim.instance().key());
            if (addresses.containsKey(each.address()) && !selected.contains(each) && readable.test(service.name())) {
                Instance listed = service.listed(claim);
                if (listed != null && listed.takesCalls()) {
                    found.accept(each);
                }
            }
        }
    }

    private AddressInTraffic message(String address, SortedSet<ServiceName> services) {
        // Without -n, the command needs the role operate in all namespaces.
        String namespace = services.first().namespace();
        return AddressInTraffic.newBuilder()
                .setAddress(address)
                .addAllServices(services.stream()
                        .limit(MAX_NAMED)
                        .map(NativeEncoder::ref)
                        .toList())
                .setTotal(services.size())
                .setCommand("roster drain --ip " + Shell.quoted(address)
                        + (namespace.equals(services.last().namespace()) ? " -n " + Shell.quoted(namespace) : "")
                        + (isHeld ? " --hold" : ""))
                .build();
    }
}
