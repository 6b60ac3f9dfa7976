// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.ServerSummary;
import io.roster.server.cli.command.common.DurationOptions;
import io.roster.server.cli.command.common.InputFile;
import io.roster.server.cli.command.common.OutputFile;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.TimeArgument;
import io.roster.server.cli.command.config.ConfigApplyCommand;
import io.roster.server.cli.command.config.ConfigChanges;
import io.roster.server.cli.command.config.ConfigCopyCommand;
import io.roster.server.cli.command.config.ConfigDiffCommand;
import io.roster.server.cli.command.config.ConfigGetCommand;
import io.roster.server.cli.command.config.ConfigImportCommand;
import io.roster.server.cli.command.config.ConfigQueries;
import io.roster.server.cli.command.config.ConfigRollbackCommand;
import io.roster.server.cli.command.config.ResealCommand;
import io.roster.server.cli.command.config.RolloutCommands;
import io.roster.server.cli.command.config.SealCommand;
import io.roster.server.cli.command.config.SecretStatusCommand;
import io.roster.server.cli.command.load.LoadTestCommand;
import io.roster.server.cli.command.migration.HeldChangesCommand;
import io.roster.server.cli.command.migration.MigrationCommands;
import io.roster.server.cli.command.migration.WriteLogCommands;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The commands that ask a running server. Only the one that is called is built, because that takes a while. Used by one thread. */
public final class ClientCommands {

    /** The options that have a variable, such as ROSTER_TOKEN_FILE. They may also stand before the command. */
    public static final List<String> COMMON_OPTIONS = List.of(
            "--server",
            "--tls",
            "--ca",
            "--cert",
            "--key",
            "--token-file",
            "--user",
            "--json",
            "--namespace",
            "--group");

    private static final List<String> FLAGS =
            List.of("--tls", "--json", "-ojson", "-oyaml", "-A", AllNamespaces.OPTION);

    /** The other options that may stand before the command. They have no variables of their own. */
    private static final List<String> ALIASES =
            List.of("-n", "-g", "-o", "-ojson", "-oyaml", "--output", "-A", AllNamespaces.OPTION);

    private static final Map<String, Class<? extends ServerCommand>> ALL = new LinkedHashMap<>();

