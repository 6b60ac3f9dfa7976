// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.core.model.ListConsumer.Dialect;
import io.roster.server.core.model.Listing.Reason;
import io.roster.server.text.Host;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides which instances a protocol cannot represent. One of them can make a consumer reject its whole list. They are
 * left out before zones and the protection threshold apply, so that only usable instances count there. Thread: any.
 */
public final class Unrepresentable {

    /** The lengths are those of RFC 1035, 2.3.4. Underscores are common in the names of containers. */
    private static final Pattern HOST_NAME = Pattern.compile("(?=.{0,252}[^.]\\.?$)[\\w-]{1,63}(\\.[\\w-]{1,63})*\\.?");

    private Unrepresentable() {}

    /** The instances of a service that a dialect leaves out, each with the reason. */
    public static Map<InstanceKey, Reason> in(List<Instance> instances, Dialect dialect) {
        if (!dialect.isLoadBalancer()) {
            return Map.of();
        }
        boolean isAlias = dialect == Dialect.DNS_ADDRESS
                && usefulness(instances, Unrepresentable::isHostName) > usefulness(instances, Unrepresentable::isIp);
        Map<InstanceKey, Reason> reasons = new HashMap<>();
        for (Instance instance : instances) {
            Reason reason = reason(instance.key(), dialect, isAlias);
            if (reason != null) {
                reasons.put(instance.key(), reason);
            }
        }
        return reasons;
    }

    /** A DNS name has either addresses or an alias (RFC 2181, 10.1). It gets the kind with the better instance. */
    private static int usefulness(List<Instance> instances, Predicate<String> isOfKind) {
        int best = 0;
        for (Instance instance : instances) {
            if (instance.weight() > 0 && isOfKind.test(instance.key().ip())) {
                if (instance.isHealthy()) {
                    return 2;
                }
                best = 1;
            }
        }
        return best;
    }

    private static @Nullable Reason reason(InstanceKey key, Dialect dialect, boolean isAlias) {
        if (key.port() == 0 && dialect != Dialect.DNS_ADDRESS) {
            return Reason.NO_PORT;
        } else if (isIp(key.ip())) {
            return isAlias ? Reason.BESIDE_ALIAS : null;
        } else if (isHostName(key.ip())) {
            return isAlias || dialect == Dialect.DNS_SRV ? null : Reason.HOST_NAME;
        }
        return Host.address(key.ip()) == null ? Reason.INVALID_HOST : Reason.LINK_LOCAL;
    }

    /** A link-local IPv6 address needs the name of an interface, which differs on each machine. */
    private static boolean isIp(String host) {
        InetAddress address = Host.address(host);
        return address != null && !(address instanceof Inet6Address && address.isLinkLocalAddress());
    }

    private static boolean isHostName(String host) {
        return Host.address(host) == null && HOST_NAME.matcher(host).matches();
    }
}
