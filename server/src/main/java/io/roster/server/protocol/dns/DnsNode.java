// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.core.model.ServiceName;
import java.net.InetAddress;
import org.xbill.DNS.Name;

/** What a DNS name of this server stands for. */
sealed interface DnsNode {

    /**
     * The instances of a service.
     *
     * @param isLocation whether the name is written as in RFC 2782, for SRV records
     */
    record Service(ServiceName name, boolean isLocation) implements DnsNode {}

    /** An IP address. */
    record Address(InetAddress address) implements DnsNode {}

    /** The name of an IP address, as reverse lookups ask for it. */
    record Reverse(Name host) implements DnsNode {}

    /** Names without an address. */
    enum Other implements DnsNode {
        /** The beginning of a zone. */
        ZONE,

        /** There are only names below it. */
        EMPTY,

        /** Neither it nor a name below it exists. */
        MISSING
    }
}
