// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import io.roster.server.core.model.ServiceName;
import io.roster.server.push.SubscriberReport;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The subscribers of the other servers of the cluster. Thread: any; does not block. */
public interface OtherSubscribers {

    /** A server without a cluster. */
    OtherSubscribers NONE = new OtherSubscribers() {};

    /**
     * Waits until they have a list that contains every change that this server lists now.
     *
     * @param timeoutMs when the report is made at the latest
     * @param isDeregistration whether only the changes matter that were made through this server, and silent
     *     subscribers are not waited for again
     */
    default CompletableFuture<SubscriberReport> await(ServiceName service, long timeoutMs, boolean isDeregistration) {
        return CompletableFuture.completedFuture(SubscriberReport.EMPTY);
    }

    /**
     * Those of some services in which a subscriber that confirms lists may still miss a change that was made through this server.
     * It takes one question to each server, which waits only briefly.
     */
    default CompletableFuture<Set<ServiceName>> behind(List<ServiceName> services) {
        return CompletableFuture.completedFuture(Set.of());
    }
}
