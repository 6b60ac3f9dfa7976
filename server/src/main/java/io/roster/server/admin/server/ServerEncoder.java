// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.proto.v1.DurableLog;
import io.roster.proto.v1.Member;
import io.roster.proto.v1.ServerSummary;
import io.roster.server.admin.api.ServerInfo;
import io.roster.server.client.PrincipalUsage;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.durable.DurableLogView;

/** Builds the answers of the Operator service. Stateless; thread: any. */
final class ServerEncoder {

    private ServerEncoder() {}

    static ServerSummary server(ServerInfo server, ServerStats stats, long epoch) {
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
                        stats.principals().stream().map(ServerEncoder::usage).toList())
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

    static DurableLog durableLog(DurableLogView log) {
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

    static Member member(MemberView member) {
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
