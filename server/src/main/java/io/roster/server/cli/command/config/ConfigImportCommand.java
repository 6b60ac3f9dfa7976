// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import com.google.protobuf.ByteString;
import io.roster.proto.v1.ExistingConfigs;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.ImportConfigsResponse;
import io.roster.proto.v1.ImportedConfig;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.InputFile;
import io.roster.server.cli.command.common.NamespaceOption;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.cli.command.common.Terminal;
import io.roster.server.config.ConfigRules;
import io.roster.server.config.archive.ConfigArchive;
import io.roster.server.config.archive.FileFilter;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code config import}. */
@Command(
        description = "Imports a Roster or Nacos export, a directory or a database dump atomically: all configurations"
                + " are published, or none.")
public final class ConfigImportCommand extends ServerCommand {
    @Parameters(paramLabel = "FILE", description = "A zip file, a directory, or a dump of Nacos's table config_info.")
    private InputFile file = new InputFile("");

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "NAME",
            description = "Put all configurations in this group. Default: their subdirectory, or their group in a dump,"
                    + " even if ROSTER_GROUP is set.")
    private String groupOption = "";

    @Option(
            names = "--source-namespace",
            paramLabel = "ID",
            description =
                    "The id or the name of the namespace to take from a dump." + " Default: the target namespace.")
    private String sourceNamespace = "";

    @Option(
            names = "--existing",
            paramLabel = "RULE",
            // Fixed text: scripts pass this value of the option.
            description = "How to handle existing configurations with different content: refuse (default), skip or "
                    + "replace. With skip, deleted configurations stay deleted.")
    private String existing = "refuse";

    @Option(names = "--dry-run", description = "Show what would be imported, and change nothing.")
    private boolean isDryRun;

    @Option(names = "--diff", description = "With --dry-run: print the differences, which may include secrets.")
    private boolean showsDiff;

    @Option(
            names = "--force",
            description = "Publish even if the syntax is invalid or listeners lack the secrets grant, and leave out the"
                    + " entries that cannot be stored.")
    private boolean isForced;

    @Override
    protected void run(Connection server, PrintWriter out) throws IOException {
        if (!List.of("refuse", "skip", "replace").contains(existing)) {
            // Fixed text: scripts pass this value of the option.
            throw new CommandException("--existing: " + existing + " (expected: refuse, skip or replace)");
        }
        if (!isDryRun) {
            invocation.warnOfIgnored("without --dry-run", "--diff");
        }
        // The variable must not merge the groups of an export.
        String group = invocation.has("--group") ? groupOption : "";
        ImportConfigsRequest.Builder request = ImportConfigsRequest.newBuilder()
                .setNamespace(namespace.name)
                .setGroup(group)
                .setSourceNamespace(sourceNamespace)
                .setExisting(ExistingConfigs.valueOf("EXISTING_CONFIGS_" + existing.toUpperCase(Locale.ROOT)))
                .setCheckOnly(isDryRun)
                .setHideContents(isDryRun && !showsDiff && !Terminal.isInteractive())
                .setStrict(true)
                .setListUnusable(true)
                .setForce(isForced);
        List<String> leftOut = new ArrayList<>();
        if (file.isDirectory()) {
            // The attributes of an unpacked export name its original groups, so the server changes those.
            boolean isExport = Files.exists(file.directory().resolve(ConfigArchive.METADATA));
            ConfigDirectory directory = isExport
                    ? ConfigDirectory.read(file.directory(), "", ConfigDirectory.UsualFiles.READ)
                    : ConfigDirectory.read(file.directory(), group, ConfigDirectory.UsualFiles.SKIP);
            // A dump has groups of its own, too.
            request.setArchive(zip(directory)).setGroup(isExport || hasDump(directory) ? group : "");
            directory.leftOut().forEach(each -> leftOut.add(each.toString()));
        } else {
            request.setArchive(ByteString.copyFrom(file.read(ConfigRules.MAX_CONTENT_BYTES, ConfigArchive.SMALLER)));
        }
        ImportConfigsResponse result = server.configs().import_(request.build());
        if (showsDiff && isDryRun && !isJson()) {
            new ImportDiff(request.build(), result).print(server, out);
        }
        report(result.toBuilder().addAllLeftOut(leftOut).build(), out);
        BatchReport effects = new BatchReport(result);
        if (!isDryRun && !isJson()) {
            effects.print(out);
        }
        effects.warn(new WriteWarnings(server, invocation));
    }

    private static boolean hasDump(ConfigDirectory directory) {
        return directory.uncheckedEntries().stream()
                .anyMatch(
                        each -> ConfigArchive.isDump(each.dataId(), each.bytes().toByteArray()));
    }

    private static ByteString zip(ConfigDirectory directory) throws IOException {
        ByteString.Output archive = ByteString.newOutput();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            for (ConfigDirectory.Entry entry : directory.uncheckedEntries()) {
                zip.putNextEntry(new ZipEntry(entry.group() + '/' + entry.dataId()));
                entry.bytes().writeTo(zip);
            }
            ByteString metadata = directory.metadata();
            if (metadata != null) {
                zip.putNextEntry(new ZipEntry(ConfigArchive.METADATA));
                metadata.writeTo(zip);
            } else if (directory.uncheckedEntries().stream().anyMatch(ConfigImportCommand::isSkippedByDefault)) {
                // The files are chosen already, so the server must skip none.
                zip.putNextEntry(new ZipEntry(FileFilter.IGNORE_FILE));
                zip.write("!*".getBytes(StandardCharsets.UTF_8));
            }
        }
        return archive.toByteString();
    }

    private static boolean isSkippedByDefault(ConfigDirectory.Entry entry) {
        return new FileFilter("").of(entry.group() + '/' + entry.dataId(), false) != FileFilter.Verdict.CONFIGURATION;
    }

    private void report(ImportConfigsResponse result, PrintWriter out) {
        result.getWarningsList().forEach(invocation::warn);
        Table table = new Table("GROUP", "CONFIG", "EFFECT", "PROBLEM");
        for (ImportedConfig each : result.getConfigsList()) {
            String name = each.getKey().getGroup() + '/' + each.getKey().getDataId();
            each.getCheck().getWarningsList().forEach(warning -> invocation.warn(name + ": " + warning));
            if (each.hasCheck() && each.getCheck().getCheckedAs().isEmpty() && !isForced) {
                invocation.warn(name + ": the syntax was not checked");
            }
            table.row(each.getKey().getGroup(), each.getKey().getDataId(), effect(each), each.getProblem());
        }
        result.getLeftOutList().forEach(each -> table.row("", "", "left out", each));
        print(result, table, out);
        if (isDryRun && !isJson()) {
            out.println("Dry run: " + counts(result) + '.');
        }
        if (result.getConfigsList().stream().anyMatch(each -> !each.getProblem().isEmpty())) {
            throw new CommandException(
                    "nothing was imported, because some entries were rejected. Fix them, or use --force");
        }
        if (result.getRefused()) {
            throw new CommandException("nothing was imported, because some configurations exist already with different"
                    + " content. Use --existing skip or --existing replace");
        }
    }

    /** Such as "2 added, 1 unchanged". */
    private static String counts(ImportConfigsResponse result) {
        Map<String, Integer> counts = new TreeMap<>();
        result.getConfigsList()
                .forEach(each -> counts.merge(each.getDeleted() ? "skipped" : effect(each), 1, Integer::sum));
        return counts.entrySet().stream()
                .map(each -> each.getValue() + " " + each.getKey())
                .collect(Collectors.joining(", "));
    }

    private static String effect(ImportedConfig config) {
        if (!config.getProblem().isEmpty()) {
            return "rejected";
        }
        return config.getDeleted() ? "skipped, was deleted" : Table.words(config.getEffect());
    }
}
