// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Completes commands, options and names for shells. Their scripts call {@code roster __complete WORD...}. Used by one thread. */
public final class Completion {

    /** Clients choose the names, so a shell gets only those that mean nothing to it. */
    private static final Pattern HARMLESS = Pattern.compile("[\\p{L}\\p{N}._:@/-]+");

    private static final Map<String, String> SCRIPTS = Map.of("bash", """
        _complete_roster() {
          local line=${COMP_LINE:0:COMP_POINT} words
          read -ra words <<< "$line"
          [[ $line == *' ' ]] && words+=('')
          COMPREPLY=($("${words[0]}" __complete "${words[@]:1}" 2>/dev/null))
          # Bash takes a colon for the beginning of a word.
          local last=${words[${#words[@]}-1]}
          COMPREPLY=("${COMPREPLY[@]#"${last%"${last##*:}"}"}")
        }
        complete -o default -F _complete_roster roster""", "zsh", """
        #compdef roster
        _roster() {
          local -a found=(${(f)"$(${words[1]} __complete "${(@)words[2,CURRENT]}" 2>/dev/null)"})
          (( $#found )) && compadd -a found || _files
        }
        # As a file in fpath, this script is the body of the first completion.
        if [[ $zsh_eval_context[-1] == loadautofunc ]]; then _roster; else compdef _roster roster; fi""", "fish", """
        function __roster_complete
          set -l words (commandline -opc)
          set -l current (commandline -ct)
          $words[1] __complete $words[2..-1] "$current" 2>/dev/null
        end
        complete -c roster -f -a '(__roster_complete)'
        complete -c roster -F -n '__fish_seen_subcommand_from put import export backup restore'
        complete -c roster -F -n '__fish_seen_subcommand_from download-backup verify-backup'""");

    private Completion() {}

    /** The script for a shell; null if there is none. */
    public static @Nullable String script(String shell) {
        return SCRIPTS.get(shell);
    }

    /**
     * What the last word can become.
     *
     * @param others the commands that ask no server
     */
    public static List<String> of(List<String> typed, List<String> others) {
        String last = typed.isEmpty() ? "" : typed.get(typed.size() - 1);
        List<String> before = ClientCommands.commandFirst(typed.subList(0, Math.max(0, typed.size() - 1)));
        String name = ClientCommands.nameIn(before);
        Stream<String> all;
        if (typed.size() > 1 && List.of("-o", "--output").contains(typed.get(typed.size() - 2))) {
            all = Stream.of("json", "yaml");
        } else if (name != null) {
            all = Stream.concat(
                    ofCommand(name, before, last), ClientCommands.below(String.join(" ", before)).keySet().stream());
        } else if (before.isEmpty() || before.equals(List.of("help"))) {
            all = Stream.concat(others.stream(), ClientCommands.names().stream().map(each -> each.split(" ", 2)[0]));
        } else {
            all = (before.equals(List.of("completion")) ? SCRIPTS : ClientCommands.below(String.join(" ", before)))
                    .keySet().stream();
        }
        return all.filter(
                        each -> each.startsWith(last) && HARMLESS.matcher(each).matches())
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<String> ofCommand(String name, List<String> before, String last) {
        CommandLine parser = ClientCommands.parser(name);
        CommandSpec spec = parser.getCommandSpec();
        if (last.startsWith("-")) {
            return spec.options().stream().map(OptionSpec::longestName);
        }
        spec.parser().collectErrors(true);
        int position = parser.parseArgs(ClientCommands.after(name, before))
                .matchedPositionals()
                .size();
        OptionSpec option =
                before.get(before.size() - 1).startsWith("-") ? spec.findOption(before.get(before.size() - 1)) : null;
        String label;
        if (option != null && option.arity().min() > 0) {
            if (option.type().isEnum()) {
                return Stream.of(option.type().getEnumConstants()).map(String::valueOf);
            }
            label = option.longestName().equals("--namespace") ? "NAMESPACE" : "";
        } else {
            label = position < spec.positionalParameters().size()
                    ? spec.positionalParameters().get(position).paramLabel()
                    : "";
        }
        if (label.equals("METHOD")) {
            return CallCommand.names().stream();
        }
        try (Connection server = parser.<ServerCommand>getCommand().connection.open()) {
            return names(server, spec, label, last);
        } catch (IOException | StatusRuntimeException | CommandException unanswered) {
            return Stream.empty();
        }
    }

    private static Stream<String> names(Connection server, CommandSpec spec, String label, String prefix) {
        String namespace = value(spec, "--namespace", "public");
        String group = value(spec, "--group", "DEFAULT_GROUP");
        return switch (label) {
            case "SERVICE" ->
                server
                        .registry()
                        .listServices(ListServicesRequest.newBuilder()
                                .setNamespace(namespace)
                                .setGroup(group)
                                .setNamePrefix(prefix)
                                .setPageSize(ServerCommand.PAGE)
                                .build())
                        .getServicesList()
                        .stream()
                        .map(each -> each.getService().getName());
            case "IP:PORT" ->
                server
                        .operator()
                        .listClaims(ListClaimsRequest.newBuilder()
                                .setService(ServiceRef.newBuilder()
                                        .setNamespace(namespace)
                                        .setGroup(group)
                                        .setName(spec.positionalParameters()
                                                .get(0)
                                                .<String>getValue()))
                                .build())
                        .getClaimsList()
                        .stream()
                        .map(each -> Text.address(
                                each.getInstance().getIp(), each.getInstance().getPort()));
            case "CONFIG" ->
                server
                        .configs()
                        .list(ListConfigsRequest.newBuilder()
                                .setNamespace(namespace)
                                .setGroup(group)
                                .setDataIdPrefix(prefix)
                                .build())
                        .getConfigsList()
                        .stream()
                        .map(each -> each.getKey().getDataId());
            case "NAMESPACE" ->
                server
                        .operator()
                        .listNamespaces(ListNamespacesRequest.getDefaultInstance())
                        .getNamespacesList()
                        .stream()
                        .map(Namespace::getId);
            default -> Stream.empty();
        };
    }

    private static String value(CommandSpec spec, String option, String usual) {
        OptionSpec found = spec.findOption(option);
        return found != null && found.getValue() instanceof String text && !text.isEmpty() ? text : usual;
    }
}
