// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** How a command was typed, and the warnings about that. A mixin without options. Used by one thread. */
@Command
public final class Invocation {

    @Spec(Spec.Target.MIXEE)
    @Nullable
    CommandSpec spec;

    /** Whether the command line has an option. Its variable does not count. */
    public boolean has(String option) {
        return parser().getParseResult().hasMatchedOption(option);
    }

    /** The value of a string option, typed or from its variable. Empty if the command has no such option. */
    String option(String name) {
        OptionSpec option = parser().getCommandSpec().findOption(name);
        return option != null && option.getValue() instanceof String value ? value : "";
    }

    /** The positional argument with this label, as it was typed. Empty if there is none. */
    String argument(String label) {
        return parser().getParseResult().matchedPositionals().stream()
                .filter(each -> each.paramLabel().equals(label))
                .flatMap(each -> each.originalStringValues().stream())
                .findFirst()
                .orElse("");
    }

    boolean isCommand(String name) {
        return parser().getCommandName().equals("roster " + name);
    }

    /**
     * Warns of each of these options that was typed. Call it before the command changes anything.
     *
     * @param when ends the sentence, such as "without --service"
     */
    public void warnOfIgnored(String when, String... options) {
        for (String option : options) {
            if (has(option)) {
                warn(option + " has no effect " + when);
            }
        }
    }

    /** Warns of each value that a later one of the same option has replaced. */
    void warnOfReplaced() {
        for (OptionSpec option : parser().getParseResult().matchedOptionsSet()) {
            List<String> values = option.originalStringValues();
            if (!option.isMultiValue() && values.stream().distinct().count() > 1) {
                warn(option.longestName() + " is repeated; only its last value has an effect: "
                        + values.get(values.size() - 1));
            }
        }
    }

    /** Warns if the response names servers that did not answer. */
    public void warnIfIncomplete(String problem) {
        if (!problem.isEmpty()) {
            warn("this may be incomplete: " + problem);
        }
    }

    /** Prints a line on standard error at once: the command may run for long. */
    public void warn(String text) {
        progress("roster: warning: " + text);
    }

    /** The same for a line that is no warning. */
    public void progress(String text) {
        PrintWriter err = parser().getErr();
        err.println(Table.printable(text));
        err.flush();
    }

    /** The error for arguments that do not fit together. */
    public ParameterException wrong(String message) {
        return new ParameterException(parser(), message);
    }

    private CommandLine parser() {
        return Objects.requireNonNull(spec).commandLine();
    }
}
