// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.listener;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;

/**
 * Receives the changes of registrations that this server's own clients have made, except those of persistent instances.
 * Called on the shard's loop; must not block.
 */
public interface ClaimListener {

    /** The {@code RegistryShard.claims} or the {@code RegistryShard.tombstones} of an instance have changed. */
    void onChange(ServiceName service, InstanceKey key);

    /** All changes until now can be seen by readers. */
    void onBatchEnd();
}
