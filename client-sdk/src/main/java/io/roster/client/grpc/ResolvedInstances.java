// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.roster.client.Instance;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A list of instances with the IP addresses of their hosts. Immutable.
 *
 * @param hosts has an empty list for a name that does not resolve
 */
record ResolvedInstances(List<Instance> instances, Map<String, List<InetAddress>> hosts) {
    static final ResolvedInstances NONE = new ResolvedInstances(List.of(), Map.of());

    /** An application that registers its HTTP port names its gRPC port here, as with grpc-spring. */
    private static final String PORT_METADATA = "gRPC_port";

    private static final Pattern PORT = Pattern.compile("\\d{1,5}");
    private static final Pattern IP_ADDRESS = Pattern.compile("[\\d.]+|.*:.*");

    /** Blocks while host names are looked up. */
    static ResolvedInstances of(List<Instance> instances) {
        Map<String, List<InetAddress>> hosts = new HashMap<>();
        instances.forEach(instance -> hosts.computeIfAbsent(instance.ip(), ResolvedInstances::lookUp));
        return new ResolvedInstances(instances, hosts);
    }

    /** Keeps the former addresses of a name whose lookup has failed or only changed their order, and so its connection. */
    ResolvedInstances after(ResolvedInstances former) {
        Map<String, List<InetAddress>> merged = new HashMap<>(hosts);
        merged.replaceAll((host, found) -> {
            List<InetAddress> known = former.addressesOf(host);
            return found.isEmpty() || Set.copyOf(found).equals(Set.copyOf(known)) ? known : found;
        });
        return new ResolvedInstances(instances, merged);
    }

    boolean hasNames() {
        return !hosts.keySet().stream().allMatch(IP_ADDRESS.asMatchPredicate());
    }

    List<String> unknownHosts() {
        return hosts.keySet().stream()
                .filter(host -> addressesOf(host).isEmpty())
                .sorted()
                .toList();
    }

    /** One group for each instance. Unknown hosts are left out, because Netty would look them up on its event loop. */
    List<EquivalentAddressGroup> groups() {
        return instances.stream()
                .filter(instance -> !addressesOf(instance.ip()).isEmpty())
                .map(this::group)
                .toList();
    }

    private static List<InetAddress> lookUp(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException | IllegalArgumentException unknown) {
            return List.of();
        }
    }

    private List<InetAddress> addressesOf(String host) {
        return hosts.getOrDefault(host, List.of());
    }

    private EquivalentAddressGroup group(Instance instance) {
        return new EquivalentAddressGroup(
                addressesOf(instance.ip()).stream()
                        .<SocketAddress>map(ip -> new InetSocketAddress(ip, port(instance)))
                        .toList(),
                Attributes.newBuilder()
                        .set(WeightedLoadBalancer.WEIGHT, instance.weight())
                        .set(WeightedLoadBalancer.CLUSTER, instance.cluster())
                        .build());
    }

    private static int port(Instance instance) {
        String text = instance.metadata().getOrDefault(PORT_METADATA, "").strip();
        int port = PORT.matcher(text).matches() ? Integer.parseInt(text) : 0;
        return port >= 1 && port <= 65_535 ? port : instance.port();
    }
}
