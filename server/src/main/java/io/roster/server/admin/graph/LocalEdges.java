// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.graph;

import com.google.common.collect.Multimaps;
import io.roster.proto.v1.DependencyConsumer;
import io.roster.proto.v1.DependencyNode;
import io.roster.proto.v1.GetDependenciesResponse;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.graph.SubscriberServices.Evidence;
import io.roster.server.admin.graph.SubscriberServices.Match;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.client.StartupGrace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Inheritance;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.push.Fanouts;
import io.roster.server.push.SubscriptionView;
import io.roster.server.text.Host;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The edges of one service that follow from this member's subscriptions, for any user. Used by one thread. */
public final class LocalEdges {

    /** Of each kind. More than a response has, because permissions and health select among them later. */
    private static final int MAX_EDGES = 20_000;

    private final Registry registry;
    private final Fanouts fanouts;
    private final ClientManager clients;
    private final StartupGrace startupGrace;

    /** The service that has the instances. */
    private final ServiceName source;

    /** The names under which consumers get the list. */
    private final Set<ServiceName> names;

    private final Set<Edge> subscribers = new HashSet<>();
    private final Set<Edge> dependencies = new HashSet<>();
    private final Set<DependencyConsumer> consumers = new HashSet<>();
    private final GetDependenciesResponse.Builder response = GetDependenciesResponse.newBuilder();

    private record Subscriber(Client client, String namespace) {}

    private record Edge(ServiceName neighbour, Evidence evidence) {

        DependencyNode message() {
            return DependencyNode.newBuilder()
                    .setService(NativeEncoder.ref(neighbour))
                    .setByAddress(evidence == Evidence.ADDRESS)
                    .build();
        }
    }

    public LocalEdges(
            Registry registry, Fanouts fanouts, ClientManager clients, StartupGrace startupGrace, ServiceName service) {
        Inheritance inheritance = registry.inheritance();
        this.registry = registry;
        this.fanouts = fanouts;
        this.clients = clients;
        this.startupGrace = startupGrace;
        this.source = inheritance.source(service);
        this.names = new HashSet<>(inheritance.heirs(service));
        names.add(service);
    }

    /** Waits for the event loops. The nodes have no health yet. */
    GetDependenciesResponse collect() {
        Set<Client> owners = possibleOwners();
        List<SubscriptionView> all = fanouts.subscriptions(
                        (client, service) -> owners.contains(client) || names.contains(service))
                .join();
        SubscriberServices services =
                new SubscriberServices(registry, clients, all.stream().map(SubscriptionView::client));
        Multimaps.index(
                        all,
                        each -> new Subscriber(each.client(), each.service().namespace()))
                .asMap()
                .forEach((subscriber, subscriptions) -> {
                    Match match = services.of(subscriber.client(), subscriber.namespace());
                    for (SubscriptionView each : subscriptions) {
                        if (isOwnDubboInterface(each.service(), match)) {
                            continue;
                        }
                        if (names.contains(each.service())) {
                            addSubscriber(subscriber, match);
                        } else if (match.services().contains(source)
                                && !each.service().equals(source)
                                && !registry.isUnregisteredDubboInterface(each.service())) {
                            addDependency(each.service(), match.evidence());
                        }
                    }
                });
        subscribers.forEach(each -> response.addSubscribers(each.message()));
        dependencies.forEach(each -> response.addDependencies(each.message()));
        return response.addAllConsumers(consumers)
                .setStarting(!startupGrace.isOver())
                .build();
    }

    private Set<Client> possibleOwners() {
        List<Registration> claims = registry.claims(source).join().stream()
                .map(ClaimView::registration)
                .toList();
        Set<Host> hosts =
                claims.stream().map(each -> Host.of(each.instance().key().ip())).collect(Collectors.toSet());
        Set<Client> registrants = claims.stream().map(Registration::client).collect(Collectors.toSet());
        return clients.after("").stream()
                .filter(client -> client.subscriptionCount() > 0)
                .filter(client -> client.registrationCount() == 0
                        ? hosts.contains(Host.of(client.info().ownHost()))
                        : registrants.contains(client))
                .collect(Collectors.toSet());
    }

    /** A Dubbo provider subscribes to its own interfaces, but does not call them. */
    private static boolean isOwnDubboInterface(ServiceName service, Match subscriber) {
        return service.isDubboInterface()
                && subscriber.evidence() == Evidence.CONNECTION
                && subscriber.services().contains(service);
    }

    private void addSubscriber(Subscriber subscriber, Match match) {
        if (match.services().isEmpty() || match.evidence() == Evidence.AMBIGUOUS) {
            // Client.application() may be the name of a service that the user may not read.
            ClientInfo info = subscriber.client().info();
            DependencyConsumer.Builder consumer =
                    DependencyConsumer.newBuilder().setNamespace(subscriber.namespace());
            add(
                    consumers,
                    (ClientInfo.isAppName(info.app()) ? consumer.setApp(info.app()) : consumer.setHost(info.ownHost()))
                            .build());
        } else {
            match.services().forEach(each -> add(subscribers, new Edge(each, match.evidence())));
        }
    }

    private void addDependency(ServiceName service, Evidence evidence) {
        if (evidence == Evidence.AMBIGUOUS) {
            response.setAmbiguous(true);
        } else {
            add(dependencies, new Edge(service, evidence));
        }
    }

    private <T> void add(Set<T> edges, T edge) {
        if (edges.size() < MAX_EDGES) {
            edges.add(edge);
        } else if (!edges.contains(edge)) {
            response.setTruncated(true);
        }
    }
}
