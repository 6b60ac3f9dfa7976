// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.proto.v1.Claim;
import io.roster.proto.v1.ClientDetail;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientSummary;
import io.roster.proto.v1.DurableLog;
import io.roster.proto.v1.ExplainResponse;
import io.roster.proto.v1.HeldRemovals;
import io.roster.proto.v1.InstanceCheck;
import io.roster.proto.v1.InstanceOverride;
import io.roster.proto.v1.InstanceRef;
import io.roster.proto.v1.Member;
import io.roster.proto.v1.ProbeResult;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.Subscriber;
import io.roster.proto.v1.Subscription;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.ServerInfo;
import io.roster.server.admin.diagnosis.Explanation;
import io.roster.server.client.Client;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.client.PrincipalUsage;
import io.roster.server.client.RemoteClient;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.OverrideView;
import io.roster.server.core.state.Registration;
import io.roster.server.durable.DurableLogView;
import io.roster.server.health.probe.CheckView;
import io.roster.server.push.SubscriptionView;
import java.util.List;
import java.util.Optional;

/** Builds the answers of the Operator service. Stateless; thread: any. */
public final class OperatorEncoder {

    private OperatorEncoder() {}

    public static ServerSummary server(ServerInfo server, ServerStats stats, long epoch) {
        return ServerSummary.newBuilder()
                .setServerId(server.identity().serverId())
                .setVersion(server.identity().version())
                .setEpoch(epoch)
                .setUptimeMs(stats.uptimeMs())
                .setStreams(stats.streams())
                .setClients(stats.clients())
                .setServices(stats.registry().services())
                .setClaims(stats.registry().claims())
                .setSubscriptions(stats.subscriptions())
                .setRejectedCommands(stats.registry().rejectedCommands())
                .setHeldRemovals(stats.registry().heldRemovals())
                .setSelfPreservationActivations(stats.registry().selfPreservationActivations())
                .setSlowConsumers(stats.slowConsumers())
                .setRejectedStreams(stats.rejectedStreams())
                .setConnections(stats.connections())
                .setRejectedConnections(stats.rejectedConnections())
                .setPartialMessageBytes(stats.partialMessageBytes())
                .setInternalFailures(stats.registry().failures())
                .setRegistryBytes(stats.registry().bytes())
                .setUnreadBytes(stats.unreadBytes())
                .setSlowConsumerConnections(stats.slowConsumerConnections())
                .setStartupGraceMs(stats.startupGraceMs())
                .setCheckedInstances(stats.checks().instances())
                .setProbes(stats.checks().run())
                .setFailedProbes(stats.checks().failed())
                .setLateProbes(stats.checks().late())
                .setPublishedLists(stats.registry().published())
                .setHeartbeats(stats.registry().heartbeats())
                .setListedInstances(stats.registry().listed())
                .setHealthyInstances(stats.registry().healthy())
                .setConfigBytes(stats.configBytes())
                .setListeningBytes(stats.listeningBytes())
                .addAllPrincipals(
                        stats.principals().stream().map(OperatorEncoder::usage).toList())
                .putAllLimits(server.settings())
                .addAllPlainTextClients(server.plainTextClients().get())
                .setConfirmedDeregistrations(stats.confirmedDeregistrations())
                .setUnconfirmedDeregistrations(stats.unconfirmedDeregistrations())
                .setServers(1)
                .build();
    }

    private static io.roster.proto.v1.PrincipalUsage usage(PrincipalStats stats) {
        PrincipalUsage usage = stats.usage();
        return io.roster.proto.v1.PrincipalUsage.newBuilder()
                .setName(usage.principal())
                .setClients(usage.clients())
                .setInstances(usage.registrations())
                .setRegistryBytes(usage.registrationBytes())
                .setSubscriptions(usage.subscriptions())
                .setAwaitedServices(usage.awaitedServices())
                .setHeldBytes(stats.heldBytes())
                .build();
    }

    public static ClientKind kind(Client client) {
        return client instanceof IpPortBasedClient ? ClientKind.CLIENT_KIND_IP_PORT : ClientKind.CLIENT_KIND_CONNECTION;
    }

