// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import com.google.common.collect.Lists;
import io.roster.proto.v1.ExplainResponse;
import io.roster.proto.v1.ExplainResponse.Fact;
import io.roster.proto.v1.InstanceCheck;
import io.roster.server.admin.clients.ClientRejections;
import io.roster.server.admin.diagnosis.Explainer.Topic;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.core.state.Registry;
import io.roster.server.push.Fanouts;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Host;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Collects from all members why a consumer gets an instance or does not. Thread: any; no method blocks. */
public final class Explanations {

    /** Each task goes through the instances of a service. */
    private static final Purpose EXPLANATIONS = Purpose.operatorCalls("explanations");

    private final Registry registry;
    private final AccessControl access;
    private final Fanouts fanouts;
    private final CheckResults results;
    private final InstanceStates states;
    private final AddressProblems addresses;
    private final ClientRejections rejections;
    private final Function<ServiceName, Sentence> dns;
    private final Function<ServiceName, CompletableFuture<Sentence>> eureka;
    private final Lane lane;

    /**
     * @param dns says by which DNS name a service is found; empty if DNS is off
     * @param eureka says why Eureka's clients do not get a service; empty if there is nothing to say
     */
    public Explanations(
            Registry registry,
            AccessControl access,
            Fanouts fanouts,
            CheckResults results,
            InstanceStates states,
            AddressProblems addresses,
            ClientRejections rejections,
            Function<ServiceName, Sentence> dns,
            Function<ServiceName, CompletableFuture<Sentence>> eureka,
            Workers workers) {
        this.registry = registry;
        this.access = access;
        this.fanouts = fanouts;
        this.results = results;
        this.states = states;
        this.addresses = addresses;
        this.rejections = rejections;
        this.dns = dns;
        this.eureka = eureka;
        this.lane = workers.open(EXPLANATIONS);
    }

    /**
     * Why a view contains an instance or does not.
     *
     * @param user the name of the user, token or certificate that wants to read the service; empty: any
     * @param consumer the IP address or the zone of the consumer, or empty
     */
    CompletableFuture<ExplainResponse> explain(
            Caller caller, ServiceName service, InstanceKey instance, View view, String user, String consumer) {
        access.authorize(caller, Role.OPERATE, service, "Explain");
        List<Fact> facts = new ArrayList<>(List.of(permission(caller, service, user)));
        Sentence dnsName = dns.apply(service);
        if (!dnsName.isEmpty()) {
            facts.add(Explainer.fact(Topic.DNS, dnsName, false));
        }
        var rejected = rejections.about(caller, service, instance.ip());
        return eureka.apply(service)
                .thenCompose(leftOut -> {
                    if (!leftOut.isEmpty()) {
                        facts.add(Explainer.fact(Topic.REGISTRATION, leftOut, false));
                    }
                    return consumer(service, view, consumer);
                })
                .thenCompose(found -> registry.facts(service)
                        .thenApplyAsync(
                                all -> new Explainer(registry, all, instance, found, !dnsName.isEmpty()),
                                lane.of(caller.budgetName())))
                .thenCompose(explainer -> {
                    ServiceName source = explainer.source;
                    if (!source.equals(service)) {
                        access.authorize(caller, Role.OPERATE, source, "Explain");
                    }
                    var checked = results.of(source);
                    return addresses.of(source, explainer.key).thenCompose(problem -> {
                        if (!problem.isEmpty()) {
                            facts.add(0, Explainer.fact(Topic.ADDRESS, problem, false));
                        }
                        return checked.thenCompose(checks -> explain(explainer, checks, facts));
                    });
                })
                .thenCombine(
                        rejected,
                        (explanation, texts) -> explanation.toBuilder()
                                .addAllFacts(Lists.transform(texts, text -> Explainer.fact(Topic.CLIENT, text, false)))
                                .build());
    }

    private CompletableFuture<ExplainResponse> explain(
            Explainer explainer, List<InstanceCheck> checks, List<Fact> facts) {
        return registry.claims(explainer.source)
                .thenCombine(
                        states.of(explainer.source, checks),
                        (claims, texts) -> explainer.explain(claims, checks, texts, facts));
    }

    /** The consumer in a zone, or at an IP address. A subscriber of this server has its own zone and protocol. */
    private CompletableFuture<ListConsumer> consumer(ServiceName service, View view, String name) {
        InetAddress ip = Host.address(name);
        if (ip == null) {
            return CompletableFuture.completedFuture(new ListConsumer(name, view, ListConsumer.Dialect.ROSTER));
        }
        String host = ip.getHostAddress();
        return fanouts.subscriptionsTo(service)
                .thenApply(all -> all.stream()
                        .filter(each -> Host.same(each.client().info().ownHost(), host))
                        .findFirst()
                        .map(each -> registry.lists().consumer(each.client(), view))
                        .orElseGet(() ->
                                new ListConsumer(registry.lists().zoneAt(host), view, ListConsumer.Dialect.ROSTER)));
    }

    private Fact permission(Caller caller, ServiceName service, String user) {
        if (!access.isOn()) {
            return Explainer.fact(Topic.PERMISSION, ListingText.ALL_MAY_READ.of(), false);
        } else if (user.isEmpty()) {
            return Explainer.fact(Topic.PERMISSION, ListingText.READERS_ONLY.of(), false);
        }
        boolean isRefused = !access.may(caller, user, Role.READ, service);
        Sentence text = isRefused ? ListingText.USER_MAY_NOT_READ.of(user) : ListingText.USER_MAY_READ.of(user);
        return Explainer.fact(Topic.PERMISSION, text, isRefused);
    }
}
