// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.roster.bench.process.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The program of the server. All tests start it here, directly or through other programs. */
public final class ServerProgram {

    public static final Path JAR = Path.of(
                    System.getProperty("roster.server.jar", "../server/target/roster-server.jar"))
            .toAbsolutePath()
            .normalize();

    private ServerProgram() {}

    /** The program with these arguments: a server or a command. */
    static ProcessBuilder with(String... arguments) {
        List<String> command = new ArrayList<>(List.of(ServerProcess.java(), "-Xmx256m"));
        command.addAll(quickStart(JAR.toString()));
        command.addAll(List.of("-jar", JAR.toString()));
        command.addAll(List.of(arguments));
        return process(command, Map.of());
    }

    /** JVM options for a short run of a server's jar. Without a usable CDS archive, the JVM would log a warning. */
    static List<String> quickStart(String jar) {
        return List.of(
                "-XX:TieredStopAtLevel=1", "-XX:SharedArchiveFile=" + jar.replace(".jar", ".jsa"), "-Xlog:disable");
    }

    /**
     * A process that is a server or starts one, with both outputs as one. The variables of the shell do not reach the server. It
     * connects only to this machine, since tests register addresses of others.
     *
     * @param variables further environment variables
     */
    public static ProcessBuilder process(List<String> command, Map<String, String> variables) {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("ROSTER_"));
        environment.put("ROSTER_CHECKED_NETWORKS", "127.0.0.0/8");
        environment.putAll(variables);
        return builder;
    }
}
