// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static io.roster.server.cli.command.config.ConfigApplyCommand.name;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.AppliedConfig;
import io.roster.proto.v1.AppliedConfig.Conflict;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ApplyConfigsResponse;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.Rollout;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Carries out the plan of {@code config apply --rollout}: one rollout after another, then the other changes at once. The
 * server decides before each rollout what is left to do, so a second run goes on where the first one has stopped. Used
 * once, by one thread.
 */
final class ApplyRollouts {

    /** After these, the rollout is known not to have started. */
    private static final Set<Status.Code> REJECTIONS =
            Set.of(Status.Code.INVALID_ARGUMENT, Status.Code.FAILED_PRECONDITION);

    private final ServerCommand command;
    private final RolloutOptions options;
    private final String steps;
    private final ApplyConfigsRequest request;
    private final PrintWriter out;

    /** The changes that the user was shown and that are not made yet, by their names. */
    private final Map<String, AppliedConfig> remaining = new LinkedHashMap<>();

    /** Those of them that were sent to the server and have no result yet. */
    private final Set<String> unconfirmed = new LinkedHashSet<>();

    /** The full names of what has changed, under their labels in the summary. */
    private final Map<String, List<String>> done = new LinkedHashMap<>();

    /** @param steps in their canonical form */
    ApplyRollouts(
            ServerCommand command, RolloutOptions options, String steps, ApplyConfigsRequest request, PrintWriter out) {
        this.command = command;
        this.options = options;
        this.steps = steps;
        this.request = request;
        this.out = out;
    }

    /**
     * Says what was published, however it ends.
     *
     * @param plan a dry run of the request, without conflicts
     */
    void run(ApplyConfigsResponse plan) throws IOException {
        changes(plan).forEach(each -> remaining.put(name(each), each));
        try {
            boolean isDone = false;
            for (int round = 0; !isDone; round++) {
                // A rollout may outlast a server or a login.
                try (Connection server = command.connection.open()) {
                    isDone = advance(server, round == 0 ? plan : planAgain(server));
                }
            }
        } finally {
            printSummary();
        }
    }

    private static List<AppliedConfig> changes(ApplyConfigsResponse response) {
        return response.getConfigsList().stream()
                .filter(ConfigApplyCommand::isChange)
                .toList();
    }

    /** Whatever has happened during a rollout is not covered by --overwrite or --prune. */
    private ApplyConfigsResponse planAgain(Connection server) {
        ApplyConfigsResponse plan =
                server.configs().apply(request.toBuilder().setCheckOnly(true).build());
        // Somebody else may have made some, such as another run of the same pipeline.
        remaining
                .keySet()
                .retainAll(changes(plan).stream().map(ConfigApplyCommand::name).collect(Collectors.toSet()));
        checkConflicts(plan);
        for (AppliedConfig now : changes(plan)) {
            AppliedConfig shown = remaining.get(name(now));
            if (shown == null || shown.getPreviousRevision() != now.getPreviousRevision()) {
                throw stoppedAt(now, "has changed during the apply");
            }
            if (shown.getNeedsRollout() && !now.getNeedsRollout()) {
                throw stoppedAt(now, "has lost its listeners during the apply");
            }
        }
        return plan;
    }

    private static CommandException stoppedAt(AppliedConfig config, String event) {
        return new CommandException(
                "the apply has stopped: " + name(config) + ' ' + event + ". Check it, and repeat the apply");
    }

    private static void checkConflicts(ApplyConfigsResponse response) {
        for (AppliedConfig each : response.getConfigsList()) {
            if (each.getConflict() != Conflict.CONFLICT_UNSPECIFIED) {
                throw new CommandException(
                        "the apply has stopped at " + name(each) + ": " + ConfigApplyCommand.problem(each));
            }
        }
    }

    /** Rolls out one file or, if none needs that, makes all other changes and returns true. */
    private boolean advance(Connection server, ApplyConfigsResponse plan) throws IOException {
        if (nextRollout(plan).isEmpty()) {
            unconfirmed.addAll(remaining.keySet());
        }
        ApplyConfigsResponse result = server.configs().apply(request);
        unconfirmed.clear();
        checkConflicts(result);
        Optional<AppliedConfig> next = nextRollout(result);
        if (next.isPresent()) {
            rollOut(server, next.get());
            return false;
        }
        changes(result).forEach(this::onDone);
        remaining.clear();
        if (command.isJson()) {
            out.println(ServerCommand.json(result, true));
        }
        return true;
    }

