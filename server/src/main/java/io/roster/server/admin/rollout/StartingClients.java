// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Place;
import io.roster.server.config.Place.Mark;
import io.roster.server.config.Place.Presence;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Gives places to processes as they start, so that a deployment tests the startup with the content. Thread: any. */
public final class StartingClients {

    /** Clients wait 3 s for a read. After this time, they get the version that they would get without a place. */
    private static final long TIMEOUT_MS = 1_000;

    /** Processes that start together want the same place. */
    private static final int ATTEMPTS = 3;

    private static final CompletableFuture<?> DECIDED = CompletableFuture.completedFuture(null);

    private final RisingClock clock;
    private final ConfigStore store;
    private final RolloutChecks checks;

    public StartingClients(ConfigStore store, RolloutChecks checks, RisingClock clock) {
        this.clock = clock;
        this.store = store;
        this.checks = checks;
    }

    /**
     * Called before an application's read is answered. Completes when it is decided which version the client gets: at once
     * unless it takes a place. Never fails, so a read needs no quorum.
     */
    public CompletableFuture<?> beforeRead(ConfigKey key, ConfigClient client) {
        CompletableFuture<?> taken = takePlace(key, client, ATTEMPTS);
        return taken.isDone() ? DECIDED : taken.completeOnTimeout(null, TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<?> takePlace(ConfigKey key, ConfigClient client, int attempts) {
        ConfigCommand command = attempts == 0 ? null : command(key, client);
        if (command == null) {
            return DECIDED;
        }
        return store.execute(command)
                .handle((done, failure) -> failure != null
                        && Futures.cause(failure) instanceof RegistryException rejection
                        && rejection.code() == RegistryException.Code.ABORTED)
                .thenCompose(isOvertaken ->
                        takePlace(key, client, isOvertaken ? attempts - 1 : 0).thenApply(any -> true));
    }

    private @Nullable ConfigCommand command(ConfigKey key, ConfigClient client) {
        ConfigState state = store.configs();
        for (ConfigEntry entry : state.rollingOut(key)) {
            Rollout rollout = Objects.requireNonNull(entry.runningRollout());
            RolloutChecks.Check check = checks.last(entry.key(), rollout);
            ListenerIdentity identity = client.identity(key.namespace());
            if (check != null
                    && check.verdict().mayExpose()
                    && !check.clients().contains(identity)
                    && state.isOutranked(state.resolve(key, client), entry.key())) {
                return command(entry.key(), rollout, identity, clock.nowMs());
            }
        }
        return null;
    }

    /** How a starting client gets a place; null if it gets none. */
    static @Nullable ConfigCommand command(ConfigKey key, Rollout rollout, ListenerIdentity client, long nowMs) {
        Progress progress = rollout.progress();
        // Nothing else is known of a client before it has registered.
        List<Place> related = progress.places().stream()
                .filter(place -> place.client().namespace().equals(client.namespace())
                        && place.client().user().equals(client.user())
                        && place.client().app().equals(client.app()))
                .toList();
        if (related.isEmpty()
                || progress.excludes(client)
                || related.stream().anyMatch(place -> place.client().equals(client) && !place.isFree())) {
            return null;
        }
        Optional<Place> free = related.stream()
                .filter(Place::isFree)
                .max(Comparator.comparing(place -> place.client().equals(client)));
        if (free.isEmpty() && rollout.step().percent() == 100) {
            return new ConfigCommand.TakePlace(key, rollout.revision(), place(client, related.get(0), nowMs), null);
        }
        return free.or(() -> toDisplace(related))
                .map(from ->
                        new ConfigCommand.TakePlace(key, rollout.revision(), place(client, from, nowMs), from.client()))
                .orElse(null);
    }

    /** Once in a step, a running client gives up its place: the one whose stop would count soonest. */
    private static Optional<Place> toDisplace(List<Place> related) {
        return related.stream().anyMatch(place -> place.has(Mark.TESTS_STARTUP))
                ? Optional.empty()
                : related.stream()
                        .filter(place -> place.isHeld() && place.presence() == Presence.PRESENT)
                        .min(Comparator.<Place, Boolean>comparing(place -> place.has(Mark.SETTLED))
                                .thenComparingLong(Place::chosenMs));
    }

    private static Place place(ListenerIdentity client, Place like, long nowMs) {
        Place place = new Place(
                client,
                1,
                like.application(),
                "",
                like.services(),
                List.of(),
                nowMs,
                Presence.PRESENT,
                Set.of(Mark.STARTING, Mark.TESTS_STARTUP));
        return like.isFree() ? place.with(Mark.SUCCESSOR) : place;
    }
}
