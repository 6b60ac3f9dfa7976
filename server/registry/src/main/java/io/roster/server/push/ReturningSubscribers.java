// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.StartupGrace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Knows until when a service may have a subscriber that is away because a server has stopped or restarted. That
 * subscriber still uses its list, but no server has its subscription, so the list does not count as confirmed. Thread:
 * any; each field is volatile or concurrent.
 */
public final class ReturningSubscribers {

    /** Clients try to connect at least every 5 s, and Nacos clients subscribe up to 3 s later. */
    private static final long AFTER_RESTART_MS = 8_000;

    private final EventLoop loop;
    private final StartupGrace grace;
    private final AwaitedPolls polls;
    private final List<OtherMembers> cluster = new CopyOnWriteArrayList<>();
    private volatile long startMs = Long.MIN_VALUE;
    private volatile long memberLostMs = Long.MIN_VALUE;
    private volatile boolean hadEarlierRun;
    private volatile boolean isStopping;

    /** The other members, whose subscribers move when they stop. Thread: any. */
    public interface OtherMembers {
        Doubt doubt();
    }

    public ReturningSubscribers(EventLoop loop, StartupGrace grace, AwaitedPolls polls) {
        this.loop = loop;
        this.grace = grace;
        this.polls = polls;
    }

    /** Clients can connect from now on. The startup grace can shorten their time to return, but not prolong it. */
    public void onStart() {
        startMs = loop.nowMs();
        polls.onStart();
    }

    /** Restored state or a returning client shows that this is not the first start. */
    public void onEarlierRun() {
        hadEarlierRun = true;
        polls.expectFromElsewhere();
    }

    /** This server is a member of a cluster. The cluster is built on the registry, so it cannot come by the constructor. */
    public void onJoin(OtherMembers others) {
        cluster.add(others);
        polls.expectFromElsewhere();
    }

    /** A run of another member has ended, or cannot be reached any more. */
    public void onMemberLost() {
        memberLostMs = loop.nowMs();
        polls.onMemberLost();
    }

    /** When a server that cannot be asked may last have responded to a consumer; {@link Long#MIN_VALUE} if never. */
    long lastUnknownResponseMs() {
        return hadEarlierRun ? Math.max(startMs, memberLostMs) : memberLostMs;
    }

    public void onStopping() {
        isStopping = true;
    }

    /** The longest of the present doubts. It may have ended already, and an event can end it sooner. */
    public Doubt doubtAbout(ServiceName service) {
        Doubt doubt = Doubt.NONE;
        for (OtherMembers others : cluster) {
            doubt = doubt.max(others.doubt());
        }
        if (isStopping) {
            doubt = doubt.max(new Doubt(Doubt.OPEN_END, "a server is stopping"));
        }
        if (hadEarlierRun && !grace.isOver()) {
            doubt = doubt.max(new Doubt(startMs + AFTER_RESTART_MS, "a server has just restarted"));
        }
        return doubt.max(polls.doubtAbout(service));
    }
}
