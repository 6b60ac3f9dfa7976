// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import io.roster.server.admin.api.Feature;
import io.roster.server.admin.drain.Deregistrations;
import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.client.ClientManager;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.client.StartupGrace;
import io.roster.server.cluster.member.HttpRedirects;
import io.roster.server.config.ReadIndex;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ListStates;
import io.roster.server.core.state.Registry;
import io.roster.server.push.Propagation;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Sentence;
import io.roster.server.transport.StaleReads;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpApi;
import io.roster.server.transport.http.RequestCall;
import io.roster.server.transport.http.Router;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves Eureka's REST API for one namespace. Thread: any. */
public final class EurekaProtocol implements Feature {

    /** The name of the protocol in metrics and in lists of clients. */
    static final String NAME = "eureka";

    private static final String APP = "{app}";
    private static final String ID = "{id}";
    static final List<String> PATH_PARAMETERS = List.of(APP, ID);

    /** By default, a client learns at its next heartbeat, within 30 s, that it must register again. */
    private static final long RETURN_MS = 35_000;

    /** A client keeps its next member, but returns to its first one every 20 minutes. That can be its next heartbeat. */
    private static final int REDIRECTED_HEARTBEATS = 2;

    private final AccessControl access;
    private final PrincipalUsages usages;
    private final ListStates lists;
    private final ReadIndex readIndex;
    private final Catalogs catalogs;
    private final LookupCalls lookups;
    private final HttpRedirects deltaRedirects;
    private final LeaseCalls leases;
    private final EditCalls edits;
    private final HttpApi api;
    private final Propagation propagation;

    public EurekaProtocol(
            String namespace,
            AuthorizedRegistry commands,
            ClientManager clients,
            StartupGrace startupGrace,
            ReadIndex readIndex,
            Propagation propagation,
            Deregistrations deregistrations,
            QueryCounts queries,
            Workers workers) {
        Registry registry = commands.registry();
        this.access = commands.access();
        this.usages = clients.usages();
        this.readIndex = readIndex;
        this.propagation = propagation;
        this.catalogs = new Catalogs(registry, access, namespace, workers);
        this.lists = registry.lists().states();
        this.api = new EurekaApi(access.authenticator());
        var registrations = new EurekaRegistrations(commands, clients, namespace);
        var decoder = new RegistrationDecoder(registry.limits(), namespace);
        this.lookups = new LookupCalls(registry, access, catalogs, queries.over(NAME));
        this.deltaRedirects = new HttpRedirects(clients::situation, registry::nowMs, 1);
        this.leases = new LeaseCalls(
                registry,
                access,
                decoder,
                registrations,
                new AddressConflicts(registry, registrations),
                deregistrations,
                new HttpRedirects(clients::situation, registry::nowMs, REDIRECTED_HEARTBEATS),
                registry.histories().wallClockMs());
        this.edits = new EditCalls(registry, access, registrations);
        propagation.addPollers(new PollingClients(registry, namespace)::delayOf);
        startupGrace.awaitLateClients(RETURN_MS);
    }

    @Override
    public void addRoutes(Router router) {
        // A client whose ID has a slash gets 404 for its heartbeats and registers again instead, as in Eureka.
        router.unknownBelow('/' + NAME, api);
        addRoutes(router, "/eureka");
        addRoutes(router, "/eureka/v2");
    }

    @Override
    public void start() {
        propagation.expectPolls();
        catalogs.start();
    }

    @Override
    public void close() {
        catalogs.close();
    }

    /** Why Eureka's clients do not get the instances of a service in their namespace; empty if they do. */
    public CompletableFuture<Sentence> whyLeftOut(ServiceName service) {
        return catalogs.whyLeftOut(service);
    }

    /** A client chooses the member for its polls apart from that for its heartbeats. It keeps its list after an error. */
    private void delta(Exchange exchange) {
        deltaRedirects.onRequest(exchange.host(), HttpRedirects.UNKNOWN_PERIOD);
        lookups.delta(exchange);
    }

    private void addRoutes(Router router, String base) {
        read(router, base + "/apps", lookups::all);
        read(router, base + "/apps/delta", this::delta);
        read(router, base + "/apps/{app}", exchange -> lookups.application(exchange, app(exchange)));
        read(router, base + "/apps/{app}/{id}", exchange -> lookups.instance(exchange, app(exchange), id(exchange)));
        read(router, base + "/instances/{id}", exchange -> lookups.instance(exchange, null, id(exchange)));
        read(router, base + "/vips/{app}", exchange -> lookups.vip(exchange, EurekaInstance.VIP, app(exchange)));
        read(
                router,
                base + "/svips/{app}",
                exchange -> lookups.vip(exchange, EurekaInstance.SECURE_VIP, app(exchange)));
        write(router, "POST", base + "/apps/{app}", exchange -> leases.register(exchange, app(exchange)));
        // Most requests are heartbeats, and a change of threads would cost more than their work.
        router.addShort(
                "PUT",
                base + "/apps/{app}/{id}",
                api,
                Permission.WRITE,
                writing(exchange -> leases.renew(exchange, app(exchange), id(exchange))));
        router.acceptAnonymous("PUT", base + "/apps/{app}/{id}");
        // Only for a password during an outage of its directory: these clients have no login that could expire.
        router.acceptOutdatedLogin(
                "PUT",
                base + "/apps/{app}/{id}",
                exchange -> api.token(exchange) == null && leases.exists(exchange, app(exchange), id(exchange)));
        write(
                router,
                "DELETE",
                base + "/apps/{app}/{id}",
                exchange -> leases.cancel(exchange, app(exchange), id(exchange)));
        write(
                router,
                "PUT",
                base + "/apps/{app}/{id}/status",
                exchange -> edits.overrideStatus(exchange, app(exchange), id(exchange)));
        write(
                router,
                "DELETE",
                base + "/apps/{app}/{id}/status",
                exchange -> edits.removeOverride(exchange, app(exchange), id(exchange)));
        write(
                router,
                "PUT",
                base + "/apps/{app}/{id}/metadata",
                exchange -> edits.updateMetadata(exchange, app(exchange), id(exchange)));
    }

    /** A client replaces its whole list with a response. After an error, it keeps its list and tries another server. */
    private void read(Router router, String path, RequestCall call) {
        router.add("GET", path, api, Permission.READ_ANY, exchange -> {
            propagation.expectPolls();
            usages.countRequest(exchange.caller().authenticatedName());
            lists.requireComplete();
            if (readIndex.mayBeStale()) {
                exchange.setHeader(StaleReads.HEADER, "true");
            }
            call.answer(exchange);
        });
        router.acceptAnonymous("GET", path);
    }

    private void write(Router router, String method, String path, RequestCall call) {
        router.add(method, path, api, Permission.WRITE, writing(call));
        router.acceptAnonymous(method, path);
    }

    /** The call authorizes its services when it knows them. */
    private RequestCall writing(RequestCall call) {
        return exchange -> {
            usages.countRequest(exchange.caller().authenticatedName());
            access.authorizeAny(exchange.caller(), Role.WRITE, exchange.action());
            call.answer(exchange);
        };
    }

    private static String app(Exchange exchange) {
        return exchange.parameters().required(APP);
    }

    private static String id(Exchange exchange) {
        return exchange.parameters().required(ID);
    }
}
