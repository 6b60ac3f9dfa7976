// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives sessions to long polls. Each poll of a client may reach another member, so no single member can do this. A
 * session lasts from one broken poll of a client to the next; its time is that of its last read. Used for one observation, by one thread.
 */
final class PollSessions {

    private static final String PREFIX = "poll-";

    private final Map<ListenerIdentity, Long> lastBrokenMs = new HashMap<>();
    private final Multiset<ListenerIdentity> polling = HashMultiset.create();

    static boolean isPoll(String sessionId) {
        return sessionId.startsWith(PREFIX);
    }

    /** The session that has ended. Call this for all endings first, from the oldest on. */
    ListenerSession of(ListenerEndings.Ending ending) {
        if (!ending.session().id().isEmpty()) {
            return ending.session();
        }
        ListenerSession ended = session(ending.client(), ending.session(), 0);
        lastBrokenMs.put(ending.client(), ending.atMs());
        return ended;
    }

    /** The session of a present listener. Polls with the same identity count as several clients. */
    ListenerSession of(ListenerIdentity client, ListenerSession reported) {
        return reported.id().isEmpty() ? session(client, reported, polling.add(client, 1)) : reported;
    }

    /** Equal clients cannot be told apart, so all endings count for the first one. */
    private ListenerSession session(ListenerIdentity client, ListenerSession reported, int index) {
        Long brokenMs = index == 0 ? lastBrokenMs.get(client) : null;
        long sinceMs = brokenMs == null ? 0 : brokenMs + 1;
        return new ListenerSession(
                PREFIX + client.id() + '-' + index + '-' + sinceMs,
                Math.max(sinceMs, reported.sinceMs()),
                reported.isResumed());
    }
}
