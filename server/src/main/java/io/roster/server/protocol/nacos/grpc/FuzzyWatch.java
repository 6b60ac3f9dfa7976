// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.google.common.collect.Iterables;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.push.NameWatch;
import io.roster.server.push.NameWatch.Change;
import io.roster.server.push.NameWatch.Kind;
import io.roster.server.push.OutboundStream;
import io.roster.server.transport.grpc.EncodedMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client's watch on the names of services or configurations that match a pattern. The client first gets all names that it does not
 * know, in batches, and then each change. This class has Nacos's messages and limits for a {@link NameWatch}.
 *
 * <p>The server does not repeat unacknowledged messages: a stream keeps their order, and the client requests the
 * differences every 3 minutes. Confined to the session's loop, except for {@link #onChange}.
 */
final class FuzzyWatch {

    /** The most names that a client is sent. Nacos has the same limit. */
    static final int MAX_MATCHES = 500;

    /** The memory for names that the client does not know yet, by estimate: few watches match as many as they may. */
    private static final long SHARED_NAMES_BYTES = 10_000;

    /** If more changes than this are queued, it is cheaper to compare all names again. */
    private static final int MAX_CHANGES = 2 * MAX_MATCHES;

    private static final int BATCH = 10;

    private final SessionParts parts;
    private final FuzzyWatchIndex index;
    private final WatchedNames names;
    private final EventLoop loop;
    private final OutboundStream out;
    private final FuzzyPattern pattern;
    private final String principal;
    private final NameWatch watch;

    /** Counts the memory of these names. */
    private Budget.Reservation memory;

    /** What the sets and the batches are charged for beyond {@link #SHARED_NAMES_BYTES}. */
    private long extraBytes;

    /** Encoded when they are sent, because their texts are much larger than references to the names. */
    private final Queue<Supplier<EncodedMessage>> batches = new ArrayDeque<>();

    private Predicate<ServiceName> readable = name -> false;

    /** Completes when this server is current for the names that the client has sent last. */
    private CompletableFuture<Void> current = CompletableFuture.completedFuture(null);

    /** Whether the client still expects the message that marks the end of the first batches. */
    private boolean isInitializing;

    private boolean isClosed;

    /**
     * @param principal the name of the caller's principal, or empty
     */
    FuzzyWatch(
            SessionParts parts,
            FuzzyWatchIndex index,
            EventLoop loop,
            OutboundStream out,
            FuzzyPattern pattern,
            String principal) {
        this.principal = principal;
        this.parts = parts;
        this.index = index;
        this.names = index.names();
        this.loop = loop;
        this.out = out;
        this.pattern = pattern;
        this.watch = new NameWatch(loop, names::exists, MAX_MATCHES, this::onQueued);
        this.memory = newReservation();
    }

    private Budget.Reservation newReservation() {
        return parts.listening().reservation(principal);
    }

    /**
     * Reserves the memory that this watch needs.
     *
     * @param known the names that the client has sent; others share their texts with the server
     * @throws RegistryException RESOURCE_EXHAUSTED if there is not enough
     */
    void reserve(List<ServiceName> known) {
        memory.end();
        memory = newReservation();
        memory.add(SHARED_NAMES_BYTES
                + known.stream()
                        .mapToLong(name -> Budget.bytes(name.namespace(), name.group(), name.name()))
                        .sum());
    }

    FuzzyPattern pattern() {
        return pattern;
    }

    String principal() {
        return principal;
    }

    /** A name may have begun or ceased to exist. Any thread. */
    void onChange(ServiceName name) {
        watch.onChange(name);
    }

    private void onQueued() {
        if (watch.queuedCount() > MAX_CHANGES && !watch.isScanning()) {
            synchronizeAgain();
        }
        send();
    }

    private void synchronizeAgain() {
        // The client may not know the names in unsent batches. It is better to send a name twice than not at all.
        List<ServiceName> known = watch.known().stream()
                .filter(name -> batches.isEmpty() || !names.exists(name))
                .filter(readable)
                .toList();
        synchronize(readable, known, false, isComplete -> {});
    }

    /** Permissions have changed: queued names that the client may no longer see must not be sent. */
    void reauthorize() {
        if (!batches.isEmpty() && !watch.isScanning()) {
            synchronizeAgain();
        }
    }

