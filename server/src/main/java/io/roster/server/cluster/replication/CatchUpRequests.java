// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.FollowerMessage;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The requests to one member for everything that it has at the moment. Confined to the loop of the link. */
final class CatchUpRequests {

    private final Map<Long, Request> open = new TreeMap<>();
    private long last;

    private static final class Request {

        private final CompletableFuture<Void> result = new CompletableFuture<>();
        private int missing;
    }

    /**
     * Asks for all changes until now.
     *
     * @param parts the calls to the parts of the member
     * @return completes when they are visible here, or when the connection ends
     */
    CompletableFuture<Void> send(Collection<MemberTransport.Call> parts) {
        if (parts.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        long number = ++last;
        Request request = new Request();
        request.missing = parts.size();
        open.put(number, request);
        parts.forEach(part ->
                part.send(FollowerMessage.newBuilder().setCatchUp(number).build()));
        return request.result;
    }

    /** Everything is visible that a part had when it received a request. */
    void onPart(long number) {
        Request request = open.get(number);
        if (request != null && --request.missing == 0) {
            open.remove(number);
            request.result.complete(null);
        }
    }

    /** The connection has ended. All requests complete, because no answer will come. */
    void endAll() {
        Map<Long, Request> ended = new TreeMap<>(open);
        open.clear();
        ended.values().forEach(request -> request.result.complete(null));
    }
}
