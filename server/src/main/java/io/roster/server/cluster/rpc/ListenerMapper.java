// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.proto.cluster.v1.DeliveryState;
import io.roster.proto.cluster.v1.ObservedListeners;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.ListeningClient;

/** Converts listeners of configurations to and from the messages between members. */
public final class ListenerMapper {

    private ListenerMapper() {}

    public static io.roster.proto.cluster.v1.ListeningClient message(ListeningClient listener) {
        ConfigClient client = listener.client();
        return message(listener.session(), listener.delivery())
                .setUser(client.user())
                .setApp(client.app())
                .setAddress(client.hosts().trusted())
                .setReportedIp(client.hosts().reported())
                .setProcess(client.process())
                .putAllLabels(client.labels())
                .setPort(listener.port())
                .setMd5(listener.md5())
                .setGray(listener.gray())
                .setCurrent(listener.isCurrent())
                .setAbsent(listener.isAbsent())
                .setWithoutSecrets(listener.isWithoutSecrets())
                .build();
    }

    public static ObservedListeners.Ending message(ListenerEndings.Ending ending) {
        ListenerIdentity client = ending.client();
        return ObservedListeners.Ending.newBuilder()
                .setListener(ObservedListeners.Listener.newBuilder()
                        .setNamespace(client.namespace())
                        .setClient(message(ending.session(), ending.delivery())
                                .setUser(client.user())
                                .setApp(client.app())
                                .setAddress(client.address())
                                .setProcess(client.process())))
                .setKind(
                        switch (ending.kind()) {
                            case ORDERLY -> ObservedListeners.Ending.Kind.KIND_ORDERLY;
                            case BROKEN -> ObservedListeners.Ending.Kind.KIND_BROKEN;
                            case BY_SERVER -> ObservedListeners.Ending.Kind.KIND_BY_SERVER;
                        })
                .setAtMs(ending.atMs())
                .build();
    }

    private static io.roster.proto.cluster.v1.ListeningClient.Builder message(
            ListenerSession session, Delivery delivery) {
        var message = io.roster.proto.cluster.v1.ListeningClient.newBuilder();
        message.getSessionBuilder()
                .setId(session.id())
                .setSinceMs(session.sinceMs())
                .setResumed(session.isResumed());
        return message.setRevision(delivery.revision())
                .setError(delivery.error())
                .addAllRestartProperties(delivery.restartProperties())
                .setRestartInherited(delivery.isRestartInherited())
                .putAllOverriddenProperties(delivery.overridden())
                .setState(
                        switch (delivery.state()) {
                            case DELIVERED -> DeliveryState.DELIVERY_STATE_UNSPECIFIED;
                            case PENDING -> DeliveryState.DELIVERY_STATE_PENDING;
                            case APPLIED, NEEDS_RESTART -> DeliveryState.DELIVERY_STATE_APPLIED;
                            case REJECTED -> DeliveryState.DELIVERY_STATE_REJECTED;
                        });
    }

    public static ListeningClient listener(io.roster.proto.cluster.v1.ListeningClient sent) {
        ClientHosts hosts = new ClientHosts(sent.getAddress(), sent.getReportedIp());
        var session = sent.getSession();
        Delivery.State state = switch (sent.getState()) {
            case DELIVERY_STATE_UNSPECIFIED -> Delivery.State.DELIVERED;
            case DELIVERY_STATE_PENDING, UNRECOGNIZED -> Delivery.State.PENDING;
            case DELIVERY_STATE_APPLIED ->
                sent.getRestartPropertiesCount() == 0 ? Delivery.State.APPLIED : Delivery.State.NEEDS_RESTART;
            case DELIVERY_STATE_REJECTED -> Delivery.State.REJECTED;
        };
        return new ListeningClient(
                new ConfigClient(sent.getUser(), sent.getApp(), hosts, sent.getProcess(), sent.getLabelsMap()),
                sent.getPort(),
                new ListenerSession(session.getId(), session.getSinceMs(), session.getResumed()),
                new Delivery(
                        sent.getRevision(),
                        state,
                        sent.getError(),
                        sent.getRestartPropertiesList(),
                        sent.getRestartInherited(),
                        sent.getOverriddenPropertiesMap()),
                sent.getMd5(),
                sent.getGray(),
                sent.getCurrent(),
                sent.getAbsent(),
                sent.getWithoutSecrets());
    }

    public static ListenerEndings.Ending ending(ObservedListeners.Ending sent) {
        ListeningClient listener = listener(sent.getListener().getClient());
        ListenerSession.End kind = switch (sent.getKind()) {
            case KIND_ORDERLY -> ListenerSession.End.ORDERLY;
            case KIND_BY_SERVER -> ListenerSession.End.BY_SERVER;
            case KIND_BROKEN, KIND_UNSPECIFIED, UNRECOGNIZED -> ListenerSession.End.BROKEN;
        };
        return new ListenerEndings.Ending(
                listener.client().identity(sent.getListener().getNamespace()),
                listener.session(),
                listener.delivery(),
                kind,
                sent.getAtMs());
    }
}
