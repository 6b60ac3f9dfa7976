// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.proto.v1.DiagnosisGrpc;
import io.roster.proto.v1.WhyRequest;
import io.roster.proto.v1.WhyResponse;
import io.roster.server.admin.api.AdminContext;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.Question;
import io.roster.server.cluster.member.Answers;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ScannedService;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Fanouts;
import io.roster.server.text.Text;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Finds out why a call may have failed. Each server has its own revisions, so each writes the {@link CallStory} of its own
 * subscribers. The answer takes the changes from the server of the instance, and the verdict from that of the caller. Thread: any.
 */
final class FailedCalls {

    /** An address with more services is asked about with one of them. */
    private static final int MAX_SERVICES = 20;

    private final AdminContext context;
    private final HealthOperations health;
    private final Registry registry;
    private final Question<WhyRequest, WhyResponse> stories;

    FailedCalls(AdminContext context, HealthOperations health) {
        this.health = health;
        this.context = context;
        this.registry = context.registry();
        this.stories = new Question<>(context, DiagnosisGrpc.getWhyMethod(), this::story);
    }

    /** Waits for the other servers. */
    WhyResponse explain(WhyRequest request) {
        if (request.getCaller().isEmpty()) {
            throw RegistryException.invalid("caller", "", "an IP address or the name of an application");
        }
        NativeDecoder.label("caller", request.getCaller(), Limits.IP_LENGTH);
        InstanceKey instance = context.decoder().instanceKey(request.getInstance());
        long nowMs = System.currentTimeMillis();
        WhyRequest.Builder asked = request.toBuilder().setAtMs(request.getAtMs() == 0 ? nowMs : request.getAtMs());
        List<ServiceName> services =
                request.hasService() ? List.of(context.decoder().service(request.getService())) : servicesAt(instance);
        return services.stream()
                .map(service -> stories.askAll(
                        asked.setService(NativeEncoder.ref(service)).build()))
                .toList()
                .stream()
                .map(answers -> merged(answers.join()))
                .filter(each -> each.getChangesCount() > 0)
                .max(Comparator.comparing(FailedCalls::knowsCaller).thenComparing(WhyResponse::getVerdict))
                .orElseThrow(() -> RegistryException.notFound("no recent list has had "
                        + Text.address(instance.ip(), instance.port())
                        + "; the caller has this address from elsewhere, or from long ago"));
    }

    private static boolean knowsCaller(WhyResponse story) {
        return story.getDeliveriesCount() > 0;
    }

    private static WhyResponse merged(Answers<WhyResponse> answers) {
        Collection<WhyResponse> all = answers.byServer().values();
        WhyResponse ofCaller = Collections.max(
                all, Comparator.comparing(FailedCalls::knowsCaller).thenComparing(WhyResponse::getVerdict));
        WhyResponse ofInstance =
                all.stream().filter(WhyResponse::getFirstHand).findFirst().orElse(ofCaller);
        return ofCaller.toBuilder()
                .clearChanges()
                .addAllChanges(ofInstance.getChangesList())
                .setFirstHand(ofInstance.getFirstHand())
                .setText(
                        ofCaller.getVerdict() == WhyResponse.Verdict.VERDICT_LISTED
                                        && ofInstance.getVerdict() == ofCaller.getVerdict()
                                ? ofInstance.getText()
                                : ofCaller.getText())
                .setProblem(answers.problem())
                .build();
    }

    /** The services that have an instance at an address, or had one lately. */
    private List<ServiceName> servicesAt(InstanceKey address) {
        Set<ServiceName> services = new TreeSet<>(ScannedService.<ServiceName>scan(registry, (service, found) -> {
                    if (service.claims().stream()
                            .anyMatch(claim ->
                                    CallStory.isAt(address, claim.instance().key()))) {
                        found.accept(service.name());
                    }
                })
                .join());
        registry.histories().all().join().stream()
                .filter(history -> history.changes().stream().anyMatch(change -> CallStory.isAt(address, change.key())))
                .forEach(history -> services.add(history.service()));
        return services.stream().limit(MAX_SERVICES).toList();
    }

    private CompletableFuture<WhyResponse> story(WhyRequest request) {
        ServiceName service = context.decoder().service(request.getService());
        InstanceKey instance = context.decoder().instanceKey(request.getInstance());
        Fanouts fanouts = context.fanouts();
        List<ServiceName> all = Stream.concat(Stream.of(service), registry.inheritance().heirs(service).stream())
                .toList();
        var history = registry.histories().of(service);
        var claims = registry.claimsAt(service, instance.ip(), instance.port());
        var deliveries =
                EventLoop.concatenate(all.stream().map(fanouts::deliveries).toList());
        var subscriptions =
                EventLoop.concatenate(all.stream().map(fanouts::subscriptionsTo).toList());
        return CompletableFuture.allOf(history, claims, deliveries, subscriptions)
                .thenApply(done -> new CallStory(context, health, instance, request.getCaller(), request.getAtMs())
                        .write(history.join(), claims.join(), deliveries.join(), subscriptions.join()));
    }
}
