// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.writelog;

import com.google.common.hash.Hashing;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.ListSourceWritesRequest;
import io.roster.proto.v1.ListSourceWritesResponse;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.SourceValue;
import io.roster.proto.v1.SourceWrite;
import io.roster.proto.v1.UndoResult;
import io.roster.proto.v1.UndoResult.Outcome;
import io.roster.proto.v1.UndoSourceWritesRequest;
import io.roster.proto.v1.UndoSourceWritesResponse;
import io.roster.proto.v1.WriteTarget;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.local.LocalConfigs;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.Source;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call that undoes writes to a source. Each value goes straight back to what its oldest selected write replaced, so
 * clients get no value in between. It has a connection of its own, and a running migration sees its writes as changes of
 * the source. Used once, by one thread.
 */
public final class WriteUndo {
    /** Leaves time for one more value before the command line's deadline. */
    private static final long PAGE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final SourceWrites writes;
    private final LocalServices localServices;
    private final LocalConfigs localConfigs;
    private final ChangeJournal journal;

    private final MovePlan plan;
    private final UndoSourceWritesRequest request;

    /** The writes of each value, the newest first, by its page token. */
    private final NavigableMap<String, List<SourceWrite>> selected = new TreeMap<>();

    private final Set<String> gaps = new TreeSet<>();

    @FunctionalInterface
    public interface Connector {
        Source open(CheckSourceRequest source) throws IOException;
    }

    public WriteUndo(
            SourceWrites writes,
            LocalServices localServices,
            LocalConfigs localConfigs,
            ChangeJournal journal,
            MovePlan plan,
            UndoSourceWritesRequest request) {
        this.writes = writes;
        this.localServices = localServices;
        this.localConfigs = localConfigs;
        this.journal = journal;

        this.plan = plan;
        this.request = request;
    }

    public UndoSourceWritesResponse run(Connector connector) {
        if (request.getSinceMs() < 0 || request.getId().isEmpty() == (request.getSinceMs() == 0)) {
            throw RegistryException.invalid("since_ms", request.getSinceMs(), "either a time after 1970 or an id");
        }
        SourceWrites.checkPageToken(request.getPageToken());
        long startNanos = System.nanoTime();
        Set<String> sources = select();
        UndoSourceWritesResponse.Builder response =
                UndoSourceWritesResponse.newBuilder().addAllGaps(gaps);
        if (sources.isEmpty()) {
            return response.build();
        }
        try (Source source = connector.open(account(chosen(sources)))) {
            for (var value : selected.tailMap(request.getPageToken(), false).entrySet()) {
                response.addResults(attempt(source, value.getValue()).setWrite(oldest(value.getValue())));
                if (response.getResultsCount() == SourceWrites.PAGE || System.nanoTime() - startNanos > PAGE_NANOS) {
                    return response.setNextPageToken(value.getKey()).build();
                }
            }
        } catch (IOException unreachable) {
            throw RegistryException.unavailable("the source cannot be reached: " + unreachable.getMessage());
        }
        return response.build();
    }

    /** Returns the sources of the writes with the requested id or time. */
    private Set<String> select() {
        Set<String> sources = new TreeSet<>();
        ListSourceWritesRequest.Builder query =
                ListSourceWritesRequest.newBuilder().setId(request.getId()).setSinceMs(request.getSinceMs());
        do {
            ListSourceWritesResponse page = writes.list(query.build());
            gaps.addAll(page.getGapsList());
            for (SourceWrite write : page.getWritesList()) {
                sources.add(write.getSource());
                if (request.getSource().isEmpty() || request.getSource().equals(write.getSource())) {
                    selected.computeIfAbsent(pageToken(write.getTarget()), first -> new ArrayList<>())
                            .add(WriteLog.withoutValue(write));
                }
            }
            query.setPageToken(page.getNextPageToken());
        } while (!query.getPageToken().isEmpty());
        return sources;
    }

    private static String pageToken(WriteTarget target) {
        return HexFormat.of().toHexDigits(target.getKindValue())
                + Hashing.sha256().hashBytes(target.toByteArray()).toString().substring(0, 32);
    }

    /** One registry must not get the password of another. */
    private String chosen(Set<String> sources) {
        if (request.getSource().isEmpty() && sources.size() == 1) {
            return sources.iterator().next();
        } else if (!sources.contains(request.getSource())) {
            throw RegistryException.precondition(
                    "the writes went to " + String.join(" and ", sources) + ". Choose one of them with --source");
        }
        return request.getSource();
    }