    /**
     * Sends the client all names that it does not know, and the removal of known names that no longer exist.
     *
     * @param mayRead tests whether the client may see a name
     * @param known the names that the client knows
     * @param initially whether the client expects a message after the last batch
     * @param done receives whether all matching names fit into the limit; called before anything is sent
     */
    void synchronize(
            Predicate<ServiceName> mayRead, List<ServiceName> known, boolean initially, Consumer<Boolean> done) {
        readable = mayRead;
        isInitializing |= initially;
        List<ServiceName> matching = new ArrayList<>();
        watch.scan(
                name -> pattern.matches(name) && mayRead.test(name),
                names.candidates(pattern),
                name -> {
                    if (matching.size() <= MAX_MATCHES && names.exists(name)) {
                        matching.add(name);
                    }
                },
                () -> {
                    done.accept(matching.size() <= MAX_MATCHES);
                    queueBatches(known, matching, initially);
                    send();
                });
    }

    private void queueBatches(List<ServiceName> known, List<ServiceName> matching, boolean initially) {
        CompletableFuture<Void> confirmation = names.whenCurrent();
        current = confirmation;
        boolean isAbsenceRemoval = isCurrent() && !names.mayBeIncomplete();
        if (!isAbsenceRemoval && !names.mayBeIncomplete()) {
            var unused = confirmation.thenRun(() -> loop.execute(this::removeMissing));
        }
        watch.reset(known);
        List<Change> changes = new ArrayList<>();
        for (ServiceName name : Iterables.concat(known, matching)) {
            Change change = watch.take(name, isAbsenceRemoval);
            if (change != null && isSent(change)) {
                changes.add(change);
            }
        }
        batches.clear();
        String type = initially ? "FUZZY_WATCH_INIT_NOTIFY" : "FUZZY_WATCH_DIFF_SYNC_NOTIFY";
        int total = (changes.size() + BATCH - 1) / BATCH;
        for (int i = 0; i < total; i++) {
            List<Change> some = List.copyOf(changes.subList(i * BATCH, Math.min((i + 1) * BATCH, changes.size())));
            int number = i + 1;
            batches.add(() -> batch(type, some, total, number));
        }
        if (isInitializing) {
            batches.add(() -> batch("FINISH_FUZZY_WATCH_INIT_NOTIFY", List.of(), 1, 1));
        }
    }

    /** Nacos has no message for a name that the client may no longer see. */
    private static boolean isSent(Change change) {
        return change.kind() != Kind.HIDDEN;
    }

    private boolean isCurrent() {
        return current.isDone() && !current.isCompletedExceptionally();
    }

    /** Sends the removal of names that the client knows and that do not exist, unless this server may be behind. */
    void removeMissing() {
        if (isCurrent()) {
            watch.queueMissing();
            send();
        }
    }

    /** Sends queued batches and changes while the stream can take messages. */
    void send() {
        while (!isClosed && !watch.isScanning() && out.isReady()) {
            EncodedMessage next =
                    batches.isEmpty() ? nextChange() : batches.remove().get();
            isInitializing &= !batches.isEmpty();
            if (next == null) {
                break;
            }
            out.send(next);
        }
        countNames();
    }

    /** A watch keeps the names that it matches later, so they are only counted. */
    private void countNames() {
        long bytes = watch.bytes() + NameWatch.NAME_BYTES * batches.size() * BATCH;
        long next = isClosed ? 0 : Math.max(0, bytes - SHARED_NAMES_BYTES);
        parts.listening().count(principal, next - extraBytes);
        extraBytes = next;
    }

    private @Nullable EncodedMessage nextChange() {
        for (Change next = watch.nextChange(true); next != null; next = watch.nextChange(true)) {
            if (isSent(next)) {
                return change(next);
            }
        }
        return null;
    }

    void close() {
        isClosed = true;
        watch.close();
        countNames();
        memory.end();
        index.remove(this);
    }

    private EncodedMessage batch(String syncType, List<Change> changes, int total, int current) {
        return request("FuzzyWatchSyncRequest", json -> {
            json.writeStringField("syncType", syncType);
            json.writeStringField("groupKeyPattern", pattern.toString());
            json.writeArrayFieldStart("contexts");
            for (Change change : changes) {
                json.writeStartObject();
                names.write(json, change.name(), change.kind() == Kind.ADDED, true);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeNumberField("totalBatch", total);
            json.writeNumberField("currentBatch", current);
        });
    }

    private EncodedMessage change(Change change) {
        return request(
                "FuzzyWatchChangeNotifyRequest",
                json -> names.write(json, change.name(), change.kind() == Kind.ADDED, false));
    }

    private EncodedMessage request(String type, NacosJson.Fields fields) {
        String module = names.module().toLowerCase(Locale.ROOT);
        return Payloads.request(
                names.module() + type, module, parts.requestIds().get(), fields);
    }
}
