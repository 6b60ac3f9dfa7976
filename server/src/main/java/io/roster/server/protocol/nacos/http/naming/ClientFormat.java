// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.roster.server.client.Client;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.push.SubscriptionView;
import org.jspecify.annotations.Nullable;

/** The formats of registrations and subscriptions in the requests about clients. */
enum ClientFormat {
    VERSION_2 {
        @Override
        Object registration(Registration claim) {
            ServiceName service = claim.service();
            return new Published2(service.namespace(), service.group(), service.name(), Address2.of(claim));
        }

        @Override
        Object subscription(SubscriptionView subscription) {
            ServiceName service = subscription.service();
            Client client = subscription.client();
            return new Subscribed2(
                    service.namespace(),
                    service.group(),
                    service.name(),
                    new Subscriber2(
                            client.info().app(),
                            client.info().sdk(),
                            ClientAddress.ofSubscriber(client).text()));
        }

        @Override
        Object registeringClient(Registration claim) {
            InstanceKey key = claim.instance().key();
            return new Client2(claim.client().id(), key.ip(), key.port());
        }

        @Override
        Object subscribingClient(Client client) {
            ClientAddress address = ClientAddress.ofSubscriber(client);
            return new Client2(client.id(), address.ip(), address.port());
        }
    },

    VERSION_3 {
        @Override
        Object registration(Registration claim) {
            return new Service3(claim.service(), Publisher3.of(null, claim), Address2.of(claim), null);
        }

        @Override
        Object subscription(SubscriptionView subscription) {
            return new Service3(subscription.service(), null, null, Subscriber3.of(null, subscription.client()));
        }

        @Override
        Object registeringClient(Registration claim) {
            return Publisher3.of(claim.client().id(), claim);
        }

        @Override
        Object subscribingClient(Client client) {
            return Subscriber3.of(client.id(), client);
        }
    };

    private record Address2(String ip, int port, String cluster) {

        static Address2 of(Registration claim) {
            InstanceKey key = claim.instance().key();
            return new Address2(key.ip(), key.port(), key.cluster());
        }
    }

    private record Published2(String namespace, String group, String serviceName, Address2 registeredInstance) {}

    private record Subscriber2(String app, String agent, String addr) {}

    private record Subscribed2(String namespace, String group, String serviceName, Subscriber2 subscriberInfo) {}

    private record Client2(String clientId, String ip, int port) {}

    /** A service of one client. Roster's first version had the names of version 2 here, so that both are sent. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Service3(
            String namespaceId,
            String groupName,
            String serviceName,
            @Nullable Publisher3 publisherInfo,
            @Nullable Subscriber3 subscriberInfo,
            String namespace,
            String group,
            @Nullable Address2 registeredInstance) {

        Service3(
                ServiceName service,
                @Nullable Publisher3 publisher,
                @Nullable Address2 registered,
                @Nullable Subscriber3 subscriber) {
            this(
                    service.namespace(),
                    service.group(),
                    service.name(),
                    publisher,
                    subscriber,
                    service.namespace(),
                    service.group(),
                    registered);
        }
    }

    /**
     * A registration.
     *
     * @param clientId null in the answers about one client
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Publisher3(@Nullable String clientId, String ip, int port, String clusterName) {

        static Publisher3 of(@Nullable String clientId, Registration claim) {
            InstanceKey key = claim.instance().key();
            return new Publisher3(clientId, key.ip(), key.port(), key.cluster());
        }
    }

    /**
     * A subscriber, with the names of both versions.
     *
     * @param clientId null in the answers about one client
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Subscriber3(
            @Nullable String clientId,
            String appName,
            String agent,
            String address,
            String app,
            String addr,
            String ip,
            int port) {

        static Subscriber3 of(@Nullable String clientId, Client client) {
            ClientAddress address = ClientAddress.ofSubscriber(client);
            String app = client.info().app();
            return new Subscriber3(
                    clientId,
                    app,
                    client.info().sdk(),
                    address.text(),
                    app,
                    address.text(),
                    address.ip(),
                    address.port());
        }
    }

    /** A registration of one client. */
    abstract Object registration(Registration claim);

    /** A subscription of one client. */
    abstract Object subscription(SubscriptionView subscription);

    /** A client that has registered an instance of one service. */
    abstract Object registeringClient(Registration claim);

    /** A client that has subscribed to one service. */
    abstract Object subscribingClient(Client client);
}
