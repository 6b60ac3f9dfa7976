// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.server.cli.CommandProcess.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;

/** Runs one form of a command with and without each option of picocli's model. Used by one thread. */
final class OptionWalk {

    /** They apply before a command runs, so they are not paired with its own options. */
    private static final List<String> CONNECTING =
            List.of("--server", "--tls", "--ca", "--cert", "--key", "--token-file", "--user", "--help");

    private static final List<String> JSON = List.of("--json", "--output");

    private final String command;
    private final String arguments;
    private final Map<String, String> typed = new TreeMap<>();
    private final Function<OptionSpec, String> samples;
    private final Function<String, Run> runner;
    private final Map<String, Run> runs = new HashMap<>();

    /** What a command has sent and printed. */
    record Run(List<String> requests, Result result) {

        /** The command itself has rejected its arguments. It probes the port before that. */
        boolean isRejected() {
            return result.exitCode() != 0 && requests.stream().allMatch(each -> each.startsWith("GET "));
        }

        boolean differsFrom(Run other) {
            return !requests.equals(other.requests)
                    || !result.out().equals(other.result.out())
                    || (result.exitCode() == 3 && other.result.exitCode() == 0);
        }

        boolean warnsOf(String option) {
            return result.err().contains("roster: warning: " + option + " has no effect");
        }
    }

    /** @param samples gives an option with a value, as one word */
    OptionWalk(String command, String form, Function<OptionSpec, String> samples, Function<String, Run> runner) {
        this.command = command;
        this.samples = samples;
        this.runner = runner;
        Map<Boolean, List<String>> words =
                Stream.of(form.split(" ", -1)).collect(Collectors.partitioningBy(word -> word.startsWith("--")));
        arguments = String.join(" ", words.getOrDefault(false, List.of()));
        words.getOrDefault(true, List.of()).forEach(word -> typed.put(word.split("=", 2)[0], word));
    }

    /**
     * The options that are ignored in silence, or warned of wrongly. Each is also tried beside each other one, which may switch
     * the command to another form.
     *
     * @param accepted gets the command with each option that it has not rejected
     */
    List<String> problems(Set<String> accepted) {
        // Without ROSTER_NAMESPACE, -A only states the default. NamespacesTest covers it.
        List<OptionSpec> options = ClientCommands.parser(command).getCommandSpec().options().stream()
                .filter(option -> !option.longestName().equals(AllNamespaces.OPTION))
                // It acts only on a failure, and every form here succeeds. DrainLifetimeTest covers it.
                .filter(option -> !option.longestName().equals("--ignore-not-found"))
                // Without a terminal, it only states the default.
                .filter(option -> !option.longestName().equals("--no-diff"))
                .toList();
        List<String> problems = new ArrayList<>();
        for (OptionSpec option : options) {
            String name = option.longestName();
            Stream<Map<String, String>> paired = options.stream()
                    .filter(other -> isOwn(option) && isOwn(other))
                    .map(other -> with(typed, other));
            Stream.concat(Stream.of(typed), paired)
                    .map(others -> with(others, option))
                    .filter(all -> !run(all).isRejected())
                    .peek(all -> accepted.add(command + ' ' + name))
                    .filter(all -> hasEffect(name, all) == run(all).warnsOf(name))
                    .findFirst()
                    .ifPresent(all -> problems.add(name
                            + (run(all).warnsOf(name) ? " is wrongly warned of in: " : " is ignored in: ")
                            + line(all)));
        }
        return problems;
    }

    private static boolean isOwn(OptionSpec option) {
        return !CONNECTING.contains(option.longestName()) && !JSON.contains(option.longestName());
    }

    private boolean hasEffect(String option, Map<String, String> all) {
        if (JSON.contains(option)) {
            // Some commands give scripts JSON even without it.
            return run(all).result().out().matches("(?s)\\{.*}\\R");
        }
        Map<String, String> others = new TreeMap<>(all);
        others.remove(option);
        return run(all).differsFrom(run(others));
    }

    private Map<String, String> with(Map<String, String> others, OptionSpec option) {
        Map<String, String> all = new TreeMap<>(others);
        all.putIfAbsent(option.longestName(), samples.apply(option));
        return all;
    }

    private Run run(Map<String, String> options) {
        return runs.computeIfAbsent(line(options), runner);
    }

    private String line(Map<String, String> options) {
        return arguments + ' ' + String.join(" ", options.values());
    }
}
