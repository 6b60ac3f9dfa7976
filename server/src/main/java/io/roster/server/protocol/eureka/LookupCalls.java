// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests that read lists. A client sees only the services that it may read. Thread: any, but no event loop. */
final class LookupCalls {

    /** Further hosts get whole lists instead of deltas. */
    private static final int MAX_POLLERS = 100_000;

    private final Registry registry;
    private final AccessControl access;
    private final Catalogs catalogs;
    private final LongAdder queries;
    private final WholeListEncoder wholeLists = new WholeListEncoder();

    /** When each host last got a list or a delta from this server. */
    private final Cache<Poller, Poll> polls =
            CacheBuilder.newBuilder().maximumSize(MAX_POLLERS).build();

    private record Poller(String host, String user) {}

    private record Poll(Audience audience, long atMs) {}

    /** What a list depends on in its client. Equal audiences share their encoded responses. */
    private record Audience(List<Grant> grants, String zone) {}

    private record Encoding(Audience audience, EurekaFormat format, String path) {}

    LookupCalls(Registry registry, AccessControl access, Catalogs catalogs, LongAdder queries) {
        this.registry = registry;
        this.access = access;
        this.catalogs = catalogs;
        this.queries = queries;
    }

    void all(Exchange exchange) {
        exchange.answerWhen(catalogs.current(), catalog -> {
            Lookup lookup = new Lookup(exchange, catalog);
            lookup.recordPoll();
            lookup.sendShared(
                    "apps",
                    () -> wholeLists.encode(
                            lookup.documents, lookup.applications(name -> true).values()));
        });
    }

    /**
     * Eureka's hash does not notice that one instance has replaced another. So a client gets a delta only if this server
     * knows that the delta has all that the client lacks. Any other client is made to fetch the whole list.
     */
    void delta(Exchange exchange) {
        exchange.answerWhen(catalogs.current(), catalog -> {
            Lookup lookup = new Lookup(exchange, catalog);
            if (lookup.mayGetDelta()) {
                lookup.recordPoll();
                lookup.sendShared(
                        "delta",
                        () -> CompressedResponse.encode(
                                lookup.documents.format(),
                                lookup.documents.delta(lookup.changed(), lookup.applications(name -> true))));
            } else {
                lookup.send(lookup.documents.reload());
            }
        });
    }

    /** An unknown VIP address has an empty list. */
    void vip(Exchange exchange, String vip) {
        exchange.answerWhen(catalogs.current(), catalog -> {
            Lookup lookup = new Lookup(exchange, catalog);
            lookup.send(lookup.documents.applications(
                    lookup.applications(vip::equalsIgnoreCase).values()));
        });
    }

    void application(Exchange exchange, String app) {
        exchange.answerWhen(catalogs.current(), catalog -> {
            Lookup lookup = new Lookup(exchange, catalog);
            ListedApplication found = lookup.applications(app::equalsIgnoreCase).get(EurekaInstance.applicationOf(app));
            if (found == null) {
                throw HttpError.of(404, "Application " + app + " has no instances.");
            }
            lookup.send(
                    lookup.documents.application(found.name(), found.instances().values()));
        });
    }

    /** @param app null for any */
    void instance(Exchange exchange, @Nullable String app, String id) {
        Predicate<ServiceName> readable = access.readable(exchange.caller());
        exchange.answerWhen(catalogs.current(), catalog -> {
            Lookup lookup = new Lookup(exchange, catalog);
            lookup.send(lookup.documents.instance(catalog.withId(id).stream()
                    .filter(each ->
                            readable.test(each.service()) && (app == null || app.equalsIgnoreCase(each.application())))
                    .findFirst()
                    .orElseThrow(() -> EurekaRegistrations.notRegistered(id))));
        });
    }

    /** One request with the catalog that it reads. */
    private final class Lookup {

        private final Exchange exchange;
        private final Catalog catalog;
        private final Poller poller;
        private final Audience audience;
        private final Principal principal;
        private final EurekaDocuments documents;

        Lookup(Exchange exchange, Catalog catalog) {
            this.exchange = exchange;
            this.catalog = catalog;
            // One state of the grants serves as the key of a shared response and decides its content.
            this.principal = access.authenticator().current(exchange.caller());
            this.poller = new Poller(exchange.host(), principal.name());
            this.audience = new Audience(
                    principal.grants(), catalog.hasZones ? registry.lists().zoneAt(exchange.host()) : "");
            this.documents = new EurekaDocuments(EurekaFormat.acceptedBy(exchange), registry.limits());
            queries.increment();
        }

        Map<String, ListedApplication> applications(Predicate<String> isWanted) {
            List<ListedService> services = catalog.services.values().stream()
                    .filter(each -> isWanted.test(each.name().name()) && principal.may(Role.READ, each.name()))
                    .toList();
            // The client may call any of them, so none counts as unused.
            services.forEach(each -> registry.lists().query(each.name(), View.ALL, () -> ""));
            return ListedApplication.of(services, audience.zone());
        }

        Stream<EurekaInstance> changed() {
            return catalog.history.changes().stream()
                    .map(CatalogHistory.Change::instance)
                    .filter(each -> principal.may(Role.READ, each.service()));
        }

        boolean mayGetDelta() {
            long nowMs = registry.nowMs();
            Poll last = polls.getIfPresent(poller);
            return catalog.history.isComplete(nowMs)
                    && last != null
                    && nowMs - last.atMs() < CatalogHistory.KEPT_MS
                    && last.audience().equals(audience);
        }

        void recordPoll() {
            polls.put(poller, new Poll(audience, registry.nowMs()));
        }

        void sendShared(String path, Supplier<byte[]> encoder) {
            EurekaFormat format = documents.format();
            byte[] gzipped = catalog.encoded(new Encoding(audience, format, path), encoder);
            CompressedResponse.send(exchange, format, gzipped);
        }

        void send(Map<String, ?> document) {
            exchange.encode(
                    200,
                    documents.format().contentType,
                    body -> documents.format().write(document, body));
        }
    }
}
