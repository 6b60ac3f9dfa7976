// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import io.roster.server.cli.command.ClientCommands;
import io.roster.server.settings.Setting;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** Finds the settings among the environment variables of the process. */
final class EnvironmentVariables {

    /** The variable with the name of the configuration file. */
    static final String CONFIG = "ROSTER_CONFIG";

    /** What the commands for a running server read; a shell may have them when it starts a server. */
    private static final List<String> OF_COMMANDS =
            List.of("ROSTER_TOKEN", "ROSTER_PASSWORD", "ROSTER_SOURCE_PASSWORD");

    /**
     * What Kubernetes sets in each pod for a Service whose name begins with "roster":
     * {@code ROSTER_SERVICE_HOST=10.0.0.1}, {@code ROSTER_PORT=tcp://10.0.0.1:8848},
     * {@code ROSTER_PORT_8848_TCP_PORT=8848}. The second one has the name of a setting.
     */
    private static final Pattern KUBERNETES = Pattern.compile("ROSTER_([A-Z0-9_]+_)?"
            + "(SERVICE_(HOST|PORT(_[A-Z0-9_]+)?)=.*|PORT_[0-9]+_[A-Z_]+=.*|PORT=(tcp|udp|sctp)://.*)");

    private EnvironmentVariables() {}

    /**
     * The variables without those of Kubernetes.
     *
     * @param warnings gets a line for each variable that looks like a setting and is none
     */
    static Map<String, String> settings(Map<String, String> environment, Consumer<String> warnings) {
        Map<String, String> own = new HashMap<>(environment);
        own.entrySet()
                .removeIf(variable -> !variable.getKey().startsWith("ROSTER_")
                        || KUBERNETES
                                .matcher(variable.getKey() + '=' + variable.getValue())
                                .matches());
        if (!own.isEmpty()) {
            Set<String> unknown = new TreeSet<>(own.keySet());
            unknown.removeAll(known());
            unknown.forEach(name -> warnings.accept("There is no setting for the environment variable " + name));
        }
        return own;
    }

    private static Set<String> known() {
        Set<String> names = new HashSet<>(OF_COMMANDS);
        names.add(CONFIG);
        ClientCommands.COMMON_OPTIONS.forEach(option -> names.add(ClientCommands.variable(option)));
        for (Setting setting : Setting.values()) {
            names.add(setting.variable());
        }
        return names;
    }
}
