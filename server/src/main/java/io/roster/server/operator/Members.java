// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.operator;

import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListeningClient;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.SubscriberReport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The servers of the cluster, and what operators can change about them. Thread: any; does not block. */
public interface Members {

    /** A server without a cluster. */
    Members NONE = new Members() {
        @Override
        public List<MemberView> all() {
            return List.of();
        }

        @Override
        public String problem() {
            return "";
        }

        @Override
        public CompletableFuture<SubscriberReport> awaitSubscribers(ServiceName service, long timeoutMs) {
            return CompletableFuture.completedFuture(SubscriberReport.EMPTY);
        }

        @Override
        public CompletableFuture<Map<String, List<ListeningClient>>> listening(ConfigKey key) {
            return CompletableFuture.completedFuture(Map.of());
        }

        @Override
        public CompletableFuture<Map<String, String>> reports(String address, @Nullable ConfigKey key) {
            return CompletableFuture.completedFuture(Map.of());
        }

        @Override
        public CompletableFuture<Boolean> catchUp() {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public CompletableFuture<Void> forget(String member) {
            return noCluster();
        }

        @Override
        public CompletableFuture<List<String>> change(String member, boolean isAdded) {
            return noCluster();
        }

        @Override
        public CompletableFuture<Void> lead(String member) {
            return noCluster();
        }

        private <T> CompletableFuture<T> noCluster() {
            return CompletableFuture.failedFuture(RegistryException.precondition(
                    "this server belongs to no cluster (expected: cluster-members is set)"));
        }
    };

    /** The time of day in milliseconds since 1970: that of the other servers, if the clock of this one is far from theirs. */
    default long wallClockMs() {
        return System.currentTimeMillis();
    }

    /**
     * Waits until the subscribers of all other servers have a list that contains every change that this server lists now.
     *
     * @param timeoutMs when the report is made at the latest
     */
    CompletableFuture<SubscriberReport> awaitSubscribers(ServiceName service, long timeoutMs);

    /**
     * The clients of the other connected servers that listen to a configuration, by the names of the servers. Each server first
     * applies all changes of configurations that this one has applied.
     */
    CompletableFuture<Map<String, List<ListeningClient>>> listening(ConfigKey key);

    /**
     * What clients of the other connected servers report about themselves; see {@link
     * io.roster.server.config.ListeningClients#reports}.
     */
    CompletableFuture<Map<String, String>> reports(String address, @Nullable ConfigKey key);

    /**
     * Completes when this server lists everything that the connected servers list now, or after half a second. A client that comes
     * from another server waits for it, so that its lists do not become older.
     *
     * @return whether this server knows everything that all others list
     */
    CompletableFuture<Boolean> catchUp();

    /**
     * Why this server does not know what the whole cluster knows, or what it cannot do therefore; empty if there is no problem, or no
     * cluster.
     */
    String problem();

    /** All servers, this one first, as they were up to half a second ago; empty without a cluster. */
    List<MemberView> all();

    /**
     * A server has ended and will not return: its clients' instances are removed at once, and it does not count for the majority
     * until it connects again. Fails with a RegistryException if it is connected or unknown.
     */
    CompletableFuture<Void> forget(String member);

    /**
     * Lets a server lead the durable log. Fails with a RegistryException if it does not.
     */
    CompletableFuture<Void> lead(String member);

    /**
     * Adds an address to the files with the members, or removes it. Completes with the servers whose files could not be changed;
     * fails with a RegistryException if this server's own file could not.
     */
    CompletableFuture<List<String>> change(String member, boolean isAdded);
}
