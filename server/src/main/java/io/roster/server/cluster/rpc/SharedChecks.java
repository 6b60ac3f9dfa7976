// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.proto.cluster.v1.CheckResult;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.ProbeAnswer;
import io.roster.proto.cluster.v1.ProbeRequest;
import io.roster.proto.cluster.v1.Question;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.core.model.Digest;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.health.probe.CheckPeers;
import io.roster.server.health.probe.ProbeResult;
import io.roster.server.health.probe.ProbeResult.Outcome;
import io.roster.server.storage.format.StoredMapper;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Shares the checks of persistent instances among the connected members: each member computes a number for each instance, and
 * the highest one decides (rendezvous hashing). If a member is lost, only its instances get another one. Thread: any.
 */
public final class SharedChecks implements CheckPeers {

    /** What the call may take longer than the connection to the instance. */
    private static final long CALL_MS = 500;

    private static final long SHARE_MS = 3_000;

    private final Supplier<List<MemberView>> members;
    private final MemberCalls calls;

    /**
     * @param members all members, this server first
     */
    public SharedChecks(Supplier<List<MemberView>> members, MemberCalls calls) {
        this.members = members;
        this.calls = calls;
    }

    @Override
    public String responsible(ServiceName service, InstanceKey instance) {
        return highest(31L * service.slice() + instance.hashCode(), true);
    }

    @Override
    public void confirm(InstanceKey instance, HealthCheck check, Consumer<ProbeResult> done) {
        String other = highest(instance.hashCode(), false);
        if (other.isEmpty()) {
            done.accept(ProbeResult.notRun("no other server is connected"));
            return;
        }
        ProbeRequest request = ProbeRequest.newBuilder()
                .setIp(instance.ip())
                .setPort(instance.port())
                .setCheck(check.toString())
                .build();
        var unused = calls.ask(other, ClusterGrpc.getProbeMethod(), request, check.timeoutMs() + CALL_MS)
                .whenComplete((answer, failure) -> done.accept(
                        failure == null ? result(answer) : ProbeResult.notRun("server " + other + " did not respond")));
    }

    @Override
    public void share(ServiceName service, InstanceKey instance, boolean isFailing) {
        Question result = Question.newBuilder()
                .setCheckResult(CheckResult.newBuilder()
                        .setService(StoredMapper.name(service))
                        .setInstance(StoredMapper.key(instance))
                        .setFailing(isFailing))
                .build();
        for (GrpcTransport member : calls.all().values()) {
            var unused = member.ask(result, SHARE_MS);
        }
    }

    /** The connected member with the highest number; empty for this server, or if there is none. */
    private String highest(long hash, boolean isSelfIncluded) {
        String chosen = "";
        long highest = Long.MIN_VALUE;
        for (MemberView member : members.get()) {
            boolean isSelf = member.state() == MemberView.State.SELF;
            if (isSelf ? !isSelfIncluded : member.state() != MemberView.State.CONNECTED) {
                continue;
            }
            long number = Digest.mix(hash ^ Digest.mix(member.name().hashCode()));
            if (number >= highest) {
                highest = number;
                chosen = isSelf ? "" : member.name();
            }
        }
        return chosen;
    }

    private static ProbeResult result(ProbeAnswer answer) {
        Outcome outcome = switch (answer.getOutcome()) {
            case OUTCOME_PASSED -> Outcome.PASSED;
            case OUTCOME_FAILED -> Outcome.FAILED;
            case OUTCOME_REFUSED -> Outcome.REFUSED;
            case OUTCOME_NO_ANSWER -> Outcome.NO_ANSWER;
            case OUTCOME_NOT_RUN, OUTCOME_UNSPECIFIED, UNRECOGNIZED -> Outcome.NOT_RUN;
        };
        return new ProbeResult(outcome, answer.getDetail(), 0);
    }

    /** The answer to another member. */
    static ProbeAnswer answer(ProbeResult result) {
        return ProbeAnswer.newBuilder()
                .setOutcome(ProbeAnswer.Outcome.valueOf("OUTCOME_" + result.outcome()))
                .setDetail(result.detail())
                .build();
    }
}