    static {
        ALL.put("search", SearchCommand.class);
        ALL.put("service list", ServicesCommand.class);
        ALL.put("services", ServicesCommand.class);
        ALL.put("service get", ServiceCommands.Get.class);
        ALL.put("instances", InstancesCommand.class);
        ALL.put("watch", WatchCommand.class);
        ALL.put("subscribers", SubscribersCommand.class);
        ALL.put("changes", ChangesCommand.class);
        ALL.put("explain", ExplainCommand.class);
        ALL.put("register", RegisterCommand.class);
        ALL.put("deregister", DeregisterCommand.class);
        ALL.put("drain", DrainCommands.Drain.class);
        ALL.put("undrain", DrainCommands.Undrain.class);
        // Fixed text: the name of a released command.
        ALL.put("rehearse stop", DrainCommands.Rehearse.class);
        ALL.put("service set", ServiceCommands.SetRules.class);
        ALL.put("service delete", ServiceCommands.Delete.class);
        ALL.put("why", DiagnosisCommands.Why.class);
        ALL.put("callers", DiagnosisCommands.Callers.class);
        ALL.put("unused", DiagnosisCommands.Unused.class);
        ALL.put("addresses", DiagnosisCommands.Addresses.class);
        ALL.put("versions", DiagnosisCommands.Versions.class);

        ALL.put("override", OverrideCommand.class);
        ALL.put("held", SuspendedEvictionsCommand.class);
        ALL.put("config get", ConfigGetCommand.class);
        ALL.put("config put", ConfigChanges.Put.class);
        ALL.put("config edit", ConfigChanges.Edit.class);
        ALL.put("config list", ConfigQueries.ListAll.class);
        ALL.put("config listeners", ConfigQueries.Listeners.class);
        ALL.put("config history", ConfigQueries.History.class);
        ALL.put("config diff", ConfigDiffCommand.class);
        ALL.put("config rollback", ConfigRollbackCommand.class);
        ALL.put("config copy", ConfigCopyCommand.class);
        ALL.put("config delete", ConfigChanges.Delete.class);
        ALL.put("config undelete", ConfigChanges.Undelete.class);
        ALL.put("config apply", ConfigApplyCommand.class);
        ALL.put("config import", ConfigImportCommand.class);
        ALL.put("config export", ConfigQueries.Export.class);
        ALL.put("rollout start", RolloutCommands.Start.class);
        ALL.put("rollout status", RolloutCommands.Status.class);
        ALL.put("rollout list", RolloutCommands.ListAll.class);
        ALL.put("rollout pause", RolloutCommands.Pause.class);
        ALL.put("rollout resume", RolloutCommands.Resume.class);
        ALL.put("rollout exclude", RolloutCommands.Exclude.class);
        ALL.put("rollout promote", RolloutCommands.Promote.class);
        ALL.put("rollout finish", RolloutCommands.Promote.class);
        ALL.put("rollout abort", RolloutCommands.Abort.class);
        ALL.put("rollout stop", RolloutCommands.Abort.class);
        ALL.put("secret seal", SealCommand.class);
        ALL.put("secret reseal", ResealCommand.class);
        ALL.put("secret status", SecretStatusCommand.class);
        ALL.put("status", StatusCommand.class);
        ALL.put("download-backup", DownloadBackupCommand.class);
        ALL.put("members", MembersCommand.class);
        ALL.put("members add", MemberChangeCommand.Add.class);
        ALL.put("members remove", MemberChangeCommand.Remove.class);
        ALL.put("load-test", LoadTestCommand.class);
        ALL.put("clients", ClientsCommand.class);
        ALL.put("audit", AuditCommand.class);
        ALL.put("namespace list", NamespaceCommands.ListAll.class);
        ALL.put("namespace create", NamespaceCommands.Create.class);
        ALL.put("namespace delete", NamespaceCommands.Delete.class);
        ALL.put("user list", AccessCommands.ListAll.class);
        ALL.put("user set", AccessCommands.SetUser.class);
        ALL.put("user delete", AccessCommands.DeleteUser.class);
        ALL.put("user revoke", RevokeCommand.class);
        ALL.put("token list", AccessCommands.ListAll.class);
        ALL.put("token create", AccessCommands.CreateToken.class);
        ALL.put("token delete", AccessCommands.DeleteToken.class);
        for (String word : List.of("migrate", "move")) {
            ALL.put(word + " check", MigrationCommands.Check.class);
            ALL.put(word + " start", MigrationCommands.Start.class);
            ALL.put(word + " enable-writes", MigrationCommands.EnableWrites.class);
            ALL.put(word + " status", MigrationCommands.Status.class);
            ALL.put(word + " held", HeldChangesCommand.class);
            ALL.put(word + " clients", MigrationCommands.Clients.class);
            ALL.put(word + " back", MigrationCommands.Back.class);
            ALL.put(word + " finish", MigrationCommands.Finish.class);
            ALL.put(word + " writes", WriteLogCommands.Writes.class);
            ALL.put(word + " undo", WriteLogCommands.Undo.class);
        }
        ALL.put("login", AccessCommands.Login.class);
        ALL.put("call", CallCommand.class);
    }

    private ClientCommands() {}

    /** The names; some have two words. */
    public static Set<String> names() {
        return Collections.unmodifiableSet(ALL.keySet());
    }

    /** The name that an alias stands for. Any other name is returned as it is. */
    public static String firstName(String name) {
        return ALL.keySet().stream()
                .filter(each -> ALL.get(each) == ALL.get(name))
                .findFirst()
                .orElse(name);
    }

    /** The same arguments with the command first. Common options may stand before it, and between its two words. */
    public static List<String> commandFirst(List<String> arguments) {
        int first = afterCommonOptions(arguments, 0);
        if (first >= arguments.size()) {
            return arguments.isEmpty() ? arguments : List.of("help");
        }
        List<String> ordered = new ArrayList<>(arguments);
        ordered.add(0, ordered.remove(first));
        int second = afterCommonOptions(arguments, first + 1);
        if (second < arguments.size() && ALL.containsKey(arguments.get(first) + ' ' + arguments.get(second))) {
            ordered.add(1, ordered.remove(second));
        }
        return ordered;
    }

    /** The index of the next word that is neither a common option nor its value. It may be beyond the end. */
    private static int afterCommonOptions(List<String> arguments, int start) {
        int index = start;
        while (index < arguments.size()) {
            String word = arguments.get(index);
            String option = word.split("=", 2)[0];
            if (!COMMON_OPTIONS.contains(option) && !ALIASES.contains(option)) {
                break;
            }
            index += FLAGS.contains(option) || !word.equals(option) ? 1 : 2;
        }
        return index;
    }

