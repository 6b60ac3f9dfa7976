// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.core.model.IpNetwork;
import io.roster.server.core.model.ServiceName;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.TextParseException;

/**
 * The names that the server answers for. With the zone {@code roster}:
 *
 * <pre>
 *   SERVICE.GROUP.NAMESPACE.svc.roster              a service; a dot in its name separates labels
 *   SERVICE.GROUP.svc.roster                        the same in the namespace public
 *   SERVICE.svc.roster                              the same in the group DEFAULT_GROUP, too
 *   _SERVICE._tcp.GROUP.NAMESPACE.svc.roster        a service as RFC 2782 writes it; also shorter
 *   10-0-0-1.addr.roster                            an IP address
 *   ns.roster                                       this server
 *   SERVICE.GROUP.nacos                             a service as Nacos writes it
 *   1.0.0.10.in-addr.arpa                           an IP address, for reverse lookups
 * </pre>
 *
 * {@link DnsLabels} writes the other characters of names. Thread: any.
 */
final class DnsZones {

    private static final String SERVICES = "svc";
    private static final String ADDRESSES = "addr";
    private static final String SERVER = "ns";

    private static final int MAX_LABEL = 63;
    private static final int MAX_NAME = 253;

    private static final Name NACOS = Name.fromConstantString("nacos.");
    private static final List<Name> REVERSE =
            List.of(Name.fromConstantString("in-addr.arpa."), Name.fromConstantString("ip6.arpa."));

    private final Name zone;
    private final ServiceIndex services;
    private final InetAddress self;

    /**
     * @param zone the domain of the services, without a dot at its end
     * @param self the address of this server
     */
    DnsZones(String zone, ServiceIndex services, InetAddress self) {
        this.zone = Name.fromConstantString(zone + '.');
        this.services = services;
        this.self = self;
    }

    /** The zone that a name belongs to; null if this server does not answer for it. */
    @Nullable
    Name zoneOf(Name name) {
        if (name.subdomain(zone)) {
            return zone;
        } else if (name.subdomain(NACOS)) {
            return NACOS;
        }
        return REVERSE.stream().filter(name::subdomain).findAny().orElse(null);
    }

    /** The name of this server. */
    Name server() {
        return concatenate(SERVER, zone);
    }

    /** The mail address of those who operate the zone, as SOA records need it. */
    Name operator() {
        return concatenate("hostmaster", zone);
    }

    /** The name of an IP address: the parts of the address with hyphens between them. */
    Name host(InetAddress address) {
        char separator = address instanceof Inet4Address ? '.' : ':';
        String text = address.getHostAddress();
        int scope = text.indexOf('%');
        return concatenate(
                (scope < 0 ? text : text.substring(0, scope)).replace(separator, '-') + '.' + ADDRESSES, zone);
    }

    private static Name concatenate(String name, Name zone) {
        try {
            return Name.fromString(name, zone);
        } catch (TextParseException tooLong) {
            throw new IllegalStateException("the length of the zone was checked", tooLong);
        }
    }

    /**
     * What a name stands for.
     *
     * @param in what {@link #zoneOf} has returned for it
     */
    DnsNode find(Name name, Name in) {
        if (name.equals(in)) {
            return DnsNode.Other.ZONE;
        } else if (REVERSE.contains(in)) {
            return reverse(name);
        }
        List<String> labels = DnsLabels.read(name, in.labels());
        if (labels == null) {
            return DnsNode.Other.MISSING;
        }
        int last = labels.size() - 1;
        if (in.equals(NACOS)) {
            ServiceName found = last == 0 ? null : service(labels.subList(0, last), labels.subList(last, last + 1));
            return found == null
                    ? below(List.of(labels.get(last), ServiceName.DEFAULT_NAMESPACE))
                    : new DnsNode.Service(found, false);
        }
        List<String> rest = labels.subList(0, last);
        return switch (labels.get(last)) {
            case SERVICES -> rest.isEmpty() ? DnsNode.Other.EMPTY : service(rest, protocolIn(name, last));
            case ADDRESSES -> rest.isEmpty() ? DnsNode.Other.EMPTY : address(rest);
            case SERVER -> rest.isEmpty() ? new DnsNode.Address(self) : DnsNode.Other.MISSING;
            default -> DnsNode.Other.MISSING;
        };
    }

    /** The position of the last protocol label before {@code end}, or -1. An escaped one does not count. */
    private static int protocolIn(Name name, int end) {
        int at = end - 1;
        while (at >= 0 && !DnsLabels.isProtocol(name.getLabelString(at))) {
            at--;
        }
        return at;
    }

    private DnsNode service(List<String> labels, int protocol) {
        int size = labels.size();
        if (protocol == 0) {
            return size == 1 ? DnsNode.Other.EMPTY : below(labels.subList(1, size));
        }
        ServiceName found;
        if (protocol > 0 && labels.get(0).startsWith("_")) {
            List<String> name = new ArrayList<>(labels.subList(0, protocol));
            name.set(0, name.get(0).substring(1));
            found = service(name, labels.subList(protocol + 1, size));
        } else {
            int end = Math.max(1, size - 2);
            found = service(labels.subList(0, end), labels.subList(end, size));
        }
        return found == null ? below(labels) : new DnsNode.Service(found, protocol > 0);
    }

    /**
     * Finds a service.
     *
     * @param name the parts of its name
     * @param place its group and its namespace; both may be left out
     */
    private @Nullable ServiceName service(List<String> name, List<String> place) {
        return place.size() > 2
                ? null
                : services.find(
                        place.size() == 2 ? place.get(1) : ServiceName.DEFAULT_NAMESPACE,
                        place.isEmpty() ? ServiceName.DEFAULT_GROUP : place.get(0),
                        String.join(".", name));
    }

    /** A name that is no service. Resolvers ask for the parts of a longer name one after the other (RFC 9156). */
    private DnsNode below(List<String> labels) {
        return services.hasAnyBelow(labels) ? DnsNode.Other.EMPTY : DnsNode.Other.MISSING;
    }

    private static DnsNode address(List<String> labels) {
        String text = labels.get(0);
        InetAddress ipv4 = IpNetwork.literal(text.replace('-', '.'));
        InetAddress address = ipv4 == null ? IpNetwork.literal(text.replace('-', ':')) : ipv4;
        return labels.size() > 1 || address == null ? DnsNode.Other.MISSING : new DnsNode.Address(address);
    }

    private DnsNode reverse(Name name) {
        try {
            return new DnsNode.Reverse(host(ReverseMap.fromName(name)));
        } catch (UnknownHostException partOfAnAddress) {
            return DnsNode.Other.EMPTY;
        }
    }

    /** The full name of a service, with a dot at its end; null if it is too long for DNS. */
    @Nullable
    String nameOf(ServiceName service) {
        String[] parts = service.name().split("\\.", -1);
        List<String> labels = new ArrayList<>();
        for (String part : parts) {
            labels.add(DnsLabels.of(part));
        }
        if (labels.contains("")) {
            labels = new ArrayList<>(List.of(DnsLabels.of(service.name())));
        }
        labels.add(DnsLabels.of(service.group()));
        labels.add(DnsLabels.of(service.namespace()));
        String name = String.join(".", labels) + '.' + SERVICES + '.' + zone;
        return name.length() > MAX_NAME + 1 || labels.stream().anyMatch(label -> label.length() > MAX_LABEL)
                ? null
                : name;
    }
}
