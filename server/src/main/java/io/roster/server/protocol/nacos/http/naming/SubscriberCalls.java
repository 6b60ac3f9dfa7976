// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import static io.roster.server.protocol.nacos.http.call.NacosCalls.object;
import static io.roster.server.protocol.nacos.http.call.NacosCalls.received;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.server.admin.services.ServiceOperations;
import io.roster.server.client.Client;
import io.roster.server.core.model.ServiceName;
import io.roster.server.protocol.nacos.http.call.Page;
import io.roster.server.protocol.nacos.http.call.Page.PageOf;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.push.SubscriptionView;
import io.roster.server.security.principal.Role;
import io.roster.server.text.Text;
import io.roster.server.transport.http.Exchange;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The subscribers of a service on all servers. As in Nacos, equal ones are listed once. Thread: any. */
final class SubscriberCalls {

    private final ServiceOperations serviceOperations;

    SubscriberCalls(ServiceOperations serviceOperations) {
        this.serviceOperations = serviceOperations;
    }

    private record Subscribers(List<ObjectNode> subscribers, int count) {}

    void list(Exchange exchange, ServiceName service) {
        Page page = Page.of(exchange.parameters(), 1_000);
        answer(
                exchange,
                service,
                SubscriberCalls::subscriber,
                all -> exchange.data(new Subscribers(page.cut(all), all.size())));
    }

    /** The same for version 3. */
    void listPaged(Exchange exchange, ServiceName service) {
        Page page = Page.of(exchange.parameters(), 100);
        answer(
                exchange,
                service,
                SubscriberCalls::subscriber3,
                all -> exchange.data(PageOf.of(page, all.size(), page.cut(all))));
    }

    private <T> void answer(
            Exchange exchange, ServiceName service, Function<SubscriptionView, T> format, Consumer<List<T>> answer) {
        exchange.answerWhen(
                serviceOperations.subscriptionsTo(exchange.caller(), Role.WRITE, service),
                subscriptions -> answer.accept(received(exchange, subscriptions)
                        .flatMap(List::stream)
                        .map(format)
                        .distinct()
                        .toList()));
    }

    private static ObjectNode subscriber(SubscriptionView subscription) {
        ServiceName service = subscription.service();
        ClientAddress address = ClientAddress.ofSubscriber(subscription.client());
        return object().put("addrStr", address.text())
                .put("agent", subscription.client().info().sdk())
                .put("app", app(subscription.client()))
                .put("ip", address.ip())
                .put("port", address.port())
                .put("namespaceId", service.namespace())
                .put("serviceName", GroupedName.of(service))
                .put("cluster", String.join(",", subscription.view().clusters()));
    }

    private static ObjectNode subscriber3(SubscriptionView subscription) {
        ServiceName service = subscription.service();
        ClientAddress address = ClientAddress.ofSubscriber(subscription.client());
        return object().put("namespaceId", service.namespace())
                .put("groupName", service.group())
                .put("serviceName", service.name())
                .put("ip", address.ip())
                .put("port", address.port())
                .put("agent", subscription.client().info().sdk())
                .put("appName", app(subscription.client()))
                .put("address", Text.address(address.ip(), address.port()));
    }

    private static String app(Client client) {
        return client.info().app().isEmpty() ? "unknown" : client.info().app();
    }
}
