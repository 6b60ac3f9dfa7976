// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the address of a Eureka instance in a service. That is its IP address and port, unless another process has the
 * same: Eureka's consumers call the host name, so the IP address is often a placeholder, and so is the secure port.
 * Thread: any.
 */
record AddressConflicts(Registry registry, EurekaRegistrations registrations) {

    private static final Logger log = LoggerFactory.getLogger(AddressConflicts.class);

    /** Registers an instance in one service, and returns its key there. */
    CompletableFuture<InstanceKey> store(
            Exchange exchange, ServiceName service, Instance sent, EurekaFields fields, List<Registration> former) {
        Instance usual = registry.instanceNames().listed(service, sent, exchange.from());
        return choosePort(service, usual, fields, former)
                .thenCompose(atPort -> othersAt(service, atPort.key(), fields).thenCompose(others -> {
                    List<Registration> otherHosts = isOwnAddress(exchange, atPort.key())
                            ? List.of()
                            : others.stream()
                                    .filter(each -> !isOnHost(each, fields))
                                    .toList();
                    Instance byHost = byHostName(atPort, fields);
                    Instance listed =
                            !otherHosts.isEmpty() || isKnownAt(service, byHost.key(), former) ? byHost : atPort;
                    others.stream()
                            .filter(each -> each.instance().key().equals(listed.key()) && !otherHosts.contains(each))
                            .forEach(each -> warn(each, fields));
                    return Futures.all(otherHosts.stream()
                                    .map(each -> moveToHostName(exchange, each, listed, fields))
                                    .toList())
                            .thenCompose(moved -> registrations.store(exchange, service, listed, fields));
                }));
    }

    /** An instance with both ports is listed at the secure one, unless another process on its host has that. */
    private CompletableFuture<Instance> choosePort(
            ServiceName service, Instance usual, EurekaFields fields, List<Registration> former) {
        int port = fields.port().number();
        if (!fields.port().isEnabled() || port == usual.key().port()) {
            return CompletableFuture.completedFuture(usual);
        }
        Instance plain = usual.like(
                new InstanceKey(usual.key().ip(), port, usual.key().cluster()),
                usual.weight(),
                usual.isEnabled(),
                usual.isHealthy());
        List<Registration> alsoSecure = former.stream()
                .filter(each -> EurekaRegistrations.fields(each).securePort().equals(fields.securePort()))
                .toList();
        boolean isKnown = isKnownAt(service, plain.key(), alsoSecure)
                || isKnownAt(service, byHostName(plain, fields).key(), alsoSecure);
        Predicate<Registration> sharesPort = other -> isOnHost(other, fields)
                && EurekaRegistrations.fields(other).port().number() != port;
        return othersAt(service, usual.key(), fields)
                .thenApply(others -> isKnown || others.stream().anyMatch(sharesPort) ? plain : usual);
    }

    /** The other Eureka instances that have registered an address, or are listed there. */
    private CompletableFuture<List<Registration>> othersAt(ServiceName service, InstanceKey key, EurekaFields fields) {
        return registry.named(service, key)
                .thenApply(claims -> claims.stream()
                        .filter(each -> isOtherInstance(each, fields))
                        .toList());
    }

    private static boolean isOtherInstance(Registration claim, EurekaFields fields) {
        EurekaFields other = claim.instance().eureka();
        return other != null
                && claim.isLeased()
                && !MigrationMarks.isCopy(claim.instance())
                && !(other.id().equals(fields.id())
                        && (other.isPartial() || other.app().equals(fields.app())));
    }

    /** If the request comes from that address, any other host name there is that of a former container. */
    private static boolean isOwnAddress(Exchange exchange, InstanceKey key) {
        return Host.same(exchange.host(), key.ip()) && !Host.same(key.ip(), "127.0.0.1") && !Host.same(key.ip(), "::1");
    }

    private static boolean isOnHost(Registration other, EurekaFields fields) {
        return Host.same(EurekaRegistrations.fields(other).hostName(), fields.hostName());
    }

    /** An instance returns to the key that it has, or that has its drain or override, also if the conflict is over. */
    private boolean isKnownAt(ServiceName service, InstanceKey key, List<Registration> former) {
        return former.stream().anyMatch(each -> each.instance().key().equals(key))
                || !registry.instanceNames().controlled(service, key).isEmpty();
    }

    private static Instance byHostName(Instance usual, EurekaFields fields) {
        Instance sent = AddressRules.registered(usual);
        String host = fields.hostName();
        boolean isUsable = Text.isName(host)
                && host.length() <= Limits.IP_LENGTH
                && !Host.same(host, sent.key().ip());
        return isUsable
                ? AddressRules.listedAt(
                        new InstanceKey(host, sent.key().port(), sent.key().cluster()), sent)
                : usual;
    }

    /** No instance keeps a shared address, because its drain would apply to all that have registered it. */
    private CompletableFuture<List<Registration>> moveToHostName(
            Exchange exchange, Registration other, Instance next, EurekaFields ofNext) {
        EurekaFields fields = EurekaRegistrations.fields(other);
        Instance moved = byHostName(other.instance(), fields);
        if (moved.key().equals(next.key())) {
            warn(other, ofNext);
        }
        return moved.key().equals(other.instance().key())
                ? CompletableFuture.completedFuture(List.of())
                : registrations
                        .store(exchange, other.service(), moved, fields)
                        .thenCompose(stored -> registrations.remove(exchange, List.of(other)));
    }

    private static void warn(Registration replaced, EurekaFields next) {
        log.warn(
                "Eureka instance {} replaces {} in {}, because both have the address {}. If both are running, give each its own port",
                Text.shown(next.id()),
                Text.shown(EurekaRegistrations.fields(replaced).id()),
                replaced.service(),
                replaced.instance().key());
    }
}
