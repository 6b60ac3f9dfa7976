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
        Usage: roster COMMAND [OPTIONS]                       Help for a command: roster help COMMAND
        Service discovery
          service list|get|set|delete     list services; show one; set its traffic rules; delete it
          search WORD                     find by name, address, application or metadata; --problems
          instances, watch                list the instances of a service; follow their changes
          register, deregister, override  add or remove an instance; override its weight or metadata
          drain, undrain                  take instances out of traffic (see --dry-run); bring them back
          held                            evictions that self-preservation has suspended
        Troubleshooting
          explain, why, changes           why an instance gets no traffic; why a call failed; history
          subscribers, callers            which clients have the current list; consumers of a service
          unused, addresses, versions     unused services; wrong addresses; clients with known bugs
        Configuration management
          config get|put|edit|list|listeners|history|diff|rollback|delete|undelete|import|export|apply
          rollout start|status|list|pause|resume|exclude|promote|abort     canary rollouts
          secret seal|reseal|status|new-key    encrypt passwords in configurations; rotate keys
        Administration
          status, clients, members, members add|remove    server status; connected clients; the cluster
          namespace list|create|delete,  user list|set|revoke|delete,  token list|create|delete,  audit
          download-backup, verify-backup  take a backup over the network; check one without restoring
          login, logout, call             save the server and login; forget them; call the API
          migrate check|start|enable-writes|status|held|clients|back|finish|writes|undo    from Nacos
        On this machine
          server, demo, backup, restore, recover    start a server or a demo; back up, restore, repair data
          hash-password, new-token        create entries for the users file
          completion, version, help       completion for bash, zsh or fish; the version; this help
        Aliases: services (service list), move (migrate), rehearse stop (drain --dry-run).
        Options: --server ADDRESS, --tls, --ca FILE, --cert FILE, --key FILE, --user NAME, -n NAMESPACE,
        -g GROUP, --token-file FILE, -o json (or --json). As variables: ROSTER_SERVER, ROSTER_CA and so on.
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
