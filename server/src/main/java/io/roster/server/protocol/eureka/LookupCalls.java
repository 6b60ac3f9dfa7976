// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterables;
import io.roster.server.core.model.View;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests that read lists. A client sees only the services that it may read. Thread: any, but no event loop. */
final class LookupCalls {

    /** Further hosts get whole lists instead of deltas. */
    private static final int MAX_POLLERS = 100_000;

    /** No list has this hash, so a client that gets it fetches the whole list. */
    private static final String NO_HASH = "RELOAD_1_";

    /** How often the polls of an audience count as queries of all its services. */
    private static final long USE_PERIOD_MS = 15_000;

    private final Registry registry;
    private final AccessControl access;
    private final Catalogs catalogs;
    private final LongAdder queries;
    private final ListEncoder wholeLists;
    private final ListEncoder deltas;
    private final ListEncoder selections;

    /** When each host last got a list or a complete delta from this server. */
    private final Cache<Poller, Poll> polls =
            CacheBuilder.newBuilder().maximumSize(MAX_POLLERS).build();

    private final Cache<Audience, Long> usedAtMs =
            CacheBuilder.newBuilder().maximumSize(1_000).build();

    private record Poller(String host, String user) {}

    private record Poll(Audience audience, long atMs) {}

    private record Encoding(Audience audience, EurekaFormat format, String kind) {}

    LookupCalls(Registry registry, AccessControl access, Catalogs catalogs, LongAdder queries) {
        this.registry = registry;
        this.access = access;
        this.catalogs = catalogs;
        this.queries = queries;
        this.wholeLists = new ListEncoder(registry.limits(), 16);
        this.deltas = new ListEncoder(registry.limits(), 32);
        this.selections = new ListEncoder(registry.limits(), 1);
    }

    void all(Exchange exchange) {
        look(exchange, Lookup::all);
    }

    void delta(Exchange exchange) {
        look(exchange, Lookup::delta);
    }

    /** @param field {@link EurekaInstance#VIP} or {@link EurekaInstance#SECURE_VIP} */
    void vip(Exchange exchange, String field, String vip) {
        look(exchange, lookup -> lookup.vip(field, EurekaNames.folded(vip)));
    }

    void application(Exchange exchange, String app) {
        look(exchange, lookup -> lookup.application(EurekaNames.folded(app)));
    }

    /** @param app null for any */
    void instance(Exchange exchange, @Nullable String app, String id) {
        look(exchange, lookup -> lookup.instance(app, id));
    }

    private void look(Exchange exchange, Consumer<Lookup> respond) {
        CompletableFuture<Catalog> current = catalogs.current();
        Consumer<Catalog> read = catalog -> respond.accept(new Lookup(exchange, catalog));
        if (current.isDone()) {
            exchange.answerDirectly(current, read);
        } else {
            exchange.answerWhen(current, read);
        }
    }

    /** One request with the catalog that it reads. */
    private final class Lookup {

        private final Exchange exchange;
        private final Catalog catalog;
        private final Poller poller;
        private final Audience audience;
        private final EurekaFormat format;
        private final long nowMs = registry.nowMs();

        Lookup(Exchange exchange, Catalog catalog) {
            this.exchange = exchange;
            this.catalog = catalog;
            // One state of the grants serves as the key of a shared response and decides its content.
            Principal principal = access.authenticator().current(exchange.caller());
            this.poller = new Poller(exchange.host(), principal.name());
            this.audience = new Audience(
                    new Principal("", principal.grants()),
                    catalog.hasZones ? registry.lists().zoneAt(exchange.host()) : "");
            this.format = EurekaFormat.acceptedBy(exchange);
            queries.increment();
        }

        void all() {
            polls.put(poller, new Poll(audience, nowMs));
            sendShared("whole", () -> list(wholeLists, catalog.whole(audience)));
        }

        /**
         * Eureka's hash does not notice that one instance has replaced another. So a client gets the true hash only if this
         * server knows that the delta has all that the client lacks. Any other client is made to fetch the whole list, but
         * still gets the changes, because some ignore the hash.
         */
        void delta() {
            Poll last = polls.getIfPresent(poller);
            boolean isComplete = catalog.isDeltaComplete(nowMs)
                    && last != null
                    && nowMs - last.atMs() < ApplicationChanges.KEPT_MS
                    && last.audience().equals(audience);
            if (isComplete) {
                polls.put(poller, new Poll(audience, nowMs));
            }
            sendShared(isComplete ? "delta" : "reload", () -> {
                String hash = isComplete ? ApplicationElement.hash(catalog.whole(audience)) : NO_HASH;
                return deltas.encode(format, audience.zone(), format.list(hash), catalog.delta(audience));
            });
        }

        /** An unknown VIP address has an empty list. */
        void vip(String field, String vip) {
            List<ListedApplication> found = catalog.applications.values().stream()
                    .filter(each -> Iterables.any(
                            each.services, service -> service.eurekaName().equals(vip)))
                    .toList();
            found.forEach(this::countUse);
            list(
                            selections,
                            found.stream()
                                    .map(each -> each.seenBy(audience)
                                            .filter(instance -> instance.hasVipAddress(field, vip)))
                                    .toList())
                    .send(exchange, /* mayCompress= */ false);
        }

        void application(String app) {
            ListedApplication found = catalog.applications.get(app);
            if (found == null || found.seenBy(audience).pieces.isEmpty()) {
                throw HttpError.of(404, "Application " + app + " has no instances.");
            }
            countUse(found);
            selections
                    .encode(format, audience.zone(), format.single(), List.of(found.seenBy(audience)))
                    .send(exchange, /* mayCompress= */ false);
        }

        void instance(@Nullable String app, String id) {
            Stream<ListedApplication> searched = app == null
                    ? catalog.applications.values().stream()
                    : Stream.ofNullable(catalog.applications.get(EurekaNames.folded(app)));
            EurekaInstance found = searched.flatMap(each -> Stream.ofNullable(each.instances.get(id)))
                    .filter(each -> each.isReadableBy(audience.principal()))
                    .findFirst()
                    .orElseThrow(() -> EurekaRegistrations.notRegistered(id));
            exchange.send(200, format.contentType, new EurekaDocuments(format, registry.limits()).instance(found));
        }

        private EncodedList list(ListEncoder encoder, List<ApplicationElement> applications) {
            return encoder.encode(
                    format, audience.zone(), format.list(ApplicationElement.hash(applications)), applications);
        }

        private void sendShared(String kind, Supplier<EncodedList> encoder) {
            catalog.encoded(new Encoding(audience, format, kind), encoder).send(exchange, /* mayCompress= */ true);
            Long usedMs = usedAtMs.getIfPresent(audience);
            if (usedMs == null || nowMs - usedMs >= USE_PERIOD_MS) {
                usedAtMs.put(audience, nowMs);
                catalog.applications.values().forEach(this::countUse);
            }
        }

        /** The client may call any service that it gets, so none counts as unused. */
        private void countUse(ListedApplication application) {
            for (ListedService each : application.services) {
                if (audience.principal().may(Role.READ, each.name())) {
                    registry.lists().query(each.name(), View.ALL, () -> "");
                }
            }
        }
    }
}
