// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import java.util.function.Consumer;

/** The servers of the cluster, which share the checks of persistent instances. Thread: any; does not block. */
public interface CheckPeers {

    /** A server without a cluster. */
    CheckPeers NONE = new CheckPeers() {
        @Override
        public String responsible(ServiceName service, InstanceKey instance) {
            return "";
        }

        @Override
        public void confirm(InstanceKey instance, HealthCheck check, Consumer<ProbeResult> done) {
            done.accept(ProbeResult.notRun("there is no other server"));
        }
    };

    /** The name of the server that checks a persistent instance; empty if it is this one. */
    String responsible(ServiceName service, InstanceKey instance);

    /**
     * Lets another server connect to an instance once.
     *
     * @param done gets its result; NOT_RUN if no other server can
     */
    void confirm(InstanceKey instance, HealthCheck check, Consumer<ProbeResult> done);

    /** Sends the result of the check of a persistent instance to the other servers. */
    default void share(ServiceName service, InstanceKey instance, boolean isFailing) {}
}
