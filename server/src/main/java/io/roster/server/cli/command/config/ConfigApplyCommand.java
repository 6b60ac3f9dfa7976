// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.AppliedConfig;
import io.roster.proto.v1.AppliedConfig.Effect;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ApplyConfigsResponse;
import io.roster.proto.v1.ConfigKey;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.InputFile;
import io.roster.server.cli.command.common.NamespaceOption;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.config.Steps;
import io.roster.server.config.archive.ConfigArchive;
import io.roster.server.config.archive.FileFilter;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code config apply}. */
@Command(
        description = "Publishes the changed files of a directory atomically. Changes nothing if one was"
                + " edited by hand.")
public final class ConfigApplyCommand extends ServerCommand {

    @Parameters(
            paramLabel = "DIR",
            description = "A directory with files named NAME or GROUP/NAME. Its .rosterignore excludes files.")
    private InputFile source = new InputFile("");

    @Mixin
    private final NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "NAME",
            description = "Put all files in this group. Default: the file's subdirectory, else DEFAULT_GROUP.")
    private String groupOption = "";

    @Option(
            names = "--dry-run",
            description = "Show what would change, and change nothing. Exits with 3 if the directory differs.")
    private boolean isDryRun;

    @Option(names = "--prune", description = "Delete this owner's configurations that no longer have a file.")
    private boolean prunes;

    @Option(
            names = "--owner",
            paramLabel = "NAME",
            description = "A name for this directory, unique in the namespace. Default: its Git origin and its path in"
                    + " the repository, else the host and its absolute path.")
    private @Nullable String owner;

    @Option(
            names = "--overwrite",
            description = "Replace or delete manual changes, and publish content that was rolled back.")
    private boolean overwrites;

    @Option(names = "--take-over", description = "Take over the files' configurations from another owner.")
    private boolean takesOver;

    @Mixin
    private final DiffOptions diff = new DiffOptions();

    @Option(
            names = {"-m", "--message"},
            paramLabel = "TEXT",
            description = "A change message for the history, such as the commit.")
    private String message = "";

    @Option(
            names = "--force",
            description = "Publish even if the syntax is invalid, or listeners lack the secrets grant.")
    private boolean isForced;

    @Option(
            names = "--rollout",
            paramLabel = "STEPS",
            description = "Roll out each changed file that has listeners in these steps, such as 5%%:10m,100%%:10m, one"
                    + " file after another. Then make the other changes. Exits with 3 if a rollout is rolled back.")
    private @Nullable String steps;

    @Mixin
    private final RolloutOptions rollout = new RolloutOptions();

    @Mixin
    private final WaitOptions waiting = new WaitOptions();

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        String checkedSteps = checkedSteps();
        boolean showsContents = diff.showsContents(invocation);
        ConfigDirectory files = ConfigDirectory.read(source.directory(), group(), ConfigDirectory.UsualFiles.SKIP);
        files.leftOut().forEach(each -> invocation.warn("skipped " + each));
        if (files.metadata() != null) {
            invocation.warn("skipped " + ConfigArchive.METADATA + " (only roster config import reads attributes)");
        }
        List<String> gaps = CheckoutGaps.of(files);
        gaps.forEach(invocation::warn);
        if (prunes && !(gaps.isEmpty() && files.skippedUsual().isEmpty())) {
            checkPrunable(orphans(server, files), files, gaps);
        }
        ApplyConfigsRequest.Builder request =
                request(files).setPrune(prunes && gaps.isEmpty()).setWithPreviousContents(showsContents);
        request.setCheckOnly(isDryRun || checkedSteps != null);
        DeliveryWait wait = waiting.prepare(this, server, request.build());
        ApplyConfigsResponse result = server.configs().apply(request.build());
        show(result, files, showsContents, out);
        BatchReport report = new BatchReport(result, files);
        if (!result.getRejected()) {
            report.warn(new WriteWarnings(server, invocation));
        }
        if (checkedSteps == null || isDryRun || result.getRejected()) {
            conclude(result, report, out);
            wait.await(AppliedKeys.of(result), AppliedKeys.revision(result), out);
        } else {
            out.flush();
            request.setCheckOnly(false).setWithPreviousContents(false);
            new ApplyRollouts(this, rollout, checkedSteps, request.build(), out).run(result);
        }
    }

    /** Null without rollouts. Malformed steps are an error even if no file needs them yet. */
    private @Nullable String checkedSteps() {
        if (rollout.areGiven() && steps == null) {
            throw invocation.wrong("--exclude, --fail-if, --deadline and --require-start need --rollout");
        }
        rollout.warnOfMissingPlaceholder(invocation);
        try {
            return steps == null ? null : Steps.of(steps).text();
        } catch (RegistryException malformed) {
            throw new CommandException(malformed.text());
        }
    }

    private void show(ApplyConfigsResponse result, ConfigDirectory files, boolean showsContents, PrintWriter out) {
        result.getWarningsList().forEach(invocation::warn);
        Table table = steps == null
                ? new Table("GROUP", "CONFIG", "EFFECT", "PROBLEM")
                : new Table("GROUP", "CONFIG", "EFFECT", "ROLLOUT", "PROBLEM");
        for (AppliedConfig each : result.getConfigsList()) {
            each.getWarningsList().forEach(warning -> invocation.warn(name(each) + ": " + warning));
            if (!isForced
                    && each.getCheckedAs().isEmpty()
                    && isChange(each)
                    && each.getEffect() != Effect.EFFECT_DELETE) {
                invocation.warn(name(each) + ": the syntax was not checked");
            }
            ConfigKey key = each.getKey();
            if (steps == null) {
                table.row(key.getGroup(), key.getDataId(), Table.words(each.getEffect()), problem(each));
            } else {
                table.row(key.getGroup(), key.getDataId(), Table.words(each.getEffect()), rollout(each), problem(each));
            }
        }
        if (!isJson() && showsContents) {
            printDiffs(result, files, out);
        }
        print(result, table, out);
    }

    private static String rollout(AppliedConfig config) {
        if (config.getNeedsRollout()) {
            return config.getRunningRollout() == 0 ? "yes" : "running";
        }
        return isChange(config) && config.getProblem().isEmpty() ? "no" : "";
    }

    /** The variable ROSTER_GROUP must not merge the directory's groups. */
    private String group() {
        return invocation.has("--group") ? groupOption : "";
    }

    private String owner() throws IOException {
        return owner == null ? DirectoryOwner.of(source.directory(), group()) : owner;
    }

    /**
     * The owner's configurations without a file, as GROUP/NAME. No call lists them, so a dry run finds them. Its only file
     * is invalid, so that no quota rejects it, and begins like a real one, so that the user may read it.
     */
    private List<String> orphans(Connection server, ConfigDirectory files) throws IOException {
        ConfigDirectory.Entry first = files.entries().get(0);
        ApplyConfigsRequest.Builder request = ApplyConfigsRequest.newBuilder()
                .setNamespace(namespace.name)
                .setOwner(owner())
                .setCheckOnly(true);
        request.addFilesBuilder()
                .setGroup(first.group())
                .setDataId(first.dataId().substring(0, Math.min(first.dataId().length(), 200)) + ".roster-dry-run.json")
                .setContent("{");
        Set<String> orphans = server.configs().apply(request.build()).getConfigsList().stream()
                .filter(each -> each.getEffect() == Effect.EFFECT_ORPHANED)
                .map(ConfigApplyCommand::name)
                .collect(Collectors.toCollection(TreeSet::new));
        files.entries().forEach(each -> orphans.remove(each.group() + '/' + each.dataId()));
        return List.copyOf(orphans);
    }

    /** Only a file that the user has deleted or excluded may lose its configuration. */
    private static void checkPrunable(List<String> orphans, ConfigDirectory files, List<String> gaps) {
        for (String orphan : orphans) {
            Path skipped = files.skippedUsual().get(orphan);
            if (skipped != null) {
                throw new CommandException("nothing was changed: --prune would delete " + orphan + ", because "
                        + skipped + " is skipped. To keep it, add the line !" + skipped.getFileName() + " to "
                        + FileFilter.IGNORE_FILE + ". To delete it, add that line without the !");
            }
        }
        if (!orphans.isEmpty() && !gaps.isEmpty()) {
            throw new CommandException("nothing was changed: --prune would delete "
                    + orphans.get(0) + (orphans.size() > 1 ? " and " + (orphans.size() - 1) + " more" : "")
                    + ", but the checkout is incomplete: " + gaps.get(0) + ". If that path has no configurations,"
                    + " add it to " + FileFilter.IGNORE_FILE);
        }
    }

    private ApplyConfigsRequest.Builder request(ConfigDirectory files) throws IOException {
        ApplyConfigsRequest.Builder request = ApplyConfigsRequest.newBuilder()
                .setNamespace(namespace.name)
                .setOwner(owner())
                .setWithRollouts(steps != null)
                .setOverwrite(overwrites)
                .setTakeOver(takesOver)
                .setForce(isForced)
                .setMessage(message);
        files.entries()
                .forEach(each -> request.addFilesBuilder()
                        .setGroup(each.group())
                        .setDataId(each.dataId())
                        .setContent(each.content()));
        return request;
    }

    static String name(AppliedConfig config) {
        return config.getKey().getGroup() + '/' + config.getKey().getDataId();
    }

    static String problem(AppliedConfig config) {
        return config.getProblem()
                + switch (config.getConflict()) {
                    case CONFLICT_MANUAL_CHANGE -> "; update the directory, or use --overwrite";
                    case CONFLICT_OTHER_OWNER -> "; use that --owner if this is the same directory, or --take-over";
                    case CONFLICT_SYNTAX -> "; fix it, or use --force";
                    case CONFLICT_ROLLED_BACK -> "; fix the file, or use --overwrite";
                    case CONFLICT_LISTENERS_UNKNOWN -> "; apply again later, or without --rollout";
                    default -> "";
                };
    }

    static boolean isChange(AppliedConfig config) {
        return List.of(Effect.EFFECT_ADD, Effect.EFFECT_REPLACE, Effect.EFFECT_DELETE)
                .contains(config.getEffect());
    }

    private static void printDiffs(ApplyConfigsResponse result, ConfigDirectory files, PrintWriter out) {
        Map<String, ConfigDirectory.Entry> byName = files.entries().stream()
                .collect(Collectors.toMap(each -> each.group() + '/' + each.dataId(), each -> each));
        for (AppliedConfig each : result.getConfigsList()) {
            // The file of an encrypted configuration may be the secret in plain text.
            if (!isChange(each) || each.getConflict() == AppliedConfig.Conflict.CONFLICT_ENCRYPTED) {
                continue;
            }
            long revision = each.getPreviousRevision();
            if (revision != 0 && !each.hasPreviousContent()) {
                out.println("\\ Too large to show: " + Table.printable(name(each)) + "; use roster config diff");
                continue;
            }
            ConfigDirectory.Entry file = byName.get(name(each));
            new ContentDiff(
                            revision == 0 ? "/dev/null" : name(each) + " revision " + revision,
                            each.getPreviousContent(),
                            file == null ? "/dev/null" : file.file().toString(),
                            file == null ? "" : file.content())
                    .print(out);
        }
    }

    private void conclude(ApplyConfigsResponse result, BatchReport report, PrintWriter out) {
        List<AppliedConfig> all = result.getConfigsList();
        if (result.getRejected()) {
            // A pipeline may accept "differs" for a pull request, but never a broken file.
            boolean isBroken =
                    all.stream().anyMatch(each -> each.getConflict() == AppliedConfig.Conflict.CONFLICT_SYNTAX);
            throw isDryRun && !isBroken
                    ? CommandException.found("dry run: an apply would stop at these problems")
                    : new CommandException("nothing was changed because of these problems");
        }
        long changes = all.stream().filter(ConfigApplyCommand::isChange).count();
        String count = changes + (changes == 1 ? " change" : " changes");
        if (isDryRun && changes > 0) {
            throw CommandException.found("dry run: " + count + " to apply");
        }
        if (!isJson()) {
            report.print(out);
            out.println(
                    changes == 0 ? "No changes." : "Applied " + count + " as revision " + result.getRevision() + '.');
        }
    }
}
