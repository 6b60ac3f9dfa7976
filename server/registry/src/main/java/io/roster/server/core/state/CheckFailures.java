// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import java.util.ArrayList;
import java.util.List;

/** Carries the failed health checks of one shard over a restart of the server. Confined to the shard's loop. */
public final class CheckFailures {

    private final RegistryShard shard;
    private final CheckedNetworks networks;
    private final List<Failure> ephemeral = new ArrayList<>();
    private final List<Failure> persistent = new ArrayList<>();

    /** An instance whose check fails. */
    public record Failure(ServiceName service, InstanceKey key) {}

    CheckFailures(RegistryShard shard, CheckedNetworks networks) {
        this.shard = shard;
        this.networks = networks;
    }

    /** Marks an instance that has just been restored, before the other members get it. */
    public void addEphemeral(Failure failure) {
        ephemeral.add(failure);
        mark(failure, true);
    }

    /** Remembers an instance that the Raft log will restore. */
    public void addPersistent(Failure failure) {
        persistent.add(failure);
    }

    /** Replaces the saved failures of persistent instances by those that running members know. */
    public void replacePersistent(List<Failure> present) {
        persistent.clear();
        persistent.addAll(present);
    }

    /** Called before clients are accepted. A failure is dropped if no check could ever end it. */
    public void restore(boolean areChecksOn) {
        for (List<Failure> failures : List.of(ephemeral, persistent)) {
            failures.forEach(
                    each -> mark(each, areChecksOn && networks.allows(each.key().ip())));
            failures.clear();
        }
    }

    private void mark(Failure failure, boolean isFailing) {
        for (Registration claim : shard.claims(failure.service(), failure.key())) {
            if (!claim.isRemote() && claim.isFailing() != isFailing) {
                claim.state().markFailing(claim, isFailing);
            }
        }
    }
}
