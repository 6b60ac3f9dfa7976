// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of one attempt of a deregistration to remove its instance; see {@link Deregistrations#complete}.
 *
 * @param awaited the services whose subscribers must confirm their lists before the response
 */
public record Removal(Outcome<@Nullable Void> outcome, List<ServiceName> awaited) {

    /** Executes a command. The subscribers are also awaited if the instance was already gone. */
    public static CompletableFuture<Removal> of(ServiceName service, Consumer<Ack<@Nullable Void>> command) {
        CompletableFuture<Removal> removal = new CompletableFuture<>();
        command.accept(outcome -> removal.complete(new Removal(outcome, List.of(service))));
        return removal;
    }

    /** An attempt that has found nothing to remove. */
    public static CompletableFuture<Removal> notFound(RegistryException reason) {
        return CompletableFuture.completedFuture(new Removal(Outcome.refused(reason), List.of()));
    }

    /** Makes an attempt only if there is a replica that it would remove. */
    public static CompletableFuture<Removal> ofReplica(
            CompletableFuture<Boolean> hasReplica, Supplier<CompletableFuture<Removal>> attempt) {
        return hasReplica.thenCompose(isThere ->
                isThere ? attempt.get() : notFound(RegistryException.notFound("no other member has the instance")));
    }

    /** The same result for a response that does not wait for subscribers. */
    public Removal withoutSubscribers() {
        return new Removal(outcome, List.of());
    }

    public boolean isNotFound() {
        return outcome.isRefusedWith(RegistryException.Code.NOT_FOUND);
    }

    /** Whether the response is due at once: the request was rejected, or has removed the instance and awaits nobody. */
    boolean isFinal() {
        return outcome.isApplied() ? awaited.isEmpty() : !isNotFound();
    }
}
