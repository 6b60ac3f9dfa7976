// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;
import static io.roster.server.protocol.nacos.http.call.NacosCalls.received;

import io.roster.server.admin.clients.ClientOperations;
import io.roster.server.admin.services.ServiceOperations;
import io.roster.server.client.Client;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.protocol.nacos.http.call.Page;
import io.roster.server.push.SubscriptionView;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import java.util.List;

/** The clients of the server, their registrations and subscriptions: versions 2 and 3. Thread: any. */
final class NacosClientCalls {

    private final Registry registry;
    private final ServiceOperations serviceOperations;
    private final ClientOperations clientOperations;
    private final ClientFormat format;

    NacosClientCalls(
            Registry registry,
            ServiceOperations serviceOperations,
            ClientOperations clientOperations,
            ClientFormat format) {
        this.registry = registry;
        this.serviceOperations = serviceOperations;
        this.clientOperations = clientOperations;
        this.format = format;
    }

    void list(Exchange exchange) {
        exchange.data(clientOperations.clientsAfter(exchange.caller(), "").stream()
                .limit(Page.MAX_SIZE)
                .map(Client::id)
                .toList());
    }

    void get(Exchange exchange) {
        Client client = client(exchange);
        long idleMs = Math.max(0, registry.nowMs() - client.lastActiveMs());
        ClientAddress shown = ClientAddress.of(client);
        exchange.data(object().put("clientId", client.id())
                .put("ephemeral", !(client instanceof IpPortBasedClient address) || address.isEphemeral())
                .put("lastUpdatedTime", System.currentTimeMillis() - idleMs)
                .put("clientType", client instanceof IpPortBasedClient ? "ipPort" : "connection")
                .put("connectType", client.info().protocol())
                .put("appName", client.info().app())
                .put("version", client.info().sdk())
                .put("clientIp", shown.ip())
                .put("clientPort", shown.port()));
    }

    void registrations(Exchange exchange) {
        AddressFilter filter = AddressFilter.of(exchange.parameters());
        exchange.data(client(exchange).registrations().stream()
                .filter(Registration.class::isInstance)
                .map(Registration.class::cast)
                .filter(claim -> filter.accepts(claim.instance().key()))
                .map(format::registration)
                .toList());
    }

    void subscriptions(Exchange exchange) {
        exchange.answerWhen(
                clientOperations.subscriptionsOf(exchange.caller(), client(exchange)),
                subscriptions -> exchange.data(
                        subscriptions.stream().map(format::subscription).toList()));
    }

    void publishers(Exchange exchange, ServiceName service) {
        AddressFilter filter = AddressFilter.of(exchange.parameters());
        exchange.answerWhen(
                serviceOperations.claims(exchange.caller(), service).thenApply(exchange::reserveList),
                claims -> exchange.data(claims.stream()
                        .map(ClaimView::registration)
                        .filter(claim -> filter.accepts(claim.instance().key()))
                        .map(format::registeringClient)
                        .toList()));
    }

    void subscribers(Exchange exchange, ServiceName service) {
        AddressFilter filter = AddressFilter.of(exchange.parameters());
        exchange.answerWhen(
                serviceOperations.subscriptionsTo(exchange.caller(), service),
                subscriptions -> exchange.data(received(exchange, subscriptions)
                        .flatMap(List::stream)
                        .map(SubscriptionView::client)
                        .distinct()
                        .filter(client -> filter.accepts(ClientAddress.ofSubscriber(client)))
                        .map(format::subscribingClient)
                        .toList()));
    }

    private Client client(Exchange exchange) {
        String id = exchange.parameters().required("clientId");
        try {
            return clientOperations.client(exchange.caller(), id);
        } catch (RegistryException refusal) {
            if (refusal.code() == RegistryException.Code.NOT_FOUND) {
                throw NacosError.notFound("clientId [ " + Text.shown(id) + " ] not exist");
            }
            throw refusal;
        }
    }
}
