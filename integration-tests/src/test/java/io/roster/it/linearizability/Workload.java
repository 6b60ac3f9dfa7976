// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static io.roster.it.linearizability.Calls.DRAINED;
import static io.roster.it.linearizability.Effect.ABSENT;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.it.fixture.Timeouts;
import io.roster.it.linearizability.ReceivedContents.Version;
import io.roster.proto.v1.Configuration;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Clients that compete for the same keys at all serving servers, and record their calls. They start in bursts, so that
 * few calls give many overlaps. Used by one thread; each call has a thread of its own.
 */
final class Workload implements AutoCloseable {

    private static final int BURST_EVERY_MS = 100;
    private static final int CALLS_PER_BURST = 8;

    /** The faults end after about 10 s. A cluster that does not recover gets no endless history. */
    private static final int MAX_BURSTS = 300;

    /** Longer than a server waits for a quorum. */
    private static final long TIMEOUT_MS = 10_000;

    /** One client in ten gives up so early that its write may take effect afterwards. */
    private static final long SHORT_TIMEOUT_MS = 200;

    /** After these, a write may have taken effect, or may still do so. */
    private static final Set<Status.Code> UNKNOWN_OUTCOMES =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED);

    /** These claim that a write had no effect. It is not recorded, so a read that returns it is a violation. */
    private static final Set<Status.Code> REJECTIONS =
            Set.of(Status.Code.ABORTED, Status.Code.FAILED_PRECONDITION, Status.Code.RESOURCE_EXHAUSTED);

    /** Configurations for all kinds of writes. Each content is written only once. */
    private final Keys shared = new Keys("shared", 12);

    /** Configurations that only pipelines write. A revert writes a content again. */
    private final Keys applied = new Keys("applied", 12);

    private final Keys drains = new Keys("drain", 3);

    private final Cluster cluster;
    private final Operations operations;
    private final Random random;
    private final Tasks tasks = Tasks.sideBySide();
    private final AtomicInteger contents = new AtomicInteger();
    private final AtomicInteger plainReads = new AtomicInteger();

    /** A server has at most one call of each kind, so that waiting writes keep no reads away from it. */
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();

    private volatile boolean isOver;

    private enum Kind {
        PUBLISH,
        COMPARE_AND_SET,
        DELETE,
        GET,
        PLAIN_GET,
        APPLY_BESIDE_OTHERS,
        APPLY,
        /** Applies what the called server has. That is no change, unless the server is behind. */
        REVERT,
        APPLY_DRY_RUN,
        DRAIN,
        UNDRAIN,
        DRAIN_DRY_RUN
    }

    private static final Set<Kind> READS = Set.of(Kind.GET, Kind.PLAIN_GET, Kind.APPLY_DRY_RUN, Kind.DRAIN_DRY_RUN);

    /** The common calls come more than once. */
    private static final List<Kind> MIX = List.of(
            Kind.PUBLISH,
            Kind.PUBLISH,
            Kind.COMPARE_AND_SET,
            Kind.COMPARE_AND_SET,
            Kind.DELETE,
            Kind.GET,
            Kind.GET,
            Kind.GET,
            Kind.PLAIN_GET,
            Kind.PLAIN_GET,
            Kind.PLAIN_GET,
            Kind.APPLY_BESIDE_OTHERS,
            Kind.APPLY,
            Kind.REVERT,
            Kind.APPLY_DRY_RUN,
            Kind.DRAIN,
            Kind.UNDRAIN,
            Kind.DRAIN_DRY_RUN);

    Workload(Cluster cluster, Operations operations, Random random) {
        this.cluster = cluster;
        this.operations = operations;
        this.random = random;
    }

    /** The configurations that listeners follow. */
    Keys shared() {
        return shared;
    }

    /** Makes the first writes, which create the Raft log, and waits until all members have them. */
    void prepare() {
        for (String key : drains.all()) {
            until("the first writes", () -> {
                patient(cluster.members().get(0)).registerInstance(key);
                return true;
            });
        }
        writeAtEachMember();
    }

    void start() {
        tasks.start(() -> {
            for (int burst = 0; burst < MAX_BURSTS && !isOver; burst++) {
                for (int i = 0; i < CALLS_PER_BURST; i++) {
                    startCall();
                }
                TimeUnit.MILLISECONDS.sleep(BURST_EVERY_MS);
            }
        });
    }

    /** Ends the calls. Then each member must accept a write, and reads each key, so that a lost write shows. */
    void finish() throws Exception {
        isOver = true;
        writeAtEachMember();
        tasks.awaitAll();
        for (Member member : cluster.members()) {
            for (Keys keys : List.of(shared, applied, drains)) {
                for (String key : keys.used()) {
                    until("the last read at " + member, () -> {
                        long callUs = operations.nowUs();
                        Calls calls = patient(member);
                        Effect effect = keys.equals(drains) ? calls.dryRunDrain(key) : calls.readLinearizably(key);
                        operations.add(key, "last read at " + member, effect, callUs, operations.nowUs());
                        return true;
                    });
                }
            }
            readUnmarked(member);
        }
    }

    /** All versions of a configuration, the oldest first. The message of each is the time at which its write began. */
    List<Version> versions(String key) {
        return patient(cluster.members().get(0)).versions(key).stream()
                .map(version -> new Version(version.getContent(), Long.parseLong(version.getMessage())))
                .toList();
    }

    @Override
    public void close() {
        isOver = true;
        tasks.close();
    }

    /** A member that marked all its responses would keep the promise about plain reads too. */
    private void readUnmarked(Member member) {
        String key = shared.present();
        for (PlainRead way : PlainRead.values()) {
            String label = "last " + way + " read at " + member;
            until("the " + label, () -> {
                long callUs = operations.nowUs();
                Effect effect = patient(member).read(way, key);
                operations.add(key, label, effect, callUs, operations.nowUs());
                return true;
            });
        }
    }

    private void writeAtEachMember() {
        for (Member member : cluster.members()) {
            until("a write at " + member, () -> {
                var unused = patient(member).publish("probe", newContent());
                return true;
            });
        }
    }

    private static void until(String goal, Callable<Boolean> call) {
        await(goal)
                .atMost(Timeouts.PROCESS)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsMatching(
                        failure -> Status.fromThrowable(failure).getCode() == Status.Code.UNAVAILABLE
                                || Status.fromThrowable(failure).getCode() == Status.Code.DEADLINE_EXCEEDED)
                .until(call);
    }

    private static Calls patient(Member member) {
        return new Calls(member, TIMEOUT_MS, "");
    }

    private void startCall() {
        Member member = cluster.all().get(random.nextInt(cluster.all().size()));
        Kind kind = MIX.get(random.nextInt(MIX.size()));
        long timeoutMs = random.nextInt(10) == 0 ? SHORT_TIMEOUT_MS : TIMEOUT_MS;
        String label = kind + " at " + member;
        if (member.isServing() && underWay.add(label)) {
            tasks.start(() -> {
                call(kind, label, new Calls(member, timeoutMs, Long.toString(operations.nowUs())));
                underWay.remove(label);
            });
        }
    }

    private void call(Kind kind, String label, Calls calls) {
        Keys keys = switch (kind) {
            case PUBLISH, COMPARE_AND_SET, DELETE, GET, PLAIN_GET, APPLY_BESIDE_OTHERS -> shared;
            case APPLY, REVERT, APPLY_DRY_RUN -> applied;
            case DRAIN, UNDRAIN, DRAIN_DRY_RUN -> drains;
        };
        boolean isRead = READS.contains(kind);
        String key = isRead ? keys.present() : keys.beginWrite();
        if (key == null) {
            return;
        }
        long callUs = operations.nowUs();
        Attempt attempt = null;
        try {
            attempt = attempt(kind, calls, key);
            operations.add(key, label, attempt.call().get(), callUs, operations.nowUs());
        } catch (StatusRuntimeException failure) {
            Status.Code code = failure.getStatus().getCode();
            if (!UNKNOWN_OUTCOMES.contains(code) && !REJECTIONS.contains(code)) {
                throw new AssertionError(label + " of " + key + " at " + callUs / 1_000 + " ms: " + failure, failure);
            }
            Effect possible = attempt == null ? null : attempt.possible();
            if (possible != null && UNKNOWN_OUTCOMES.contains(code)) {
                operations.add(key, label, possible, callUs, null);
                // The write stays open.
                return;
            }
        }
        if (!isRead) {
            keys.endWrite(key);
        }
    }

    /** @param possible what the call may do without a response; null for a read */
    private record Attempt(@Nullable Effect possible, Supplier<Effect> call) {}

    private Attempt attempt(Kind kind, Calls calls, String key) {
        String content = newContent();
        return switch (kind) {
            case PUBLISH -> new Attempt(Effect.write(content), () -> calls.publish(key, content));
            case COMPARE_AND_SET -> {
                Configuration seen = calls.peek(key);
                yield new Attempt(
                        Effect.swap(seen.getContent(), content), () -> calls.compareAndSet(key, seen, content));
            }
            case DELETE -> new Attempt(Effect.write(ABSENT), () -> calls.delete(key));
            case GET -> new Attempt(null, () -> calls.readLinearizably(key));
            case PLAIN_GET -> new Attempt(null, () -> calls.read(nextPlainRead(), key));
            case APPLY, APPLY_BESIDE_OTHERS ->
                new Attempt(Effect.write(content), () -> calls.apply(key, content, false));
            case REVERT -> {
                Configuration seen = calls.peek(key);
                String former = seen.hasContent() ? seen.getContent() : content;
                yield new Attempt(Effect.write(former), () -> calls.apply(key, former, false));
            }
            case APPLY_DRY_RUN -> new Attempt(null, () -> calls.apply(key, content, true));
            case DRAIN -> new Attempt(Effect.write(DRAINED), () -> calls.drain(key));
            case UNDRAIN -> new Attempt(Effect.swap(DRAINED, ABSENT), () -> calls.undrain(key));
            case DRAIN_DRY_RUN -> new Attempt(null, () -> calls.dryRunDrain(key));
        };
    }

    private PlainRead nextPlainRead() {
        List<PlainRead> all = List.of(PlainRead.values());
        return all.get(plainReads.getAndIncrement() % all.size());
    }

    private String newContent() {
        return "v" + contents.incrementAndGet();
    }
}
