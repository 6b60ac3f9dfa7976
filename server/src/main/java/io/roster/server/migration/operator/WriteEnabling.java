// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import io.roster.proto.cluster.v1.ChangeSubject;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.MovePlanOrBuilder;
import io.roster.proto.v1.EnableWritesRequest;
import io.roster.proto.v1.EnableWritesResponse;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.MovedNamespace;
import io.roster.proto.v1.SourceCheck;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.journal.ChangeSubjects;
import io.roster.server.migration.local.Blocking;
import io.roster.server.migration.source.SourceConnector;
import io.roster.server.migration.sync.MigrationRunner;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.function.Supplier;

/** The step from a read-only migration to a two-way one, with the rules of {@link MigrationOperations}. */
public final class WriteEnabling {

    private static final int MAX_PENDING = 1_000;

    private final Supplier<MigrationRunner> runner;
    private final StatusReader reader;
    private final SourceConnector connector;
    private final SourceChecker checker;
    private final ChangeJournal journal;

    public WriteEnabling(
            Supplier<MigrationRunner> runner,
            StatusReader reader,
            SourceConnector connector,
            SourceChecker checker,
            ChangeJournal journal) {
        this.runner = runner;
        this.reader = reader;
        this.connector = connector;
        this.checker = checker;
        this.journal = journal;
    }

    EnableWritesResponse enable(EnableWritesRequest request) {
        EnableWritesResponse response = run(request);
        // The new account may be allowed to count the clients.
        reader.forget();
        return response;
    }

    private EnableWritesResponse run(EnableWritesRequest request) {
        MoveStatus status = reader.read();
        MovePlan before = runner.get().shared().plan();
        checkReadOnly(before, before.getId());
        MovePlan.Builder next = before.toBuilder().setReadOnly(false);
        if (!request.getUser().isEmpty()
                || (!request.getPassword().isEmpty()
                        && before.getSource().getUser().isEmpty())) {
            next.getSourceBuilder().setUser(request.getUser()).setPassword(request.getPassword());
        }
        // Rejects a malformed account.
        var unused = connector.address(next.getSource());
        if (request.getDryRun()) {
            return pending(status).build();
        }
        SourceCheck access = checker.checkWriteAccess(next.build());
        for (MoveFinding finding : access.getFindingsList()) {
            if (finding.getKind() == MoveFinding.Kind.KIND_PROBLEM) {
                throw RegistryException.precondition(finding.getSubject() + ": " + finding.getText());
            }
        }
        EnableWritesResponse.Builder response = pending(status).addAllFindings(access.getFindingsList());
        runner.get().shared().changeLatest(plan -> {
            checkReadOnly(plan, before.getId());
            // The first account may not have been allowed to read the users.
            int users = Math.max(plan.getCheck().getUsers(), access.getUsers());
            plan.setReadOnly(false)
                    .setSource(next.getSource())
                    .getCheckBuilder()
                    .setUsers(users)
                    .setUsersUnknown(access.getUsersUnknown());
            if (!access.getUsersUnknown()) {
                plan.getCheckBuilder().clearFindings().addAllFindings(SourceChecker.lastingNotes(access));
            }
        });
        Blocking.await(runner.get().whenFollowed());
        return response.build();
    }

    private static void checkReadOnly(MovePlanOrBuilder plan, String id) {
        if (plan.getState() != MoveStatus.State.STATE_RUNNING
                || !plan.getReadOnly()
                || !plan.getId().equals(id)) {
            throw RegistryException.precondition("no read-only migration is running");
        }
    }

    private EnableWritesResponse.Builder pending(MoveStatus status) {
        List<ChangeSubject> subjects = journal.subjects();
        return EnableWritesResponse.newBuilder()
                .addAllPending(subjects.stream()
                        .map(WriteEnabling::name)
                        .sorted()
                        .limit(MAX_PENDING)
                        .toList())
                .setPendingTotal(subjects.size())
                .setInstances(status.getNamespacesList().stream()
                        .mapToInt(MovedNamespace::getInstancesHere)
                        .sum());
    }

    private static String name(ChangeSubject subject) {
        return switch (subject.getKind()) {
            case KIND_CONFIG -> "configuration " + ChangeSubjects.config(subject);
            case KIND_SERVICE -> "service " + ChangeSubjects.service(subject);
            default -> "namespace " + subject.getNamespace();
        };
    }
}
