// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import com.google.common.collect.EvictingQueue;
import io.roster.proto.cluster.v1.FeedStart;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.server.client.ClientRegistration;
import io.roster.server.client.RemoteClients;
import io.roster.server.cluster.member.Member;
import io.roster.server.loop.EventLoop;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What this server has of the runs of another member: the registrations of the latest one, and what is left of earlier ones. Confined to the loop of the link. */
final class MemberRuns {

    private final Member member;
    private final LinkContext context;
    private final EventLoop loop;
    private final Consumer<ClientRegistration> heartbeats;
    private final MovedClients moved;
    private final LostRuns lost;

    /** The registrations of the latest run. */
    private @Nullable Mirror mirror;

    /** Whether the member counted as lost at the last check. */
    private boolean isLost;

    /** The first message of the newest call. */
    private FeedStart known = FeedStart.getDefaultInstance();

    /** The latest run of which all registrations were known; 0 if there is none. */
    private long completeEpoch;

    /** The first message of the second-hand copy in use, and when it came. */
    private FormerClaims secondHand = FormerClaims.getDefaultInstance();

    private long secondHandMs;

    /** The registrations of that copy, until the member itself has sent its own. */
    private @Nullable Mirror secondHandRun;

    /** The member's latest runs. */
    private final Queue<Long> epochs = EvictingQueue.create(100);

    /** @param heartbeats receives those that its clients send to this server */
    MemberRuns(Member member, LinkContext context, Consumer<ClientRegistration> heartbeats) {
        this.member = member;
        this.context = context;
        this.loop = context.loop();
        this.heartbeats = heartbeats;
        this.moved = new MovedClients(member.name(), heartbeats, context);
        this.lost = new LostRuns(member, context);
    }

    @Nullable
    Mirror mirror() {
        return mirror;
    }

    FeedStart known() {
        return known;
    }

    LostRuns lost() {
        return lost;
    }

    /** The member begins to send all its registrations. */
    void onStart(FeedStart start) {
        Mirror present = mirrorOf(start.getEpoch());
        present.beginCopy(start.getParts());
        lost.onConnect();
        present.clients().onConnect();
        known = start;
    }

    /** The member has sent all registrations of a run. */
    void onComplete(Mirror copied) {
        completeEpoch = copied.epoch();
        lost.onComplete(completeEpoch);
        if (secondHandRun != null && secondHandRun.epoch() != completeEpoch && known.getRestored()) {
            // The member saves a removal before it acknowledges it, while a saved replica can be a second behind.
            secondHandRun.replace(List.of(), loop);
        }
        secondHandRun = null;
    }

    /** Whether this server has ever had all registrations from the member itself. */
    boolean wasComplete() {
        return completeEpoch != 0;
    }

    /** The registrations of a run of the member, which is its latest one from now on. */
    private Mirror mirrorOf(long epoch) {
        Mirror present = mirror;
        if (present == null || present.epoch() != epoch) {
            if (present != null) {
                lost.addEarlierRun(present);
            }
            epochs.add(epoch);
            RemoteClients ofRun = new RemoteClients(member.name(), heartbeats);
            context.clients().elsewhere().add(ofRun);
            present = new Mirror(context.registry(), ofRun, moved, epoch);
            mirror = present;
        }
        return present;
    }

    /** Lists what a third member or the disk has of the member. The time of its clients starts again. */
    void useSecondHand(List<FormerClaims> copy) {
        secondHand = copy.get(0).toBuilder().setSecondHand(true).build();
        secondHandMs = loop.nowMs();
        lost.keep();
        secondHandRun = mirrorOf(secondHand.getEpoch());
        secondHandRun.replace(copy, loop);
    }

    /** Ends the clients whose time is over; see {@link Link#check}. */
    void endLate(boolean isConnected, boolean seesMoves, boolean isElsewhere) {
        if (!seesMoves) {
            moved.keep();
            lost.keepEarlierRuns();
        }
        if (!seesMoves || isElsewhere || isConnected) {
            lost.keep();
        }
        moved.endAfter(context.config().lossGraceMs());
        isLost = !isConnected && (lost.isForgotten() || (seesMoves && !isElsewhere));
        if (lost.endLate(mirror, isLost)) {
            mirror = null;
        }
    }

    /** Whether the member is lost, and the clients of its latest run have ended. */
    boolean isOver() {
        return isLost && mirror == null;
    }

    /** Whether clients of the member may still have registrations here. */
    boolean hasClients() {
        return mirror != null || lost.hasEarlierRuns() || !lost.heldRuns().isEmpty();
    }

    /**
     * What this server has of the member; null if it has never known all registrations of its latest run.
     *
     * @param ageMs how long it has not been connected
     */
    @Nullable
    MemberCopy copy(long ageMs) {
        FormerClaims.Builder head;
        if (completeEpoch != 0 && completeEpoch == known.getEpoch()) {
            head = FormerClaims.newBuilder()
                    .setKnown(true)
                    .setEpoch(completeEpoch)
                    .setAgeMs(ageMs);
        } else if (completeEpoch == 0 && secondHand.getKnown()) {
            head = secondHand.toBuilder().setAgeMs(secondHand.getAgeMs() + loop.nowMs() - secondHandMs);
        } else {
            return null;
        }
        return new MemberCopy(
                head.setMember(member.name()).build(),
                context.clients().elsewhere().of(member.name()),
                lost.heldRuns().stream().map(Mirror::clients).toList());
    }

    /** Whether this server has had registrations of this run of the member. */
    boolean hasHad(long epoch) {
        return epochs.contains(epoch);
    }
}
