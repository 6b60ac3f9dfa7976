// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.server;

import io.roster.proto.v1.DurableLog;
import io.roster.proto.v1.Member;
import io.roster.proto.v1.MemberEffect;
import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.storage.raft.DurableLogView;

/** Builds the answers of the Operator service. Stateless; thread: any. */
final class ServerEncoder {

    private ServerEncoder() {}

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
                .setClusterVersion(log.clusterVersion())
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

    static MemberEffect effect(io.roster.server.cluster.member.MemberEffect effect) {
        return MemberEffect.newBuilder()
                .setChanges(effect.changes())
                .setInLog(effect.isInLog())
                .addAllMembers(effect.members())
                .addAllVoters(effect.voters().all())
                .addAllDisconnectedVoters(effect.voters().disconnected())
                .build();
    }
}
