// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import io.roster.client.Instance;
import io.roster.client.internal.session.OwnAddress;
import io.roster.client.internal.session.OwnAddress.Candidate;
import io.roster.spring.internal.setup.SetupException;
import java.util.List;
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
public record NetworkChoice(
        @DefaultValue List<String> ignoredInterfaces,
        @DefaultValue List<String> preferredNetworks,
        boolean useOnlySiteLocalInterfaces) {

    private static final Logger log = LoggerFactory.getLogger(NetworkChoice.class);

    static NetworkChoice of(Binder binder) {
        return binder.bindOrCreate("spring.cloud.inetutils", NetworkChoice.class);
    }

    static String addressOf(String device) {
        List<Candidate> all = OwnAddress.candidates();
        return first(all.stream().filter(each -> each.device().equals(device)))
                .orElseThrow(
                        () -> new SetupException("roster.instance.network-interface: " + device + " (expected: one of "
                                + all.stream()
                                        .filter(each -> !each.address().isLinkLocalAddress())
                                        .map(Candidate::device)
                                        .distinct()
                                        .toList()
                                + ")"));
    }

    String address() {
        if (ignoredInterfaces.isEmpty() && preferredNetworks.isEmpty() && !useOnlySiteLocalInterfaces) {
            return Instance.ownAddress();
        }
        return choose(OwnAddress.candidates()).orElseGet(() -> {
            log.warn("no local address matches the spring.cloud.inetutils properties, so the address of"
                    + " the first network interface is registered. To choose another, set"
                    + " roster.instance.ip.");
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
        return OwnAddress.best(candidates).map(Candidate::ip);
    }
}
