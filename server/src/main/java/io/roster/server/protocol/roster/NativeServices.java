// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import io.grpc.ServiceDescriptor;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.server.admin.access.AccessOperations;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.cluster.member.Members;
import io.roster.server.protocol.Protocol;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.protocol.roster.call.ServerAddresses;
import io.roster.server.protocol.roster.config.ConfigWatches;
import io.roster.server.protocol.roster.registry.RegistryCalls;
import io.roster.server.protocol.roster.registry.RegistryStreams;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Permission;
import io.roster.server.transport.grpc.ProtectedService;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gRPC services of Roster's native protocol. They use marshallers of their own, so that a list is encoded once for
 * all subscribers, and a malformed message is refused without ending its stream. Thread: any.
 */
public final class NativeServices implements Protocol {

    private static final Logger log = LoggerFactory.getLogger(NativeServices.class);

    /** The other members must accept them within a second. */
    private static final int DISMISSED_AT_ONCE = 1_000;

    private static final long STEP_MS = 50;

    /** How long clients should stay away from a stopping server: about as long as a restart takes. */
    private static final long RECONNECT_DELAY_MS = 1_000;

    /**
     * Clients look for another member after this time without a quorum. It is longer than an election, and leaves them
     * time to move before a majority behind a rejecting firewall evicts them.
     */
    private static final long LOST_QUORUM_MS = 5_000;

    private final RegistryCalls registryCalls;
    private final RegistryStreams registryStreams;
    private final List<Consumer<UnaryMethods>> configCalls;
    private final ConfigWatches configWatches;
    private final OpenStreams streams;
    private final ServerAddresses addresses;
    private final AccessControl access;
    private final AccessOperations accounts;
    private final PrincipalUsages usages;
    private final Members members;

    /** Confined to the loop of {@link #balance}. */
    private boolean hadQuorum = true;

    /**
     * @param configCalls these add the unary calls of the Config service
     * @param streams the open streams of this protocol
     */
    public NativeServices(
            RegistryCalls registryCalls,
            RegistryStreams registryStreams,
            List<Consumer<UnaryMethods>> configCalls,
            ConfigWatches configWatches,
            OpenStreams streams,
            ServerAddresses addresses,
            AccessControl access,
            AccessOperations accounts,
            PrincipalUsages usages,
            Members members) {
        this.registryCalls = registryCalls;
        this.registryStreams = registryStreams;
        this.configCalls = configCalls;
        this.configWatches = configWatches;
        this.streams = streams;
        this.addresses = addresses;
        this.access = access;
        this.accounts = accounts;
        this.usages = usages;
        this.members = members;
        access.onChange(streams::reauthorize);
    }

    @Override
    public List<ProtectedService> definitions() {
        UnaryMethods registry = methodsOf(RegistryGrpc.getServiceDescriptor());
        registryCalls.addTo(registry);
        registryStreams.addTo(registry.service());

        UnaryMethods config = methodsOf(ConfigGrpc.getServiceDescriptor());
        configCalls.forEach(calls -> calls.accept(config));
        configWatches.addTo(config.service());

        UnaryMethods auth = methodsOf(AuthGrpc.getServiceDescriptor());
        AuthCalls.addTo(auth, access, accounts);

        return List.of(
                new ProtectedService(registry.service().build(), Permission.READ_ANY)
                        .forClients(
                                RegistryGrpc.getConnectMethod(),
                                RegistryGrpc.getRegisterInstanceMethod(),
                                RegistryGrpc.getDeregisterInstanceMethod(),
                                RegistryGrpc.getHeartbeatMethod(),
                                RegistryGrpc.getGetServiceMethod(),
                                RegistryGrpc.getListServicesMethod(),
                                RegistryGrpc.getListInstancesMethod(),
                                RegistryGrpc.getWatchMethod(),
                                RegistryGrpc.getWatchServicesMethod()),
                new ProtectedService(
                                config.service().build(),
                                Permission.READ_ANY,
                                Set.of(ConfigGrpc.getAcknowledgeMethod().getFullMethodName()),
                                Set.of())
                        .forClients(
                                ConfigGrpc.getGetMethod(),
                                ConfigGrpc.getPublishMethod(),
                                ConfigGrpc.getDeleteMethod(),
                                ConfigGrpc.getWatchMethod(),
                                ConfigGrpc.getAcknowledgeMethod()),
                new ProtectedService(auth.service().build(), Permission.NONE));
    }

    private UnaryMethods methodsOf(ServiceDescriptor service) {
        return new UnaryMethods(access, usages, members.readIndex(), service);
    }

    @Override
    public void balance(int leaving) {
        addresses.announceTo(streams);
        announceQuorum();
        if (leaving > 0) {
            moveClients(leaving);
        }
    }

    @Override
    public void afterDrain() {
        goAway(GoAway.newBuilder()
                .setReason(GoAway.Reason.REASON_SHUTDOWN)
                .setReconnectDelayMs(RECONNECT_DELAY_MS)
                .setMessage("the server is stopping")
                .build());
    }

    /** Asks every stream to end. */
    public void goAway(GoAway reason) {
        streams.goAway(reason);
    }

    /** Repeated while the quorum is missing, for the clients that have connected meanwhile. */
    private void announceQuorum() {
        boolean hasQuorum = members.readIndex().staleMs() < LOST_QUORUM_MS && !members.isIsolated();
        if (!hasQuorum || !hadQuorum) {
            streams.onQuorum(hasQuorum);
        }
        hadQuorum = hasQuorum;
    }

    /** Asks some clients to connect to another server of the cluster. Their streams end when they have done so. */
    private void moveClients(int count) {
        int asked = streams.askToLeave(
                GoAway.newBuilder()
                        .setReason(GoAway.Reason.REASON_BALANCE)
                        .setMessage("other servers of the cluster have fewer clients")
                        .build(),
                count);
        if (asked > 0) {
            log.info("asked {} clients to connect to other servers of the cluster, which have fewer", asked);
        }
    }

    @Override
    public void dismiss() {
        GoAway reason = GoAway.newBuilder()
                .setReason(GoAway.Reason.REASON_SHUTDOWN)
                .setMessage("the server was removed from its cluster, or lacks its data")
                .build();
        streams.dismiss(reason, DISMISSED_AT_ONCE);
    }

    @Override
    public void sendAway(long withinMs) throws InterruptedException {
        GoAway reason = GoAway.newBuilder()
                .setReason(GoAway.Reason.REASON_SHUTDOWN)
                .setMessage("the server is stopping")
                .build();
        long steps = Math.max(1, withinMs / STEP_MS);
        int each = (int) Math.ceil((double) streams.count() / steps);
        while (streams.askToLeave(reason, each) > 0) {
            TimeUnit.MILLISECONDS.sleep(STEP_MS);
        }
    }

    @Override
    public boolean awaitsLeavingClients() {
        return streams.isAnySeekingServer();
    }
}
