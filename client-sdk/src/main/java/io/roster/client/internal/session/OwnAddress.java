// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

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

/** Finds the address at which others reach this program, for the SDK and the starter. Stateless; thread: any. */
public final class OwnAddress {
    private static final Logger log = LoggerFactory.getLogger(OwnAddress.class);

    /**
     * An address of a network interface that is up.
     *
     * @param isOnLoopback whether the interface is the loopback one, whatever the address
     */
    public record Candidate(int index, String device, String displayName, boolean isOnLoopback, InetAddress address) {
        /** Others do not know the scope of an IPv6 address. */
        public String ip() {
            return address.getHostAddress().split("%", 2)[0];
        }
    }

    private OwnAddress() {}

    public static String find() {
        Candidate chosen = choose(candidates());
        log.info("using {} (network interface {}) as this application's address", chosen.ip(), chosen.device());
        return chosen.ip();
    }

    /** The same for the handshake, where the choice is not worth a log line. */
    public static String reported() {
        return choose(candidates()).ip();
    }

    public static List<Candidate> candidates() {
        List<Candidate> all = new ArrayList<>();
        try {
            for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
                if (device.isUp()) {
                    String displayName = Objects.requireNonNullElse(device.getDisplayName(), device.getName());
                    boolean isLoopback = device.isLoopback();
                    device.inetAddresses()
                            .forEach(address -> all.add(new Candidate(
                                    device.getIndex(), device.getName(), displayName, isLoopback, address)));
                }
            }
        } catch (SocketException unreadable) {
            log.warn("cannot list the network interfaces: {}", unreadable.getMessage());
        }
        return all;
    }

    static Candidate choose(List<Candidate> all) {
        return best(all.stream().filter(each -> !each.address().isLoopbackAddress()))
                .orElse(new Candidate(0, "loopback", "loopback", true, InetAddress.getLoopbackAddress()));
    }

    /**
     * The best address that is not link-local. The loopback interface comes last, because all hosts behind a direct-routing
     * load balancer have its address there. Then IPv4 comes before IPv6, and then the order of the interfaces decides.
     */
    public static Optional<Candidate> best(Stream<Candidate> candidates) {
        return candidates
                .filter(each -> !each.address().isLinkLocalAddress())
                .min(Comparator.comparing(Candidate::isOnLoopback)
                        .thenComparing(each -> !(each.address() instanceof Inet4Address))
                        .thenComparingInt(Candidate::index));
    }
}
