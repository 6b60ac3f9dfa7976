// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import io.roster.server.core.model.ServiceName;
import io.roster.server.push.SubscriptionView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What operators learn from the other connected servers. One that does not answer in time is left out. Thread: any. */
public interface OtherServers {

    OtherServers NONE = new OtherServers() {};

    default CompletableFuture<List<SubscriptionView>> subscriptionsTo(ServiceName service) {
        return CompletableFuture.completedFuture(List.of());
    }

    /** Makes a call that only reads, and returns the encoded responses by the names of the servers. */
    default CompletableFuture<Map<String, byte[]>> call(String method, byte[] request) {
        return CompletableFuture.completedFuture(Map.of());
    }

    /** Answers such calls of the others from now on. */
    default void answer(String method, Function<byte[], CompletableFuture<byte[]>> own) {}
}
