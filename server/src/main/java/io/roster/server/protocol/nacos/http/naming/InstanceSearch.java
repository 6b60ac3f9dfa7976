// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Parameters;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the registered instance that a request names. Over HTTP, as in the gRPC protocol of Nacos, a service has one instance
 * for each IP address and port, so requests need not name its cluster. Thread: any.
 */
final class InstanceSearch {

    private final Registry registry;
    private final FormReader reader;

    InstanceSearch(Registry registry, FormReader reader) {
        this.registry = registry;
        this.reader = reader;
    }

    /**
     * Finds the instance of the parameters {@code ip}, {@code port} and, if it is given, {@code clusterName}, whichever
     * client has registered it. If it is not registered, the request fails with an error that names it.
     *
     * @param then receives its newest registration, disabled or not
     */
    void find(Exchange exchange, ServiceName service, Consumer<ClaimView> then) {
        Parameters parameters = exchange.parameters();
        InstanceKey key = meantByOperator(exchange, service, reader.key(parameters));
        boolean hasCluster = reader.hasCluster(parameters);
        exchange.answerWhen(
                registry.inheritance().claims(service, each -> registry.claimsAt(each, key.ip(), key.port())),
                claims -> {
                    ClaimView found = find(claims, key, hasCluster);
                    if (found == null) {
                        throw notRegistered(service, key, hasCluster);
                    }
                    then.accept(found);
                });
    }

    /**
     * The newest claim of an instance, or null.
     *
     * @param hasCluster whether the cluster must be that of the key; if not, it is only preferred
     */
    static @Nullable ClaimView find(List<ClaimView> claims, InstanceKey key, boolean hasCluster) {
        ClaimView elsewhere = null;
        for (ClaimView claim : claims) {
            InstanceKey present = claim.registration().instance().key();
            if (claim.isNewest() && present.equals(key)) {
                return claim;
            }
            if (claim.isNewest()
                    && (!hasCluster || present.cluster().equals(key.cluster()))
                    && elsewhere == null
                    && claim.registration().isAt(key.ip(), key.port())) {
                elsewhere = claim;
            }
        }
        return elsewhere;
    }

    /** The listed key of the instance that a request names. Address rules do not apply to persistent instances. */
    InstanceKey meant(Exchange exchange, ServiceName service, InstanceKey named) {
        return exchange.parameters().flag("ephemeral", true)
                ? registry.instanceNames().meant(service, named, exchange.from())
                : named;
    }

    /** The same for a request that reads or overrides an instance, and may use any spelling. */
    InstanceKey meantByOperator(Exchange exchange, ServiceName service, InstanceKey named) {
        return exchange.parameters().flag("ephemeral", true)
                ? registry.instanceNames().meantByOperator(service, named, exchange.from())
                : named;
    }

    /** The error for an instance that is not registered. It begins with the text of Nacos. */
    static NacosError notRegistered(ServiceName service, InstanceKey key, boolean hasCluster) {
        return NacosError.notFound("no matched ip found! " + text(service, key) + " is not registered"
                + (hasCluster ? " in cluster " + key.cluster() : ""));
    }

    /** An instance in error messages. */
    static String text(ServiceName service, InstanceKey key) {
        return "instance " + key.ip() + ':' + key.port() + " of " + GroupedName.of(service);
    }
}
