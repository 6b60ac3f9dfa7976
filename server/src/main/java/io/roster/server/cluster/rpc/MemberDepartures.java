// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.loop.EventLoop;
import io.roster.server.push.Doubt;
import io.roster.server.push.ReturningSubscribers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Finds a member whose subscribers may be on their way to another one. Thread: any. */
final class MemberDepartures implements ReturningSubscribers.OtherMembers {

    /** Subscribers of a server that has ended are connected to another one after this time, if they still run. */
    private static final long RECONNECT_MS = 5_000;

    private static final long RECORD_MS = 500;

    private static final long NEVER = Long.MIN_VALUE;

    private final Supplier<List<MemberView>> members;
    private final EventLoop loop;

    /** Called once when a run has ended, also if its member was removed. */
    private final Runnable onDeparture;

    /** When each recent run was last connected. A member can restart before its subscribers have reconnected. */
    private final Map<Run, Long> connectedMs = new ConcurrentHashMap<>();

    /** Confined to the loop. */
    private long recordedMs = Long.MIN_VALUE;

    private record Run(String member, long epoch) {}

    MemberDepartures(Supplier<List<MemberView>> members, EventLoop loop, Runnable onDeparture) {
        this.onDeparture = onDeparture;
        this.members = members;
        this.loop = loop;
        loop.every(RECORD_MS, this::recordRuns);
    }

    @Override
    public Doubt doubt() {
        Doubt doubt = Doubt.NONE;
        for (MemberView member : members.get()) {
            if (member.isKnown() && member.info().phase() == MemberInfo.Phase.LEAVING) {
                return new Doubt(Doubt.OPEN_END, "server " + member.name() + " is stopping");
            }
            long untilMs = movingUntilMs(member);
            if (loop.nowMs() < untilMs) {
                doubt = doubt.max(
                        new Doubt(untilMs, "server " + member.name() + " has just stopped or become unreachable"));
            }
        }
        return doubt;
    }

    private long movingUntilMs(MemberView member) {
        long epoch = member.info().epoch();
        long afterStateMs = loop.nowMs() - member.stateMs() + RECONNECT_MS;
        return switch (member.state()) {
            case SELF -> NEVER;
            case ENDED -> afterStateMs;
            case LOST -> epoch != 0 && !member.countsAsLost() ? afterStateMs : NEVER;
            case COPYING, CONNECTED ->
                connectedMs.entrySet().stream()
                        .filter(run -> run.getKey().member().equals(member.name())
                                && run.getKey().epoch() != epoch)
                        .mapToLong(run -> run.getValue() + RECORD_MS + RECONNECT_MS)
                        .max()
                        .orElse(NEVER);
        };
    }

    private void recordRuns() {
        long nowMs = loop.nowMs();
        for (MemberView member : members.get()) {
            if (member.state() == MemberView.State.CONNECTED) {
                connectedMs.put(new Run(member.name(), member.info().epoch()), nowMs);
            }
        }
        if (recordedMs < nowMs && connectedMs.containsValue(recordedMs)) {
            onDeparture.run();
        }
        recordedMs = nowMs;
        connectedMs.values().removeIf(lastMs -> nowMs - lastMs > RECONNECT_MS);
    }
}
