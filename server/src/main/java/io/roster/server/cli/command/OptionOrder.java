// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.server.cli.command.common.ConnectionOptions;
import io.roster.server.cli.command.common.ServerCommand;
import java.lang.reflect.Member;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists a command's own options in its help before those that other commands have too. Used by one thread. */
final class OptionOrder extends CommandLine.Help {

    OptionOrder(CommandSpec spec, ColorScheme colors) {
        super(spec, colors);
    }

    /** The sort is stable, so each part keeps the order of its declaration. */
    @Override
    public Comparator<OptionSpec> createDefaultOptionSort() {
        return Comparator.comparingInt(OptionOrder::rank);
    }

    private static int rank(OptionSpec option) {
        if (option.userObject() instanceof Member member
                && List.of(ServerCommand.class, ConnectionOptions.class).contains(member.getDeclaringClass())) {
            return 2;
        }
        return List.of("--namespace", "--group", AllNamespaces.OPTION).contains(option.longestName()) ? 1 : 0;
    }
}
