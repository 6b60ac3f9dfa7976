// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import com.google.common.base.Splitter;
import io.roster.server.core.model.IpNetwork;
import io.roster.server.text.Host;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The networks of the proxies that may name the address of their clients. Immutable. */
public record TrustedProxies(List<IpNetwork> networks) {
    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    private static final Splitter COMMA = Splitter.on(',').trimResults().omitEmptyStrings();

    /** Some proxies append the client's port. */
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):[0-9]{1,5}");

    /** Parses comma-separated addresses and networks; null if one is not valid. */
    public static @Nullable TrustedProxies parse(String text) {
        List<IpNetwork> networks = new ArrayList<>();
        for (String each : COMMA.split(text)) {
            IpNetwork network = IpNetwork.parse(each);
            if (network == null) {
                return null;
            }
            networks.add(network);
        }
        return new TrustedProxies(List.copyOf(networks));
    }

    public boolean isEmpty() {
        return networks.isEmpty();
    }

    public boolean contains(InetAddress address) {
        for (IpNetwork network : networks) {
            if (network.contains(address)) {
                return true;
            }
        }
        return false;
    }

    /**
     * The trusted address of a request, with the port of its connection. Each proxy appends its peer to
     * X-Forwarded-For, so the rightmost hop that is no trusted proxy is the client, which may have forged the rest.
     *
     * @param headers returns the values of a header by its lowercase name
     */
    public InetSocketAddress clientOf(InetSocketAddress peer, Function<String, Iterable<String>> headers) {
        if (isEmpty() || !contains(peer.getAddress())) {
            return peer;
        }
        String forwarded = String.join(",", headers.apply("x-forwarded-for"));
        List<String> hops =
                COMMA.splitToList(forwarded.isEmpty() ? String.join(",", headers.apply("x-real-ip")) : forwarded);
        InetAddress client = peer.getAddress();
        for (int i = hops.size() - 1; i >= 0 && contains(client); i--) {
            Matcher withPort = WITH_PORT.matcher(hops.get(i));
            InetAddress hop = Host.address(withPort.matches() ? withPort.group(1) : hops.get(i));
            if (hop == null) {
                break;
            }
            client = hop;
        }
        return new InetSocketAddress(client, peer.getPort());
    }
}
