// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Instance;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Chooses an address of this host by the properties {@code spring.cloud.inetutils}, also without Spring Cloud.
 *
 * @param ignoredInterfaces regular expressions for interface names
 * @param preferredNetworks regular expressions or prefixes for addresses
 */
record NetworkChoice(
        @DefaultValue List<String> ignoredInterfaces,
        @DefaultValue List<String> preferredNetworks,
        boolean useOnlySiteLocalInterfaces) {

    private static final Logger log = LoggerFactory.getLogger(NetworkChoice.class);

    /** An address of a network interface that is up. */
    record Candidate(String device, String displayName, InetAddress address) {

        /** Without the scope of an IPv6 address, which other hosts do not know. */
        String ip() {
            return address.getHostAddress().split("%", 2)[0];
        }
    }

    static NetworkChoice of(Binder binder) {
        return binder.bindOrCreate("spring.cloud.inetutils", NetworkChoice.class);
    }

    static String addressOf(String device) {
        List<Candidate> all = candidates();
        return first(all.stream().filter(each -> each.device().equals(device)))
                .orElseThrow(
                        () -> new SetupException("roster.instance.network-interface: " + device + " (expected: one of "
                                + all.stream().map(Candidate::device).distinct().toList() + ")"));
    }

    String address() {
        if (ignoredInterfaces.isEmpty() && preferredNetworks.isEmpty() && !useOnlySiteLocalInterfaces) {
            return Instance.ownAddress();
        }
        return choose(candidates()).orElseGet(() -> {
            log.warn("no address matches spring.cloud.inetutils; using the first network interface");
            return Instance.ownAddress();
        });
    }

    Optional<String> choose(List<Candidate> all) {
        return first(all.stream()
                .filter(each -> !each.address().isLoopbackAddress())
                .filter(each -> ignoredInterfaces.stream().noneMatch(each.displayName()::matches))
                .filter(each -> !useOnlySiteLocalInterfaces || each.address().isSiteLocalAddress())
                .filter(each -> isPreferred(each.ip())));
    }

    private boolean isPreferred(String ip) {
        return preferredNetworks.isEmpty()
                || preferredNetworks.stream().anyMatch(network -> ip.startsWith(network) || ip.matches(network));
    }

    private static Optional<String> first(Stream<Candidate> candidates) {
        return candidates
                .min(Comparator.comparing(each -> !(each.address() instanceof Inet4Address)))
                .map(Candidate::ip);
    }

    private static List<Candidate> candidates() {
        try {
            List<NetworkInterface> devices = Collections.list(NetworkInterface.getNetworkInterfaces());
            devices.sort(Comparator.comparingInt(NetworkInterface::getIndex));
            List<Candidate> all = new ArrayList<>();
            for (NetworkInterface device : devices) {
                if (device.isUp()) {
                    String displayName = Objects.requireNonNullElse(device.getDisplayName(), device.getName());
                    device.inetAddresses()
                            .filter(address -> !address.isLinkLocalAddress())
                            .forEach(address -> all.add(new Candidate(device.getName(), displayName, address)));
                }
            }
            return all;
        } catch (SocketException unreadable) {
            throw new UncheckedIOException("cannot list the network interfaces", unreadable);
        }
    }
}
