// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Namespace;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The namespaces that operators have created. Thread: any; does not block. */
public interface Namespaces {

    /** The namespaces of a server without durable data: there are none, and none can be created. */
    Namespaces NONE = new Namespaces() {
        @Override
        public List<Namespace> all() {
            return List.of();
        }

        @Override
        public CompletableFuture<Void> execute(NamespaceCommand command, long requestKey) {
            return CompletableFuture.failedFuture(RegistryException.precondition(ErrorText.NO_DURABLE_NAMESPACES.of()));
        }
    };

    /** All namespaces, sorted by id. */
    List<Namespace> all();

    /** The namespace with this id; null if no operator has created it. */
    default @Nullable Namespace find(String id) {
        return all().stream().filter(each -> each.id().equals(id)).findAny().orElse(null);
    }

    /**
     * Applies a command; completes when the change is on disk and visible.
     *
     * @param requestKey identifies the request, so that it takes effect once; 0 if there is none
     */
    CompletableFuture<Void> execute(NamespaceCommand command, long requestKey);

    /** The same for a request without a key. */
    default CompletableFuture<Void> execute(NamespaceCommand command) {
        return execute(command, 0);
    }
}
