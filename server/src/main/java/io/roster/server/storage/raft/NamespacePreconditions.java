// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.StoredNamespaceChange;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.format.FormatVersions;
import io.roster.server.text.ErrorText;
import io.roster.server.text.SentenceException;
import java.util.concurrent.CompletableFuture;

/**
 * Decides where the expected state of a namespace is checked. The Raft log checks it once all members can. Until then,
 * this member checks it against its confirmed state before it writes, which misses only a change in that same moment.
 * Stateless; thread: any; does not block.
 */
final class NamespacePreconditions {

    private static final int VERSION = FormatVersions.KNOWN.of(
            StoredNamespaceChange.getDescriptor().findFieldByNumber(StoredNamespaceChange.EXPECTED_FIELD_NUMBER));

    private NamespacePreconditions() {}

    /** The command in a form that all members apply equally. Fails with a {@link RegistryException}. */
    static CompletableFuture<NamespaceCommand> forCluster(NamespaceCommand command, DurableStore store) {
        if (!(command instanceof NamespaceCommand.Put put)
                || put.expected() == null
                || isCheckedByLog(store.clusterVersion())) {
            return CompletableFuture.completedFuture(command);
        }
        return store.confirmCurrent().handle((current, failure) -> {
            if (failure != null) {
                throw RegistryException.unavailable(
                                ErrorText.WRITE_FAILED.of(SentenceException.messageOf(Futures.cause(failure))))
                        .retryAfter(WaitingCommands.RETRY_MS);
            }
            put.check(store.find(put.id()));
            return put.withoutExpected();
        });
    }

    /** The version is 0 until the write opens the log, which then rejects what a member cannot apply. */
    private static boolean isCheckedByLog(int clusterVersion) {
        return clusterVersion == 0 || clusterVersion >= VERSION;
    }
}
