// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.server.cluster.member.MemberInfo;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.loop.EventLoop;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Finds a member whose subscribers may be on their way to another one. Thread: any. */
final class MemberDepartures {

    /** Subscribers of a server that has ended are connected to another one after this time, if they still run. */
    private static final long RECONNECT_MS = 5_000;

    private static final long RECORD_MS = 500;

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

    /** What has happened to such a member; empty if there is none. */
    String describe() {
        for (MemberView member : members.get()) {
            if (member.isKnown() && member.info().phase() == MemberInfo.Phase.LEAVING) {
                return "server " + member.name() + " is stopping";
            }
            if (hasJustLeft(member)) {
                return "server " + member.name() + " has just stopped or become unreachable";
            }
        }
        return "";
    }

    private boolean hasJustLeft(MemberView member) {
        long epoch = member.info().epoch();
        return switch (member.state()) {
            case SELF -> false;
            case ENDED -> member.stateMs() < RECONNECT_MS;
            case LOST -> member.stateMs() < RECONNECT_MS && epoch != 0 && !member.countsAsLost();
            case COPYING, CONNECTED ->
                connectedMs.keySet().stream()
                        .anyMatch(run -> run.member().equals(member.name()) && run.epoch() != epoch);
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