    public static ClientSummary client(Client client, long nowMs) {
        ClientSummary.Builder summary = ClientSummary.newBuilder()
                .setClientId(client.id())
                .setKind(kind(client))
                .setProtocol(client.info().protocol())
                .setAddress(client.info().address())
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

    /** @param listed the list of its service */
    public static Claim claim(ClaimView claim, ServiceSnapshot listed) {
        Instance registered = claim.registration().instance();
        Instance shown = registered.isPersistent() && claim.isFailing() ? registered.withHealthy(false) : registered;
        Claim.Builder message = Claim.newBuilder()
                .setInstance(NativeEncoder.instance(shown))
                .setClientId(claim.registration().client().id())
                .setNewest(claim.isNewest())
                .setHeartbeatTimedOut(claim.isTimedOut())
                .setCheckFails(claim.isFailing())
                .setHeld(claim.isHeld())
                .setSlowStartPercent(claim.isNewest() ? TrafficRules.startingPercent(listed.find(registered.key())) : 0)
                .setRestored(claim.registration().isAwaitingReturn())
                .setStamp(claim.registration().stamp());
        if (claim.registration().client() instanceof RemoteClient remote) {
            message.setMember(remote.home().member());
        }
        Optional.ofNullable(claim.silenceMs()).ifPresent(message::setSinceHeartbeatMs);
        if (claim.override() != null) {
            message.setOverride(override(new OverrideView(
                    claim.registration().service(),
                    claim.registration().instance().key(),
                    claim.override())));
        }
        return message.build();
    }

    public static HeldRemovals heldRemovals(io.roster.server.core.state.HeldRemovals held) {
        return HeldRemovals.newBuilder()
                .setService(NativeEncoder.ref(held.service()))
                .setExpected(held.expected())
                .setAlive(held.alive())
                .setHeld(held.held())
                .setKept(held.isKept())
                .build();
    }

    public static InstanceCheck check(CheckView view) {
        InstanceCheck.Builder check = InstanceCheck.newBuilder()
                .setInstance(NativeEncoder.key(view.instance()))
                .setCheck(view.check().toString())
                .setHealthy(view.isHealthy())
                .setSinceMs(view.sinceMs())
                .setNextMs(view.nextMs())
                .setCheckedBy(view.checkedBy())
                .setSkipped(view.skipped());
        if (view.last() != null) {
            check.setLastResult(ProbeResult.newBuilder()
                    .setOutcome(
                            ProbeResult.Outcome.valueOf("OUTCOME_" + view.last().outcome()))
                    .setDetail(view.last().detail())
                    .setTookMs(view.last().tookMs())
                    .setAgoMs(view.lastAgoMs()));
        }
        return check.build();
    }

    public static ExplainResponse explanation(Explanation explanation) {
        ExplainResponse.Builder response = ExplainResponse.newBuilder().setListed(explanation.isListed());
        explanation
                .facts()
                .forEach(fact -> response.addFacts(ExplainResponse.Fact.newBuilder()
                        .setTopic(fact.topic().name())
                        .setText(fact.text())
                        .setReason(fact.isReason())));
        return response.build();
    }

    public static io.roster.proto.v1.Namespace namespace(Namespace namespace) {
        var message = io.roster.proto.v1.Namespace.newBuilder()
                .setId(namespace.id())
                .setName(namespace.name())
                .setDescription(namespace.description());
        return (namespace.parent().isEmpty() ? message : message.setParent(namespace.parent())).build();
    }

    public static InstanceOverride override(OverrideView view) {
        InstanceOverride.Builder message = InstanceOverride.newBuilder()
                .setService(NativeEncoder.ref(view.service()))
                .setInstance(NativeEncoder.key(view.key()));
        Optional.ofNullable(view.override().enabled()).ifPresent(message::setEnabled);
        Optional.ofNullable(view.override().weight()).ifPresent(message::setWeight);
        Optional.ofNullable(view.override().metadata()).ifPresent(message::putAllMetadata);
        return message.build();
    }

    public static DurableLog durableLog(DurableLogView log) {
        return DurableLog.newBuilder()
                .setProblem(log.trouble())
                .setLeader(log.leader())
                .addAllVoters(log.voters())
                .setTerm(log.term())
                .setBytes(log.bytes())
                .addAllServers(log.servers())
                .setCommitted(log.committed())
                .setApplied(log.applied())
                .build();
    }

    public static Member member(MemberView member) {
        MemberInfo info = member.info();
        MemberView.Replication replication = member.replication();
        Member.Builder message = Member.newBuilder()
                .setName(member.name())
                .setState(
                        switch (member.state()) {
                            case SELF -> Member.State.STATE_SELF;
                            case CONNECTED -> Member.State.STATE_CONNECTED;
                            case COPYING -> Member.State.STATE_COPYING;
                            case LOST, ENDED -> Member.State.STATE_LOST;
                        })
                .setStateMs(member.stateMs())
                .setNodeName(info.nodeName())
                .setHost(info.host())
                .setPort(info.port())
                .setGrpcPort(info.grpcPort())
                .setEpoch(info.epoch())
                .setVersion(info.version())
                .setPhase(
                        switch (info.phase()) {
                            case UNKNOWN -> Member.Phase.PHASE_UNSPECIFIED;
                            case JOINING -> Member.Phase.PHASE_JOINING;
                            case SERVING -> Member.Phase.PHASE_SERVING;
                            case LEAVING -> Member.Phase.PHASE_LEAVING;
                        })
                .setClients(member.clients())
                .setInstances(member.instances())
                .setLagMs(replication.lag().lastMs())
                .setLagMedianMs(replication.lag().medianMs())
                .setLagP99Ms(replication.lag().p99Ms())
                .setWaitingServices(replication.waitingServices())
                .setRepairs(replication.repairs())
                .addAllDifferentSettings(member.differentSettings());
        if (replication.comparedMs() >= 0) {
            message.setComparedMs(replication.comparedMs());
        }
        return message.build();
    }
}
