// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.LoginRevoker;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shell passes on the names in a printed command as they are. */
@EnabledOnOs({OS.LINUX, OS.MAC})
class PastedCommandsTest extends Sites {

    /** The arguments with which a shell would start the command that follows a text. */
    private static List<String> pasted(String output, String before) throws IOException {
        String line =
                output.lines().filter(each -> each.contains(before)).findFirst().orElseThrow();
        String script =
                "roster() { printf '%s\\n' \"$@\"; }; " + line.substring(line.indexOf(before) + before.length());
        Process shell =
                new ProcessBuilder("sh", "-c", script).redirectErrorStream(true).start();
        return new String(shell.getInputStream().readAllBytes(), UTF_8).lines().toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cart;pwd;", "Orders$Api", "it's", "a#b*"})
    void theCommandThatUndoesAChangeNamesTheSameInstance(String name) throws IOException {
        Site site = site("one");
        site.registry()
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(ServiceRef.newBuilder().setName(name).setGroup("PAY"))
                        .setInstance(Site.instance(1))
                        .build());
        String address = "127.0.0.9:1";

        assertThat(pasted(site.roster("drain", name, "-g", "PAY", address, "--force"), "To undo it: "))
                .containsExactly("undrain", name, "-g", "PAY", address);
        assertThat(pasted(site.roster("override", name, "-g", "PAY", address, "--weight", "2"), "To undo it: "))
                .startsWith("override", name, "-g", "PAY", address);
        assertThat(pasted(site.roster("drain", "--app", name, "--force"), "To undo it: "))
                .containsExactly("undrain", "--app", name);
        assertThat(pasted(LoginRevoker.afterPasswordChange(name), "streams with: "))
                .containsExactly("user", "revoke", name);
    }
}
