// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.proto.v1.ConfigListener;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListeningClient;
import java.util.Comparator;

/** Encodes listeners for operators. Stateless; thread: any. */
public final class ListenerEncoder {

    public static final Comparator<ConfigListener> PROBLEMS_FIRST = Comparator.comparing(ConfigListener::getCurrent)
            .thenComparing(each -> each.getState() != ConfigListener.State.STATE_REJECTED)
            .thenComparing(each -> each.getState() != ConfigListener.State.STATE_NEEDS_RESTART)
            .thenComparing(each -> each.getOverriddenPropertiesCount() == 0)
            .thenComparing(ConfigListener::getAddress)
            .thenComparing(ConfigListener::getReportedIp)
            .thenComparing(each -> each.getName().getAddress());

    private ListenerEncoder() {}

    public static ConfigListener.Builder listener(ListeningClient listener) {
        Delivery delivery = listener.delivery();
        ConfigListener.State state = switch (delivery.state()) {
            case DELIVERED, PENDING -> ConfigListener.State.STATE_DELIVERED;
            case APPLIED -> ConfigListener.State.STATE_APPLIED;
            case NEEDS_RESTART -> ConfigListener.State.STATE_NEEDS_RESTART;
            case REJECTED -> ConfigListener.State.STATE_REJECTED;
        };
        return ConfigListener.newBuilder()
                .setAddress(listener.hosts().trusted())
                .setReportedIp(listener.hosts().reported())
                .setPort(listener.port())
                .setUser(listener.client().user())
                .setProcess(listener.client().process())
                .setApp(listener.app())
                .setRevision(delivery.revision())
                .setCurrent(listener.isCurrent())
                .setState(listener.isCurrent() ? state : ConfigListener.State.STATE_BEHIND)
                .setError(delivery.error())
                .addAllRestartProperties(delivery.restartProperties())
                .putAllOverriddenProperties(delivery.overridden())
                .setGray(listener.gray());
    }
}
