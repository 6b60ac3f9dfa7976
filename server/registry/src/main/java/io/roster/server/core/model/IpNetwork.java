// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.text.IpLiteral;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * A range of IP addresses such as 10.0.0.0/8. Immutable.
 *
 * @param address one address of the network
 * @param prefix the number of leading bits that all its addresses have in common
 */
public record IpNetwork(InetAddress address, int prefix) {

    /** Reads an address or {@code address/prefix}; null if the text is neither. */
    public static @Nullable IpNetwork parse(String text) {
        int slash = text.indexOf('/');
        InetAddress address = literal(slash < 0 ? text : text.substring(0, slash));
        if (address == null) {
            return null;
        }
        int bits = address.getAddress().length * 8;
        String length = slash < 0 ? String.valueOf(bits) : text.substring(slash + 1);
        if (!length.matches("[0-9]{1,3}") || Integer.parseInt(length) > bits) {
            return null;
        }
        return new IpNetwork(address, Integer.parseInt(length));
    }

    /** See {@link IpLiteral#parse}. */
    public static @Nullable InetAddress literal(String text) {
        return IpLiteral.parse(text);
    }

    /** Whether an address belongs to the network. */
    public boolean contains(InetAddress other) {
        byte[] own = address.getAddress();
        byte[] others = other.getAddress();
        if (own.length != others.length) {
            return false;
        }
        for (int bit = 0; bit < prefix; bit += 8) {
            int mask = prefix - bit >= 8 ? 0xff : 0xff << (8 - (prefix - bit));
            if (((own[bit / 8] ^ others[bit / 8]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return address.getHostAddress() + '/' + prefix;
    }
}
