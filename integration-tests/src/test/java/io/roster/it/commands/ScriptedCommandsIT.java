// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.client.RosterClient;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The command line as cron runs it: without a terminal and in the C locale. */
@EnabledOnOs(OS.LINUX)
@Tag("commands")
class ScriptedCommandsIT {

    @AutoClose
    private static final TestServer SERVER = TestServer.start();

    @TempDir
    private Path folder;

    @Test
    void argumentsAndFileNamesKeepTheirCharacters() throws IOException {
        assertThat(output("""
                echo 'a: 1' > 订单.yaml
                roster config put a.yaml 订单.yaml -m 调整超时
                rm 订单.yaml
                echo 'a: 2' | "$JAVA_HOME/bin/java" -jar "$JAR" config put a.yaml -m größer
                roster config history a.yaml
                """)).contains("调整超时", "größer");
    }

    @Test
    void anArgumentInAnotherEncodingIsRejected() throws IOException {
        assertThat(output("echo b | roster config put b -m $'gr\\xf6\\xdfer'; echo exit $?"))
                .contains("cannot be decoded", "exit 2");
    }

    @Test
    void lostOutputIsAnErrorUnlessItsReaderHasLeft() throws IOException {
        assertThat(output("""
                roster namespace list > /dev/full; echo full $?
                roster namespace list | true; echo pipe ${PIPESTATUS[0]}
                """)).isEqualTo("roster: the output could not be written completely\nfull 1\npipe 0\n");
    }

    @Test
    void valuesAreReadAsPeopleAndEditorsWriteThem() throws IOException {
        assertThat(output("""
                printf '\\xef\\xbb\\xbftoken' > token
                roster service set orders --slow-start '1 min 30 s' --same-zone OFF \\
                  --addresses 127.17.0.0/16=Connection --token-file token
                roster drain orders 127.0.0.1:1 --timeout 10s; echo exit $?
                """)).contains("90s", "127.17.0.0/16=connection", "was not found", "exit 1");
    }

    /** The program {@code script} gives a command a terminal. */
    @Test
    void onlyATerminalIsAskedBeforeANamespaceInUseIsDeleted() throws IOException {
        try (RosterClient client = SERVER.client().namespace("kid").build()) {
            client.subscribe("orders", event -> {});
            assertThat(output("""
                    roster namespace create kid
                    echo | script -qec 'roster namespace delete kid' /dev/null; echo declined $?
                    echo y | script -qec 'roster namespace delete kid' /dev/null; echo confirmed $?
                    roster namespace create kid
                    echo n | roster namespace delete kid; echo unasked $?
                    """))
                    .containsSubsequence(
                            "service orders",
                            "[y/N]",
                            "declined 1",
                            "[y/N]",
                            "confirmed 0",
                            "service orders",
                            "unasked 0");
        }
    }

    private String output(String script) throws IOException {
        Path jar = Path.of(System.getProperty("roster.server.jar")).toAbsolutePath();
        ProcessBuilder bash = new ProcessBuilder(
                        "bash",
                        Files.writeString(folder.resolve("script"), script).toString())
                .directory(folder.toFile())
                .redirectErrorStream(true);
        bash.environment().put("LC_ALL", "C");
        bash.environment().put("JAR", jar.toString());
        bash.environment().put("JAVA_HOME", System.getProperty("java.home"));
        bash.environment().put("XDG_CACHE_HOME", "/dev/null");
        bash.environment().put("PATH", jar.getParent() + ":" + System.getenv("PATH"));
        bash.environment().put("ROSTER_SERVER", "127.0.0.1:" + SERVER.port());
        return new String(bash.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