    private boolean isRunning(String source) {
        return plan.getState() == MoveStatus.State.STATE_RUNNING
                && plan.getSource().getSource().equals(source);
    }

    private CheckSourceRequest account(String source) {
        return isRunning(source) && request.getUser().isEmpty()
                ? plan.getSource()
                : CheckSourceRequest.newBuilder()
                        .setSource(source)
                        .setUser(request.getUser())
                        .setPassword(request.getPassword())
                        .build();
    }

    private UndoResult.Builder attempt(Source source, List<SourceWrite> history) {
        try {
            return undo(source, history);
        } catch (IOException | RegistryException failure) {
            return result(Outcome.OUTCOME_FAILED, Text.shortened(String.valueOf(failure.getMessage())));
        }
    }

    private UndoResult.Builder undo(Source source, List<SourceWrite> history) throws IOException {
        SourceWrite oldest = writes.list(ListSourceWritesRequest.newBuilder()
                        .setId(oldest(history).getId())
                        .build())
                .getWrites(0);
        SourceValueRef target = new SourceValueRef(oldest.getTarget());
        SourceValue present = target.read(source.reader());
        if (target.digest(present) == oldest.getReplacedDigest()) {
            return result(Outcome.OUTCOME_UNCHANGED, "");
        } else if (present == null && target.needsInstance()) {
            return result(Outcome.OUTCOME_UNCHANGED, "the instance is gone");
        } else if (!oldest.hasReplaced() && !target.canBeDeleted()) {
            return result(Outcome.OUTCOME_KEPT, "it replaced nothing; delete it in the source if you do not need it");
        } else if (oldest.hasReplaced()
                && isRunning(oldest.getSource())
                && target.isOverridden(localServices, oldest.getReplaced())) {
            return result(
                    Outcome.OUTCOME_FAILED,
                    "the migration would send its drain or override again; use undrain or override --remove");
        }
        target.checkSecrets(localConfigs, oldest.hasReplaced() ? oldest.getReplaced() : null, present);
        String conflict = request.getForce() ? "" : conflict(source, target, present, history);
        if (!conflict.isEmpty()) {
            return result(Outcome.OUTCOME_CONFLICT, conflict);
        }
        if (!request.getDryRun()) {
            if (oldest.hasReplaced()) {
                target.put(source, oldest.getReplaced(), present);
            } else {
                target.delete(source, Objects.requireNonNull(present));
            }
        }
        return result(oldest.hasReplaced() ? Outcome.OUTCOME_RESTORED : Outcome.OUTCOME_DELETED, "");
    }

    /** Describes the later change that an undo would replace; empty if there is none. */
    private String conflict(
            Source source, SourceValueRef target, @Nullable SourceValue present, List<SourceWrite> history)
            throws IOException {
        long digest = target.digest(present);
        for (SourceWrite write : history) {
            if (digest == write.getWrittenDigest()) {
                digest = write.getReplacedDigest();
            } else if (digest != write.getReplacedDigest()) {
                return "it was changed after write " + write.getId();
            }
        }
        if (digest == SyncedDigests.ABSENT) {
            for (SourceValueRef gray : target.dependents(source.reader())) {
                if (!wouldBeDeleted(source, gray)) {
                    return "deleting it would also delete gray version "
                            + gray.name().getPart();
                }
            }
        }
        // The migration would take the restored value for one that it has not replaced yet.
        return journal.hasChanges(target.subject())
                ? "a change in Roster is pending; try again when it is synchronized"
                : "";
    }

    /** Whether a gray version is still there only because this is a dry run. */
    private boolean wouldBeDeleted(Source source, SourceValueRef gray) throws IOException {
        List<SourceWrite> history = selected.get(pageToken(gray.name()));
        return request.getDryRun() && history != null && undo(source, history).getOutcome() == Outcome.OUTCOME_DELETED;
    }

    private static SourceWrite oldest(List<SourceWrite> history) {
        return history.get(history.size() - 1);
    }

    private static UndoResult.Builder result(Outcome outcome, String reason) {
        return UndoResult.newBuilder().setOutcome(outcome).setReason(reason);
    }
}
