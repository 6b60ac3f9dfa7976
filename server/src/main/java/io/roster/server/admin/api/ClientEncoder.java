// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import io.roster.proto.v1.ClientDetail;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientSummary;
import io.roster.proto.v1.InstanceRef;
import io.roster.proto.v1.Subscriber;
import io.roster.proto.v1.Subscription;
import io.roster.server.client.Client;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.state.Registration;
import io.roster.server.push.SubscriptionView;
import java.util.List;

/** Converts clients and their subscriptions to messages. Stateless; thread: any. */
public final class ClientEncoder {

    private ClientEncoder() {}

    public static ClientKind kind(Client client) {
        return client instanceof IpPortBasedClient ? ClientKind.CLIENT_KIND_IP_PORT : ClientKind.CLIENT_KIND_CONNECTION;
    }

    public static ClientSummary client(Client client, long nowMs) {
        ClientSummary.Builder summary = ClientSummary.newBuilder()
                .setClientId(client.id())
                .setKind(kind(client))
                .setProtocol(client.info().protocol())
                .setAddress(client.info().address())
                .setReportedIp(client.info().reportedHost())
                .setProcess(client.info().process())
                .setApp(client.info().app())
                .setSdk(client.info().sdk())
                .setConnectedAtMs(client.info().connectedAtMs())
                .setIdleMs(Math.max(0, nowMs - client.lastActiveMs()))
                .setRegistrations(client.registrationCount())
                .setSubscriptions(client.subscriptionCount())
                .putAllLabels(client.info().labels());
        Long disconnectedAtMs = client instanceof ConnectionBasedClient stream ? stream.disconnectedAtMs() : null;
        if (disconnectedAtMs != null) {
            summary.setDisconnectedForMs(nowMs - disconnectedAtMs);
        }
        return summary.build();
    }

    public static ClientDetail detail(Client client, List<SubscriptionView> subscriptions, long nowMs) {
        ClientDetail.Builder detail = ClientDetail.newBuilder().setClient(client(client, nowMs));
        client.registrations().forEach(registration -> {
            if (registration instanceof Registration claim) {
                detail.addRegistrations(InstanceRef.newBuilder()
                        .setService(NativeEncoder.ref(claim.service()))
                        .setInstance(NativeEncoder.key(claim.instance().key())));
            }
        });
        subscriptions.forEach(each -> detail.addSubscriptions(subscription(each)));
        return detail.build();
    }

    private static Subscription subscription(SubscriptionView subscription) {
        return Subscription.newBuilder()
                .setService(NativeEncoder.ref(subscription.service()))
                .setView(NativeEncoder.view(subscription.view()))
                .setSentRevision(subscription.sentRevision())
                .setPending(subscription.isPending())
                .build();
    }

    public static Subscriber subscriber(SubscriptionView subscription) {
        return Subscriber.newBuilder()
                .setClientId(subscription.client().id())
                .setAddress(subscription.client().info().address())
                .setReportedIp(subscription.client().info().reportedHost())
                .setApp(subscription.client().info().app())
                .setView(NativeEncoder.view(subscription.view()))
                .setSentRevision(subscription.sentRevision())
                .setPending(subscription.isPending())
                .setServer(
                        subscription.client() instanceof RemoteClient remote
                                ? remote.home().member()
                                : "")
                .build();
    }
}
