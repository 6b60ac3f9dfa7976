// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.command.ClientCommands;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every command that calls a server works through the manual's proxies, with TLS and a sub-path. */
@Tag("upgrade")
class ProxiedCommandsIT {

    @ParameterizedTest
    @ValueSource(strings = {"nginx", "haproxy"})
    void eachCommandGetsItsResponse(String program, @TempDir Path folder) throws Exception {
        Set<String> withoutResponse = new TreeSet<>(ClientCommands.names());
        withoutResponse.removeIf(ProxiedCommandsIT::isAlias);
        try (CommandSession session = new CommandSession(folder)) {
            session.start();
            session.useProxy(program);
            for (String line : ReleasedState.requests("commands.txt")) {
                String name = ClientCommands.nameIn(List.of(line.split(" ")));
                if (name == null || isAlias(name)) {
                    continue;
                }
                CommandSession.Result result = session.run(line);
                assertThat(result.errors())
                        .as(line)
                        .doesNotContain("cannot reach the server", "HTTP status", "nothing at this path");
                // Some lines are wrong on purpose. Only the server sends these codes.
                boolean isRejected = result.errors()
                        .matches(
                                "(?s).*(roster: (not found|invalid argument):|was not found in namespace|is standalone).*");
                if (result.exitCode() == 0 || result.output().startsWith("{") || isRejected) {
                    withoutResponse.remove(name);
                }
            }
        }
        assertThat(withoutResponse).isEmpty();
    }

    /** These would repeat the slow migration. */
    private static boolean isAlias(String name) {
        return name.startsWith("move ");
    }
}
