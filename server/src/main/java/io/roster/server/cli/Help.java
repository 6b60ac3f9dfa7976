// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import io.roster.server.settings.Setting;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The help of the program and of its server. Stateless. */
final class Help {

    static final String COMMANDS = """
        Usage: roster COMMAND [OPTIONS]                       More about one: roster help COMMAND

        Services
          search WORD                find by name, address, application or metadata; --problems
          services, instances, watch list the services; the instances of one; follow its list
          register, deregister       add or remove an instance that runs no client
          override                   set the weight or metadata of an instance
          drain, undrain             take an instance, --ip, --zone or --app out of traffic; bring it back
          service set|delete, held   rules of a service; removals that self-preservation holds back
        Answers
          explain, why, changes      why an instance is listed or not; why a call failed; recent changes
          subscribers, callers       who has the current list; which applications subscribe
          rehearse stop              what the services would lose with an --ip, --zone or --app
          unused, addresses, versions     typing errors; wrong addresses; clients with known faults
        Configurations
          config get|put|edit|list|listeners|history|diff|rollback|delete|import|export
          rollout start|status|stop|finish     publish in steps, and withdraw if programs fail
        A running server or cluster
          status, members, clients   its state; its servers; its clients
          namespace list|create|delete,  user list|set|delete,  token list|create|delete
          login, logout, call        remember the server and the login; forget them; call the API
          move check|start|status|clients|back|finish     mirror a Nacos, and take over its clients
        On this machine
          server, backup, restore, recover     start a server; copy and repair its data
          hash-password, new-token   make entries for its users file
          completion, version, help  a script for bash, zsh or fish; the version; this text

        Options: --server ADDRESS, --tls, --ca FILE, --user NAME, --token-file FILE, --json,
        -n NAMESPACE, -g GROUP. Each is also a variable: ROSTER_SERVER, ROSTER_NAMESPACE and so on.
        """;

    private static final int WIDTH = 100;
    private static final int COLUMN = 34;

    private Help() {}

    /** The options of the server in their groups: all, or those that many operators set. */
    static String ofServer(boolean isComplete) {
        CommandLine.Help.TextTable table = CommandLine.Help.TextTable.forColumns(
                CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF),
                new CommandLine.Help.Column(COLUMN, 0, CommandLine.Help.Column.Overflow.SPAN),
                new CommandLine.Help.Column(WIDTH - COLUMN, 1, CommandLine.Help.Column.Overflow.WRAP));
        table.indentWrappedLines = 0;
        for (Setting.Group group : Setting.Group.values()) {
            List<Setting> shown = Stream.of(Setting.values())
                    .filter(setting -> setting.group() == group && (isComplete || setting.isCommon()))
                    .toList();
            if (!shown.isEmpty()) {
                table.addRowValues(group.title());
            }
            for (Setting setting : shown) {
                String range = isComplete && setting.type().isNumber() ? " Range: " + setting.range() + '.' : "";
                String text = isComplete
                        ? setting.description()
                        : setting.description().replaceFirst("(?s)\\. [A-Z0-9].*", ".");
                table.addRowValues(
                        "  --" + setting.key() + '=' + setting.type().label(),
                        text + range + " Default: " + setting.defaultText() + '.');
            }
        }
        return "Usage: roster server [OPTIONS]\n\n" + table + """

        Each option is also a variable (--grpc-port: ROSTER_GRPC_PORT), and a line (grpc-port=9848) in the
        file that --config names. All options: roster server --help=all
        """;
    }

    /** The commands that begin with a word, such as {@code config}. */
    static String of(String word, Map<String, String> below) {
        StringBuilder text = new StringBuilder("Usage: roster " + word + " COMMAND [OPTIONS]\n\n");
        below.forEach(
                (name, description) -> text.append(String.format(Locale.ROOT, "  %-10s %s%n", name, description)));
        return text.toString();
    }
}
