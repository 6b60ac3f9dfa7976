// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Beacon;
import io.roster.proto.cluster.v1.ClaimChanges;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.proto.cluster.v1.Mark;
import io.roster.proto.cluster.v1.UnconfirmedServices;
import io.roster.server.loop.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the messages that arrive on a {@link Link}. Confined to its loop. */
final class FeedReceiver {

    private static final Logger log = LoggerFactory.getLogger(FeedReceiver.class);

    private final Link link;
    private final LinkContext context;
    private final EventLoop loop;
    private final CatchUpRequests catchUps = new CatchUpRequests();
    private final DigestCheck digests = new DigestCheck();
    private Beacon beacon = Beacon.getDefaultInstance();

    FeedReceiver(Link link, LinkContext context) {
        this.link = link;
        this.context = context;
        this.loop = context.loop();
    }

    /** The member's last beacon; empty if it is not connected. */
    Beacon beacon() {
        return beacon;
    }

    CatchUpRequests catchUps() {
        return catchUps;
    }

    DigestCheck digests() {
        return digests;
    }

    void onDisconnect() {
        catchUps.endAll();
        beacon = Beacon.getDefaultInstance();
    }

    void handle(int part, MemberTransport.Call call, FeedMessage message) {
        Mirror present = link.runs().mirror();
        switch (message.getBodyCase()) {
            case START -> {
                if (part == 0) {
                    link.start(message.getStart());
                }
                call.requestOne();
            }
            case CHANGES -> {
                if (present != null) {
                    apply(present, part, message.getChanges(), call);
                }
            }
            case COMPLETE -> {
                if (present != null) {
                    present.completePart(loop, () -> link.complete(present));
                }
                call.requestOne();
            }
            case BEACON -> {
                beacon = message.getBeacon();
                // The member's clients may come here, and ignore a list with a lower time than they have.
                context.registry().clock().rising().raiseTo(beacon.getRisingClockMs());
                call.requestOne();
            }
            case MARK -> {
                long number = message.getMark().getNumber();
                if (present != null) {
                    present.apply(part, message.getMark(), loop, difference -> {
                        if (link.isOpen(part, call)) {
                            call.send(FollowerMessage.newBuilder()
                                    .setApplied(number)
                                    .build());
                            difference.ifPresent(value -> compare(part, value));
                        }
                    });
                }
                call.requestOne();
            }
            case CAUGHT_UP -> {
                long number = message.getCaughtUp();
                if (present != null) {
                    present.apply(part, Mark.getDefaultInstance(), loop, unused -> catchUps.onPart(number));
                }
                call.requestOne();
            }
            case UNCONFIRMED -> {
                if (present != null) {
                    present.apply(
                            part,
                            Mark.getDefaultInstance(),
                            loop,
                            unused -> answer(part, call, message.getUnconfirmed()));
                }
                call.requestOne();
            }
            case BODY_NOT_SET -> call.requestOne();
        }
    }

    private void answer(int part, MemberTransport.Call call, UnconfirmedServices question) {
        var unused = context.questions()
                .answer(question)
                .thenAcceptAsync(
                        behind -> {
                            if (link.isOpen(part, call)) {
                                call.send(FollowerMessage.newBuilder()
                                        .setUnconfirmed(behind)
                                        .build());
                            }
                        },
                        loop::run);
    }

    /** If the changes are malformed, the whole copy begins again, after a pause. */
    private void apply(Mirror to, int part, ClaimChanges changes, MemberTransport.Call call) {
        try {
            to.apply(part, changes, call::requestOne);
        } catch (IllegalArgumentException malformed) {
            link.disconnect("its changes cannot be read: " + malformed.getMessage());
        }
    }

    /** Copies everything again if the registrations of a part are wrong. */
    private void compare(int part, long difference) {
        // If two others are not connected, one of them may not know that a client of its own has moved to the other.
        if (!context.connected().get().stream()
                .allMatch(other -> other.equals(link.member().name())
                        || beacon.getConnectedList().contains(other))) {
            digests.clear();
        } else if (digests.needsRepair(part, difference, loop.nowMs())) {
            log.error(
                    "the replica of the registrations of {} differs from the original on {}; replicating all of"
                            + " them again",
                    link.member(),
                    link.member());
            link.disconnect("its registrations are being replicated again");
        }
    }
}
