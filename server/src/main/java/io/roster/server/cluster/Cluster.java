// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster;

import io.roster.server.cluster.member.MemberEffect;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.OtherSubscribers;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.cluster.rpc.ClusterPort;
import io.roster.server.cluster.rpc.MemberAgreement;
import io.roster.server.cluster.rpc.MemberChanges;
import io.roster.server.cluster.rpc.SharedLog;
import io.roster.server.config.ReadIndex;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The cluster as the features of a server see it. Thread: any. */
public record Cluster(
        Membership membership,
        ClusterPort port,
        SharedLog sharedLog,
        MemberAgreement agreement,
        MemberChanges changes,
        OtherSubscribers subscribers,
        OtherServers others)
        implements Members {

    private static final Logger log = LoggerFactory.getLogger(Cluster.class);

    private static final String REMOVED =
            "this server is not a member of its cluster; stop it, or add it with roster members add";

    @Override
    public CompletableFuture<Void> forget(String member) {
        return membership.forget(member).thenAccept(isForgotten -> {
            if (!isForgotten) {
                throw RegistryException.precondition("cannot forget " + member + ": it is unknown or still"
                        + " connected, perhaps through another member. Only a lost member can be forgotten; see"
                        + " roster members");
            }
            log.warn("member {} is forgotten, so the instances of its clients are removed", member);
        });
    }

    @Override
    public CompletableFuture<Boolean> catchUp() {
        return membership.links().catchUp();
    }

    @Override
    public CompletableFuture<Boolean> catchUpWithConnected() {
        return membership.links().catchUpWithConnected();
    }

    @Override
    public CompletableFuture<Void> lead(String member) {
        return sharedLog.lead(member);
    }

    @Override
    public CompletableFuture<MemberEffect> change(String member, Change change) {
        return changes.apply(member, change);
    }

    @Override
    public CompletableFuture<MemberEffect> check(String member, Change change) {
        return changes.check(member, change);
    }

    @Override
    public boolean areChangeable() {
        return changes.arePossible();
    }

    @Override
    public boolean isRemoved() {
        return agreement.known().present().isRemoved();
    }

    @Override
    public Stream<Problem> problems() {
        return isRemoved()
                ? Problem.Kind.MEMBER_LIST.because(REMOVED, "stop it, or add it with roster members add")
                : Stream.concat(agreement.problems(), new ClusterProblems(this).all());
    }

    @Override
    public boolean isIsolated() {
        return membership.isIsolated();
    }

    @Override
    public ReadIndex readIndex() {
        return sharedLog.readIndex();
    }

    @Override
    public boolean isForming() {
        return sharedLog.isForming();
    }

    @Override
    public long wallClockMs() {
        return membership.wallClockMs();
    }

    @Override
    public List<MemberView> all() {
        return membership.view().members();
    }

    @Override
    public CompletableFuture<Void> whenSettled() {
        return membership.whenSettled();
    }

    @Override
    public String problem() {
        if (isRemoved()) {
            return REMOVED;
        }
        String certificate = port.problem();
        return certificate.isEmpty()
                ? membership.view().problem()
                : "the other members reject this server: " + certificate;
    }
}