    /** A running one comes first, so that two never run at once. */
    private static Optional<AppliedConfig> nextRollout(ApplyConfigsResponse response) {
        return response.getConfigsList().stream()
                .filter(AppliedConfig::getNeedsRollout)
                .min(Comparator.comparing(each -> each.getRunningRollout() == 0));
    }

    private void rollOut(Connection server, AppliedConfig config) throws IOException {
        unconfirmed.add(name(config));
        Rollout first = config.getRunningRollout() == 0 ? start(server, config) : running(server, config);
        Rollout end;
        try (RolloutFollower follower = new RolloutFollower(command, server, config.getKey())) {
            end = follower.follow(first, progress -> print(server, config, progress));
            unconfirmed.clear();
            print(follower.connection(), config, end);
        }
        if (!command.isJson()) {
            RolloutDescription.printClients(end, out);
        }
        if (end.getState() != Rollout.State.STATE_FINISHED) {
            throw CommandException.found(
                    "the apply has stopped: the rollout of " + name(config) + " was " + Table.words(end.getOutcome()));
        }
        onDone(config);
    }

    private Rollout start(Connection server, AppliedConfig config) {
        ConfigFile file = request.getFilesList().stream()
                .filter(each -> name(config).equals(each.getGroup() + '/' + each.getDataId()))
                .findFirst()
                .orElseThrow();
        PublishConfigRequest.Builder publish = PublishConfigRequest.newBuilder()
                .setKey(config.getKey())
                .setContent(file.getContent())
                .setExpectedRevision(config.getPreviousRevision())
                .setMessage(request.getMessage())
                .setStrict(true)
                .setForce(request.getForce());
        // The plan has shown the warnings of the check. These could quote the content without --diff.
        Rollout started;
        try {
            started = server.configs().startRollout(options.request(publish, steps)).toBuilder()
                    .clearCheck()
                    .build();
        } catch (StatusRuntimeException failure) {
            if (REJECTIONS.contains(failure.getStatus().getCode())) {
                unconfirmed.clear();
            }
            throw failure;
        }
        started.getWarningsList().forEach(each -> command.invocation.warn(name(config) + ": " + each));
        claim(server, file);
        return started;
    }

    /** Makes the rollout the owner's. If that fails, the next apply of the same file does it. */
    private void claim(Connection server, ConfigFile file) {
        try {
            server.configs()
                    .apply(request.toBuilder()
                            .clearFiles()
                            .addFiles(file)
                            .setPrune(false)
                            .setOverwrite(false)
                            .build());
        } catch (StatusRuntimeException failure) {
            command.invocation.warn(file.getDataId() + ": the owner of the rollout was not recorded ("
                    + failure.getStatus().getCode() + "); if this command is interrupted, repeat it");
        }
    }

    private Rollout running(Connection server, AppliedConfig config) {
        Rollout rollout = server.configs()
                .getRollout(
                        GetRolloutRequest.newBuilder().setKey(config.getKey()).build());
        if (rollout.getRevision() != config.getRunningRollout()) {
            throw stoppedAt(config, "has changed during the apply");
        }
        command.invocation.warn(name(config) + ": its rollout is running already, and keeps its steps "
                + rollout.getSteps() + " and its options");
        return rollout;
    }

    private void print(Connection server, AppliedConfig config, Rollout rollout) {
        new RolloutPrinter(command, server, out).print(name(config) + ": ", rollout);
    }

    private void onDone(AppliedConfig config) {
        remaining.remove(name(config));
        String label = switch (config.getEffect()) {
            case EFFECT_ADD -> "Created";
            case EFFECT_DELETE -> "Deleted";
            default -> "Updated";
        };
        done.computeIfAbsent(label, first -> new ArrayList<>()).add(ConfigCopy.path(config.getKey()));
    }

    private void printSummary() {
        if (command.isJson()) {
            return;
        }
        List<String> left = remaining.keySet().stream()
                .filter(each -> !unconfirmed.contains(each))
                .toList();
        if (done.isEmpty()) {
            out.println(remaining.isEmpty() ? "No changes." : "Published: nothing.");
        }
        done.forEach(this::printNames);
        printNames("Not confirmed", List.copyOf(unconfirmed));
        printNames("Not applied", left);
    }

    private void printNames(String label, List<String> names) {
        if (!names.isEmpty()) {
            out.println(Table.printable(label + ": " + String.join(", ", names) + '.'));
        }
    }
}
