// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.metrics;

import com.google.common.collect.Iterators;
import com.google.common.primitives.Bytes;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AccessControl;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.Json;
import io.roster.server.transport.http.ResponsePages;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists instances for Prometheus's HTTP service discovery. Disabled and drained ones are among them, because they still run,
 * and operators need their metrics. Thread: any.
 */
public record ScrapeTargets(Registry registry, AccessControl access) {

    /** The loops are asked for so many services at a time. */
    private static final int BATCH = 64;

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
        exchange.streamJson(new Pages(Iterators.partition(names, BATCH), namespace != null, target));
    }

    /** One JSON array. Each page has the targets of a batch of services. */
    private final class Pages implements ResponsePages {
        private final Iterator<List<ServiceName>> batches;
        private final boolean inherits;
        private final BiFunction<ServiceName, Instance, ScrapeTarget> target;
        private boolean hasEnded;

        /** Whether a target has opened the array. */
        private boolean isOpen;

        /** @param inherits false among all namespaces, where an instance is a target only in its own one */
        Pages(
                Iterator<List<ServiceName>> batches,
                boolean inherits,
                BiFunction<ServiceName, Instance, ScrapeTarget> target) {
            this.batches = batches;
            this.inherits = inherits;
            this.target = target;
        }

        @Override
        public boolean hasNext() {
            return !hasEnded;
        }

        @Override
        public CompletableFuture<Iterator<byte[]>> next(IntConsumer reserve) {
            List<ServiceName> names = batches.hasNext() ? batches.next() : List.of();
            List<CompletableFuture<ServiceFacts>> batch = names.stream()
                    .map(name -> registry.facts(name).thenApply(facts -> reserved(facts, reserve)))
                    .toList();
            hasEnded = !batches.hasNext();
            // The iterators are lazy, so the loop that completes the batch encodes nothing.
            return CompletableFuture.allOf(batch.toArray(new CompletableFuture<?>[0]))
                    .thenApply(all -> Iterators.concat(
                            Iterators.concat(Iterators.transform(batch.iterator(), facts -> encoded(facts.join()))),
                            hasEnded ? end() : Collections.emptyIterator()));
        }

        private static ServiceFacts reserved(ServiceFacts facts, IntConsumer reserve) {
            for (ServiceFacts level = facts; level != null; level = level.parent()) {
                reserve.accept(Exchange.RESULT_ELEMENT_BYTES * level.instances().size());
            }
            return facts;
        }

        private Iterator<byte[]> encoded(ServiceFacts facts) {
            return Iterators.transform(
                    instancesOf(inherits ? facts : facts.withParent(null)).iterator(), instance -> {
                        byte[] before = {(byte) (isOpen ? ',' : '[')};
                        isOpen = true;
                        return Bytes.concat(before, Json.bytes(target.apply(facts.service(), instance)));
                    });
        }

        private Iterator<byte[]> end() {
            return Stream.generate(() -> (isOpen ? "]" : "[]").getBytes(StandardCharsets.US_ASCII))
                    .limit(1)
                    .iterator();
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
