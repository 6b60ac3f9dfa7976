// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.TestServer;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The SDK needs Java 17, so applications on Java 8 use a Nacos client. */
@Tag("clients")
class Java8IT {

    private static final Path JDK = ProgramHome.PROGRAMS.resolve("client-programs/java-8/bin");
    private static final String MAIN = "io.roster.it.nacos.Java8Application";

    @TempDir
    static Path classes;

    @BeforeAll
    static void compile() throws InterruptedException {
        TestTools.assumeFile(JDK);
        String source = "src/test/java/" + MAIN.replace('.', '/') + ".java";
        try (ExternalProgram javac = ExternalProgram.start(List.of(
                JDK.resolve("javac").toString(),
                "-cp",
                classPath(NacosVersion.V1_4_8),
                "-d",
                classes.toString(),
                source))) {
            assertThat(javac.awaitEnd(Timeouts.PROCESS)).isTrue();
            assertThat(javac.exitCode()).as("%s", javac).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aNacosClientRegistersSubscribesAndListens(NacosVersion version) {
        try (TestServer server = TestServer.start().openLog();
                RosterClient other = server.client().build();
                ExternalProgram application = start(version, server)) {
            awaitLines(application, "Java 1.8", "registered");
            assertThat(other.getAllInstances("orders")).hasSize(1);

            other.registerInstance("billing", "127.0.0.1", 2);
            other.configs().publish("orders.yaml", "pool: 10");

            awaitLines(application, "billing at 127.0.0.1:2", "pool: 10");
        }
    }

    private static ExternalProgram start(NacosVersion version, TestServer server) {
        return ExternalProgram.start(List.of(
                JDK.resolve("java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + ProgramHome.create(),
                "-cp",
                classPath(version),
                MAIN,
                "127.0.0.1:" + server.port()));
    }

    private static String classPath(NacosVersion version) {
        return classes
                + File.pathSeparator
                + ProgramHome.PROGRAMS.resolve(version.jars()).resolve("*");
    }

    private static void awaitLines(ExternalProgram application, String... lines) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(application.output()).contains(lines));
    }
}
