// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.client.Client;
import io.roster.server.core.model.ServiceName;
import io.roster.server.operator.OperatorService;
import io.roster.server.protocol.nacos.http.call.HttpContext;
import io.roster.server.protocol.nacos.http.call.Page;
import io.roster.server.protocol.nacos.http.call.Page.PageOf;
import io.roster.server.protocol.nacos.model.GroupedName;
import io.roster.server.push.SubscriptionView;
import io.roster.server.transport.http.Exchange;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The subscribers of a service. As in Nacos, equal ones are listed once. Thread: any. */
final class SubscriberCalls {

    private final OperatorService operator;

    SubscriberCalls(HttpContext context) {
        this.operator = context.shared().operator();
    }

    /** A subscriber in the format of version 1. */
    private record Subscriber(
            String addrStr,
            String agent,
            String app,
            String ip,
            int port,
            String namespaceId,
            String serviceName,
            String cluster) {}

    /** A subscriber in the format of version 3. */
    private record Subscriber3(
            String namespaceId,
            String groupName,
            String serviceName,
            String ip,
            int port,
            String agent,
            String appName,
            String address) {}

    private record Subscribers(List<Subscriber> subscribers, int count) {}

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
                operator.subscriptionsTo(exchange.caller(), service),
                subscriptions -> answer.accept(
                        subscriptions.stream().map(format).distinct().toList()));
    }

    private static Subscriber subscriber(SubscriptionView subscription) {
        ServiceName service = subscription.service();
        ClientAddress address = ClientAddress.ofSubscriber(subscription.client());
        return new Subscriber(
                address.text(),
                subscription.client().info().sdk(),
                app(subscription.client()),
                address.ip(),
                address.port(),
                service.namespace(),
                GroupedName.of(service),
                String.join(",", subscription.view().clusters()));
    }

    private static Subscriber3 subscriber3(SubscriptionView subscription) {
        ServiceName service = subscription.service();
        ClientAddress address = ClientAddress.ofSubscriber(subscription.client());
        return new Subscriber3(
                service.namespace(),
                service.group(),
                service.name(),
                address.ip(),
                address.port(),
                subscription.client().info().sdk(),
                app(subscription.client()),
                address.ip() + ':' + address.port());
    }

    private static String app(Client client) {
        return client.info().app().isEmpty() ? "unknown" : client.info().app();
    }
}
