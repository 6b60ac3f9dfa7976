// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the address at which others reach this program. Stateless; thread: any. */
final class OwnAddress {
    private static final Logger log = LoggerFactory.getLogger(OwnAddress.class);

    /** An address of a network interface that is up. */
    record Candidate(int index, String device, InetAddress address) {
        /** Others do not know the scope of an IPv6 address. */
        String ip() {
            return address.getHostAddress().split("%", 2)[0];
        }
    }

    private OwnAddress() {}

    static String find() {
        Candidate chosen = choose(candidates());
        log.info("this program's address is {}, of interface {}", chosen.ip(), chosen.device());
        return chosen.ip();
    }

    /** The same for the handshake, where the choice is not worth a log line. */
    static String reported() {
        return choose(candidates()).ip();
    }

    private static List<Candidate> candidates() {
        List<Candidate> all = new ArrayList<>();
        try {
            for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
                if (device.isUp()) {
                    device.inetAddresses()
                            .forEach(address -> all.add(new Candidate(device.getIndex(), device.getName(), address)));
                }
            }
        } catch (SocketException unreadable) {
            log.warn("cannot list the network interfaces: {}", unreadable.getMessage());
        }
        return all;
    }

    static Candidate choose(List<Candidate> all) {
        return all.stream()
                .filter(each ->
                        !each.address().isLoopbackAddress() && !each.address().isLinkLocalAddress())
                .min(Comparator.comparing((Candidate each) -> !(each.address() instanceof Inet4Address))
                        .thenComparingInt(Candidate::index))
                .orElse(new Candidate(0, "loopback", InetAddress.getLoopbackAddress()));
    }
}
