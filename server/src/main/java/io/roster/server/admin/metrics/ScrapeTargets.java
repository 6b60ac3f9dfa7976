// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.metrics;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lists instances for Prometheus's HTTP service discovery. Disabled and drained ones are among them, because they still run,
 * and operators need their metrics. Thread: any.
 */
public record ScrapeTargets(Registry registry, AccessControl access) {

    /** The most instances in one answer: it is encoded as a whole. */
    private static final int MAX_TARGETS = 10_000;

    /** The loops are asked for so many services at a time. */
    private static final int BATCH = 16;

    /** Answers with the instances of one service, of one namespace or of all that the caller may read. */
    public void send(
            Exchange exchange,
            @Nullable String namespace,
            @Nullable String service,
            BiFunction<ServiceName, Instance, ScrapeTarget> target) {
        // Prometheus keeps its targets after an error.
        registry.lists().states().requireComplete();
        Predicate<ServiceName> readable = access.readable(exchange.caller());
        Iterator<ServiceName> names = Iterators.filter(
                registry.inheritance().names(namespace, null, null),
                name -> (service == null || name.name().equals(service)) && readable.test(name));
        new Response(exchange, Iterators.partition(names, BATCH), namespace != null, target).collect();
    }

    /** One response while it is collected. Its steps run one after the other. */
    private final class Response {
        private final Exchange exchange;
        private final Iterator<List<ServiceName>> batches;
        private final boolean inherits;
        private final BiFunction<ServiceName, Instance, ScrapeTarget> target;

        /** The labels of a target are created only while it is encoded. */
        private final List<Supplier<ScrapeTarget>> targets = new ArrayList<>();

        private int services;

        /** @param inherits false among all namespaces, where an instance is a target only in its own one */
        Response(
                Exchange exchange,
                Iterator<List<ServiceName>> batches,
                boolean inherits,
                BiFunction<ServiceName, Instance, ScrapeTarget> target) {
            this.exchange = exchange;
            this.batches = batches;
            this.inherits = inherits;
            this.target = target;
        }

        void collect() {
            if (!batches.hasNext()) {
                exchange.json(200, Lists.transform(targets, Supplier::get));
                return;
            }
            List<CompletableFuture<ServiceFacts>> batch = batches.next().stream()
                    .map(name -> registry.facts(name).thenApply(this::reserve))
                    .toList();
            exchange.answerWhen(CompletableFuture.allOf(batch.toArray(new CompletableFuture<?>[0])), done -> {
                batch.stream().map(CompletableFuture::join).forEach(this::add);
                collect();
            });
        }

        private ServiceFacts reserve(ServiceFacts facts) {
            for (ServiceFacts level = facts; level != null; level = level.parent()) {
                exchange.reserveList(level.instances());
            }
            return facts;
        }

        private void add(ServiceFacts facts) {
            List<Instance> instances = instancesOf(inherits ? facts : facts.withParent(null));
            if (++services > 1 && targets.size() + instances.size() > MAX_TARGETS) {
                throw HttpError.illegal(
                        "serviceName",
                        "the services have more than " + MAX_TARGETS
                                + " instances together. Ask for one service or one namespace.");
            }
            ServiceName service = facts.service();
            instances.forEach(instance -> targets.add(() -> target.apply(service, instance)));
        }
    }

    /** A reserve belongs to another site, so it is a target only while consumers get it. */
    private List<Instance> instancesOf(ServiceFacts facts) {
        return Listing.of(facts, ListConsumer.ANY, registry.histories().wallClockMs()).entries().stream()
                .filter(each -> each.reason() != Listing.Reason.SHADOWED && each.reason() != Listing.Reason.OTHER_VIP)
                .filter(each -> each.seen() != null
                        || !MigrationMarks.isReserve(each.facts().instance()))
                .map(each -> each.facts().effective())
                .toList();
    }
}
