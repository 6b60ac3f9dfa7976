// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.format.StoredMapper;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A process in a {@link SimulatedSite}. It behaves like the SDK, or like a Nacos client without a name. */
final class SimulatedClient {

    enum Library {
        SDK,
        NACOS
    }

    /** What a process does with the new content. */
    enum Reaction {
        WORKS,
        REJECTS,
        CRASHES,
        /** A start with the content works. */
        CRASHES_ON_RELOAD,
        /** Before it has registered. A reload works. */
        CRASHES_AT_START,
        /** All at once, as soon as more than half of the application has the content. */
        CRASHES_TOGETHER,
        EXITS,
        EXITS_ON_RELOAD,
        EXITS_AT_START,
        HANGS_AT_START,
        TURNS_UNHEALTHY,
        DEREGISTERS;

        boolean isOrderly() {
            return this == EXITS || this == EXITS_ON_RELOAD || this == EXITS_AT_START;
        }

        boolean needsStart() {
            return this == CRASHES_AT_START || this == EXITS_AT_START || this == HANGS_AT_START;
        }

        boolean needsReload() {
            return this == CRASHES_ON_RELOAD || this == EXITS_ON_RELOAD;
        }
    }

    /** Where a process starts again after the content has ended it. */
    enum Supervisor {
        NONE,
        SAME_ADDRESS,
        NEW_ADDRESS
    }

    /** What the processes of an application have in common. They react after {@code delayMs}. */
    record Kind(
            String name, Library library, boolean registers, Reaction reaction, long delayMs, Supervisor supervisor) {}

    final Kind kind;
    final String address;
    final ConfigClient client;

    /** Null while it is disconnected. */
    @Nullable
    ListenerSession session;

    int member;
    long connectAtMs;
    long revision;
    long receivedMs;
    boolean hasNewContent;
    boolean hasStartedWithIt;
    boolean isImmune;
    boolean isWithoutSecrets;
    Map<String, String> overridden = Map.of();

    /** Until then it has no instance, and a Nacos client has only read the content. */
    long readyAtMs;

    boolean isReady;
    boolean isHealthy = true;
    boolean isDrained;
    boolean isRegistered;
    Delivery.State state = Delivery.State.DELIVERED;

    SimulatedClient(Kind kind, String address, int number, String user) {
        this.kind = kind;
        this.address = address;
        // All connect through one proxy.
        client = new ConfigClient(
                user,
                isSdk() ? kind.name() : "",
                new ClientHosts("127.0.0.1", address),
                isSdk() ? "process-" + number : "",
                Map.of());
    }

    boolean isSdk() {
        return kind.library() == Library.SDK;
    }

    boolean isListening() {
        return session != null && (isSdk() || isReady);
    }

    Reaction reaction() {
        Reaction reaction = kind.reaction();
        boolean isSpared = hasStartedWithIt ? reaction.needsReload() : reaction.needsStart();
        return !hasNewContent || isImmune || isSpared ? Reaction.WORKS : reaction;
    }

    ListenerIdentity identity() {
        return client.identity(SimulatedSite.KEY.namespace());
    }

    Delivery delivery() {
        return new Delivery(
                revision,
                state,
                state == Delivery.State.REJECTED ? "port is no number" : "",
                List.of(),
                false,
                hasNewContent && state == Delivery.State.APPLIED ? overridden : Map.of());
    }

    ObservedInstance instance() {
        return instance(kind.name(), 80)
                .setClientApp(client.app())
                .setClientProcess(client.process())
                .setHealthy(isHealthy)
                .setDrained(isDrained)
                .build();
    }

    /** An instance on its host, as a Nacos client without a name registers it. */
    ObservedInstance.Builder instance(String service, int port) {
        return ObservedInstance.newBuilder()
                .setService(StoredMapper.name(
                        new ServiceName(SimulatedSite.KEY.namespace(), ServiceName.DEFAULT_GROUP, service)))
                .setIp(address)
                .setPort(port)
                .setApplication(service)
                .setClientUser(client.user())
                .setClientAddress(address);
    }

    Listener listener(InstanceOwners.Matches matches) {
        return new Listener(
                identity(),
                Objects.requireNonNull(session),
                true,
                isWithoutSecrets,
                delivery(),
                Registrations.of(identity(), matches));
    }
}
