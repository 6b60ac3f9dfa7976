// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.sdk.SdkTour;
import io.roster.it.fixture.server.TestServer;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The libraries on the module path. */
@Tag("frameworks")
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class SdkModulesIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"client", "client-shaded", "proto", "spring-boot-starter", "junit"})
    void aRenamedJarHasTheModuleNameThatEarlierReleasesGotFromTheirFileName(String name) throws IOException {
        Path jar = Packages.FOLDER.resolve(
                "maven/io/roster/roster-%1$s/%2$s/roster-%1$s-%2$s.jar".formatted(name, Packages.VERSION));

        assertThat(ModuleFinder.of(Files.copy(jar, folder.resolve("renamed.jar")))
                        .findAll())
                .extracting(module -> module.descriptor().name())
                .containsExactly("roster." + name.replace('-', '.'));
    }

    @ParameterizedTest
    @CsvSource({"boot-4.2, roster.client", "shaded, roster.client.shaded"})
    void aModuleRunsWithTheSdk(String libraries, String module) throws Exception {
        String jars = SdkTour.path(SdkTour.jars(libraries));
        Path classes = folder.resolve("classes");
        Path descriptor =
                Files.writeString(folder.resolve("module-info.java"), "module orders { requires " + module + "; }");
        Path main = Files.writeString(folder.resolve("Main.java"), """
            package orders;

            public class Main {
                public static void main(String[] args) {
                    try (var client = io.roster.client.RosterClient.builder()
                            .servers(args[0]).timeout(java.time.Duration.ofMinutes(3)).build()) {
                        client.registerInstance("orders", "127.0.0.8", 80);
                        System.out.println("instances: " + client.getAllInstances("orders").size());
                    }
                }
            }
            """);
        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages, true);
        int exitCode = ToolProvider.findFirst("javac")
                .orElseThrow()
                .run(out, out, "-p", jars, "-d", classes.toString(), descriptor.toString(), main.toString());
        assertThat(exitCode).as("%s", messages).isZero();

        try (TestServer server = TestServer.start("--startup-grace=0");
                ExternalProgram program = ExternalProgram.start(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:TieredStopAtLevel=1",
                        "--module-path=" + jars + File.pathSeparator + classes,
                        "--add-modules=ALL-MODULE-PATH",
                        "--module=orders/orders.Main",
                        "127.0.0.1:" + server.grpcPort()))) {
            assertThat(program.awaitEnd(Timeouts.PROCESS)).as("%s", program).isTrue();
            assertThat(program.output()).contains("instances: 1");
        }
    }
}
