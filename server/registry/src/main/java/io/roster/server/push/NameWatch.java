// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one client's set of names equal to the names that exist and that it may see. The protocol takes the changes
 * when it can send them. So for a slow consumer the server queues names, not messages, and drops a change that was
 * undone in the meantime. Confined to its loop, except for {@link #onChange}.
 */
public final class NameWatch {
    /** The memory of a place in a set of names, by estimate. The names share their strings with the registry. */
    public static final long NAME_BYTES = 50;

    /** Names checked in one slice: a few milliseconds at most. */
    private static final int NAMES_SLICE = 5_000;

    /** What has happened to a name. */
    public enum Kind {
        ADDED,
        REMOVED,
        /** The client may no longer see it. */
        HIDDEN
    }

    /** A change that the client must get. */
    public record Change(ServiceName name, Kind kind) {}

    private final EventLoop loop;
    private final Predicate<ServiceName> exists;
    private final int maxNames;
    private final Runnable onQueued;
    private final Set<ServiceName> arrived = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isDrainPosted = new AtomicBoolean();

    /** The names that the client knows once it has all changes that were taken. */
    private final Set<ServiceName> known = new HashSet<>();

    private final Set<ServiceName> queued = new LinkedHashSet<>();
    private Predicate<ServiceName> visible = name -> false;
    private int scans;

    /**
     * Creates a watch that sees nothing until its first {@link #scan}.
     *
     * @param maxNames no name is added while the client knows this many
     * @param onQueued runs on the loop when {@link #nextChange} may have a change
     */
    public NameWatch(EventLoop loop, Predicate<ServiceName> exists, int maxNames, Runnable onQueued) {
        this.loop = loop;
        this.exists = exists;
        this.maxNames = maxNames;
        this.onQueued = onQueued;
    }

    /** A name may have begun or ceased to exist. Any thread. */
    public void onChange(ServiceName name) {
        arrived.add(name);
        if (isDrainPosted.compareAndSet(false, true)) {
            loop.execute(() -> {
                isDrainPosted.set(false);
                drain();
                onQueued.run();
            });
        }
    }

    /**
     * Finds the visible candidates, in slices. It empties the queue, because its result covers that. It does not look
     * whether they exist: that is the most expensive step, and {@link #take} does it.
     *
     * @param isVisible whether the client may see a name; it applies from now on
     * @param done also runs if the watch was closed meanwhile
     */
    public void scan(
            Predicate<ServiceName> isVisible,
            Iterator<ServiceName> candidates,
            Consumer<ServiceName> found,
            Runnable done) {
        visible = isVisible;
        queued.clear();
        scans++;
        loop.forEachInSlices(
                candidates,
                NAMES_SLICE,
                name -> {
                    if (visible.test(name)) {
                        found.accept(name);
                    }
                },
                () -> {
                    scans--;
                    done.run();
                });
    }

    /** Whether a scan is running. No change may be taken meanwhile. */
    public boolean isScanning() {
        return scans > 0;
    }

    /** The names that the client knows. */
    public List<ServiceName> known() {
        return List.copyOf(known);
    }

    /** The client knows exactly these names. */
    public void reset(Collection<ServiceName> names) {
        known.clear();
        known.addAll(names);
    }

    /** Queues a name, unless the client knows it. */
    public void queueIfUnknown(ServiceName name) {
        if (!known.contains(name)) {
            queued.add(name);
        }
    }

    /** Queues the known names that no longer exist or are no longer visible. */
    public void queueMissing() {
        known.stream().filter(name -> !isListed(name)).forEach(queued::add);
    }

    /** Takes the next change from the queue; null if there is none. See {@link #take}. */
    public @Nullable Change nextChange(boolean mayRemove) {
        while (!queued.isEmpty()) {
            ServiceName name = queued.iterator().next();
            queued.remove(name);
            Change change = take(name, mayRemove);
            if (change != null) {
                return change;
            }
        }
        return null;
    }

    /**
     * Takes the change of one name, which then counts as sent; null if there is none.
     *
     * @param mayRemove false if a missing name may only be late; it then stays known until {@link #queueMissing}
     */
    public @Nullable Change take(ServiceName name, boolean mayRemove) {
        if (!visible.test(name)) {
            return known.remove(name) ? new Change(name, Kind.HIDDEN) : null;
        }
        if (exists.test(name)) {
            return known.size() < maxNames && known.add(name) ? new Change(name, Kind.ADDED) : null;
        }
        return mayRemove && known.remove(name) ? new Change(name, Kind.REMOVED) : null;
    }

    /** How many names wait in the queue. */
    public int queuedCount() {
        return queued.size();
    }

    /** The memory of the known and the queued names, by estimate. */
    public long bytes() {
        return NAME_BYTES * (known.size() + queued.size());
    }

    /** Drops all names, and finds no more. */
    public void close() {
        visible = name -> false;
        known.clear();
        queued.clear();
    }

    /** Queues the names that have arrived. During a scan it queues all, because {@link #reset} may follow. */
    public void drain() {
        for (Iterator<ServiceName> all = arrived.iterator(); all.hasNext(); ) {
            ServiceName name = all.next();
            // Removed first, so that a change after the check below arrives again.
            all.remove();
            if (known.contains(name) != isListed(name) || (isScanning() && visible.test(name))) {
                queued.add(name);
            } else {
                queued.remove(name);
            }
        }
    }

    private boolean isListed(ServiceName name) {
        return visible.test(name) && exists.test(name);
    }
}
