// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cli.command.config.DeliveryText;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.LoginRevoker;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    /** Runs a printed command, which must succeed. */
    private static String run(Site site, List<String> printed) {
        List<String> words = new ArrayList<>(printed);
        words.add(1, "--server=127.0.0.1:" + site.port());
        StringWriter output = new StringWriter();
        PrintWriter out = new PrintWriter(output);
        assertThat(ClientCommands.run(words.get(0), words, out, out))
                .as("%s", output)
                .isZero();
        return output.toString();
    }

    @ParameterizedTest
    @CsvSource({"--server=127.0.0.1:1, PAY, east", "-x, --json, -nx", "orders, -g, --help"})
    void namesThatLookLikeOptionsStayNames(String name, String group, String cluster) throws IOException {
        Site site = site("one");
        ServiceRef service =
                ServiceRef.newBuilder().setName(name).setGroup(group).build();
        site.registry()
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(service)
                        .setInstance(Site.instance(1).setCluster(cluster))
                        .build());
        List<String> scope = List.of("--group=" + group, "--cluster=" + cluster);
        List<String> instance = List.of("--", name, "127.0.0.9:1");

        for (List<List<String>> change : List.of(
                List.of(List.of("drain"), scope, instance),
                List.of(List.of("override", "--weight=0"), scope, instance),
                List.of(List.of("drain", "--force", "--ip=127.0.0.9"), scope))) {
            String output = run(site, change.stream().flatMap(List::stream).toList());
            run(site, pasted(output, "To undo it: "));

            assertThat(site.registry()
                            .listInstances(ListInstancesRequest.newBuilder()
                                    .setService(service)
                                    .build())
                            .getInstancesList())
                    .extracting(Instance::getWeight)
                    .containsExactly(1.0);
        }
    }

    @Test
    void usersAndConfigurationsThatLookLikeOptionsStayNames() throws IOException {
        assertThat(pasted(LoginRevoker.afterPasswordChange("-x"), "streams with: "))
                .containsExactly("user", "revoke", "--", "-x");
        assertThat(DeliveryText.name(Site.config("dev/-x"))).isEqualTo("-n dev -- -x");
    }
}
