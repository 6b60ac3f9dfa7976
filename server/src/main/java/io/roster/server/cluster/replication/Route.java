// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A way to a member through other ones.
 *
 * @param first opens calls to the first member
 * @param members their names, with the wanted one at the end
 */
record Route(MemberTransport first, List<String> members) {

    /** The shortest way to a member over the connections that the others have reported; null if there is none. */
    static @Nullable Route to(String wanted, List<Link> links) {
        Map<String, Link> unvisited = new HashMap<>();
        Queue<Route> found = new ArrayDeque<>();
        for (Link link : links) {
            unvisited.put(link.member().name(), link);
            if (link.isDirect()) {
                found.add(new Route(link.transport(), List.of(link.member().name())));
            }
        }
        for (Route route = found.poll(); route != null; route = found.poll()) {
            String last = route.members.get(route.members.size() - 1);
            if (last.equals(wanted)) {
                return route;
            }
            Link link = unvisited.remove(last);
            if (link != null && link.isCurrent()) {
                link.connectedMembers().stream().map(route::then).forEach(found::add);
            }
        }
        return null;
    }

    private Route then(String member) {
        List<String> longer = new ArrayList<>(members);
        longer.add(member);
        return new Route(first, longer);
    }

    /** The members to which the first one must pass a call on. */
    List<String> rest() {
        return members.subList(1, members.size());
    }
}
