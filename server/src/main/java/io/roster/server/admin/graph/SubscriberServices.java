// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.graph;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.text.Host;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the services that a subscriber belongs to: those that it has registered, else those at its own address. Nacos
 * 1.x clients register and subscribe in unrelated requests, maybe with different members. Registrations are replicated,
 * so the subscriber's member can decide. Immutable.
 */
final class SubscriberServices {

    /** A client with more instances registers them for other applications. */
    private static final int MAX_OWN = 1_000;

    private static final Set<String> NACOS_PROTOCOLS = Set.of("nacos", "http");

    private final ListMultimap<Host, Registration> byAddress;

    /** The addresses from which clients of other hosts connect. */
    private final Set<String> proxies;

    enum Evidence {
        CONNECTION,
        ADDRESS,
        /** The subscriber may belong to any of the services, or to none. */
        AMBIGUOUS
    }

    record Match(Set<ServiceName> services, Evidence evidence) {

        static Match of(List<Registration> instances, Evidence evidence) {
            return new Match(instances.stream().map(Registration::service).collect(Collectors.toSet()), evidence);
        }
    }

    /** Waits for the event loops, unless each of the subscribers has registrations. */
    SubscriberServices(Registry registry, ClientManager clients, Stream<Client> subscribers) {
        Set<Host> hosts = subscribers
                .filter(each -> each.registrationCount() == 0)
                .map(each -> Host.of(each.info().ownHost()))
                .collect(Collectors.toSet());
        List<Registration> instances = hosts.isEmpty()
                ? List.of()
                : registry.index()
                        .<Registration>at(
                                hosts,
                                (service, found) -> service.claims().stream()
                                        .filter(each -> hosts.contains(address(each)))
                                        .forEach(found))
                        .join();
        byAddress = Multimaps.index(instances, SubscriberServices::address);
        proxies = hosts.isEmpty()
                ? Set.of()
                : clients.after("").stream()
                        .map(Client::info)
                        .filter(each -> !each.reportedHost().isEmpty())
                        .map(ClientInfo::host)
                        .collect(Collectors.toSet());
    }

    /** What a client has registered for its own application. */
    private static List<Registration> registeredBy(Client client) {
        return client.registrationCount() > MAX_OWN
                ? List.of()
                : client.registrations().stream().map(Registration.class::cast).toList();
    }

    /** The services of a client that subscribes in a namespace. */
    Match of(Client subscriber, String namespace) {
        if (subscriber.registrationCount() > 0) {
            return Match.of(registeredBy(subscriber), Evidence.CONNECTION);
        }
        ClientInfo info = subscriber.info();
        List<Registration> near = byAddress.get(Host.of(info.ownHost())).stream()
                .filter(each -> each.service().namespace().equals(namespace))
                .filter(each -> agree(subscriber.principal(), each.client().principal()))
                .filter(each -> ClientInfo.isAppName(info.app()) ? hasName(each, info.app()) : mayOwn(info, each))
                .toList();
        boolean isClear =
                ClientInfo.isAppName(info.app()) || (!proxies.contains(info.ownHost()) && isOneApplication(near));
        return Match.of(near, isClear ? Evidence.ADDRESS : Evidence.AMBIGUOUS);
    }

    /** A client knows nothing of a corrected address. */
    private static Host address(Registration instance) {
        return Host.of(instance.sent().key().ip());
    }

    /** An unknown value agrees with any other. */
    private static boolean agree(String one, String other) {
        return one.isEmpty() || other.isEmpty() || one.equals(other);
    }

    private static boolean hasName(Registration instance, String app) {
        return app.equals(instance.client().info().app()) || app.equals(instance.application());
    }

    /** An application without a name registers as it subscribes. A persistent instance keeps nothing of its client. */
    private static boolean mayOwn(ClientInfo unnamed, Registration instance) {
        return NACOS_PROTOCOLS.contains(unnamed.protocol())
                && !ClientInfo.isAppName(instance.client().info().app())
                && (instance.sent().isPersistent()
                        || instance.isLeased() == unnamed.protocol().equals("http"));
    }

    /** A Dubbo application registers many services with one port. */
    private static boolean isOneApplication(List<Registration> instances) {
        return isOne(instances.stream().map(Registration::application))
                || isOne(instances.stream()
                        .map(each -> each.instance().key())
                        .map(key -> Host.canonical(key.ip()) + ':' + key.port()));
    }

    private static boolean isOne(Stream<String> values) {
        return values.distinct().limit(2).count() == 1;
    }
}