    /** The command that the arguments begin with, or null. */
    public static @Nullable String nameIn(List<String> arguments) {
        if (arguments.size() > 1 && ALL.containsKey(arguments.get(0) + ' ' + arguments.get(1))) {
            return arguments.get(0) + ' ' + arguments.get(1);
        }
        return !arguments.isEmpty() && ALL.containsKey(arguments.get(0)) ? arguments.get(0) : null;
    }

    /** What follows the name of the command. */
    static String[] after(String name, List<String> arguments) {
        return arguments
                .subList(name.contains(" ") && !arguments.get(0).equals(name) ? 2 : 1, arguments.size())
                .toArray(new String[0]);
    }

    /** The commands that begin with a word, such as {@code config}: their second words and what they do. */
    public static Map<String, String> below(String word) {
        Map<String, String> below = new LinkedHashMap<>();
        ALL.forEach((name, type) -> {
            if (name.startsWith(word + ' ')) {
                below.put(
                        name.substring(word.length() + 1),
                        Objects.requireNonNull(type.getAnnotation(Command.class))
                                .description()[0]);
            }
        });
        if (word.equals("secret")) {
            // It needs no server, so it is not in the table.
            below.put("new-key", "Prints a new key for the file of --secret-keys.");
        }
        return below;
    }

    /** The name of the variable for one of the common options. */
    public static String variable(String option) {
        return "ROSTER_" + option.substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** A new parser for one of the {@link #names}. */
    public static CommandLine parser(String name) {
        // No option uses these converters, and loading them takes a while.
        System.setProperty("picocli.converters.excludes", "java.time.*,java.sql.*");
        System.setProperty("picocli.disable.closures", "true");
        return AllNamespaces.addTo(name, new CommandLine(Objects.requireNonNull(ALL.get(name))))
                .setCommandName("roster " + name)
                .registerConverter(Duration.class, DurationOptions::parse)
                .registerConverter(InputFile.class, InputFile::new)
                .registerConverter(OutputFile.class, OutputFile::new)
                .registerConverter(TimeArgument.class, TimeArgument::new)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setDefaultValueProvider(argument -> {
                    String value =
                            argument instanceof OptionSpec option && COMMON_OPTIONS.contains(option.longestName())
                                    ? System.getenv(variable(option.longestName()))
                                    : null;
                    return value == null || value.isEmpty() ? null : value;
                });
    }

    /**
     * Runs a command.
     *
     * @param arguments begin with its name
     * @return the exit code
     * @throws CommandLine.ParameterException if the arguments do not fit
     */
    public static int run(String name, List<String> arguments, PrintWriter out, PrintWriter err) {
        // Loading the messages and building the parser are the slow steps, so they run side by side.
        CompletableFuture<?> messages =
                CompletableFuture.supplyAsync(ServerSummary::getDescriptor, task -> new Thread(task).start());
        CommandLine parser = parse(name, after(name, arguments)).setErr(err);
        if (parser.isUsageHelpRequested()) {
            parser.setHelpFactory(OptionOrder::new).usage(out);
            out.print(Examples.help(name));
            out.flush();
            return 0;
        }
        AllNamespaces.apply(name, parser);
        messages.join();
        return parser.<ServerCommand>getCommand().execute(out, err);
    }

    private static CommandLine parse(String name, String[] arguments) {
        // Otherwise picocli rejects even an attached value that looks like an option, as in --group=-new.
        CommandLine parser = parser(name)
                .setAllowOptionsAsOptionParameters(Stream.of(arguments).anyMatch(each -> each.matches("-[a-z-]+=-.+")));
        try {
            parser.parseArgs(arguments);
        } catch (CommandLine.UnmatchedArgumentException unknown) {
            throw Collections.disjoint(unknown.getUnmatched(), AllNamespaces.NAMES)
                    ? unknown
                    : AllNamespaces.unsupported(name, parser);
        } catch (CommandLine.MissingParameterException missing) {
            // Picocli takes the value in -m "-old entries" for the option -o. Scripts that predate -o and -A may have
            // such values.
            parser = parser(name);
            CommandSpec spec = parser.getCommandSpec();
            Stream.of("--output", AllNamespaces.OPTION)
                    .map(spec::findOption)
                    .filter(Objects::nonNull)
                    .forEach(spec::remove);
            try {
                parser.parseArgs(arguments);
            } catch (CommandLine.ParameterException stillWrong) {
                throw missing;
            }
        }
        return parser;
    }
}
