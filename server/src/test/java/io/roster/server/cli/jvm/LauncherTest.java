// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The options that a real JVM ends up with when the script {@code roster} starts a server or a command. */
@DisabledOnOs(OS.WINDOWS)
@SuppressWarnings("NullAway.Init") // JUnit sets the field.
class LauncherTest {

    private static final List<String> VARIABLES =
            List.of("JAVA_OPTS", "JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS");
    private static final String LIMITED_GROWTH = "-XX:G1ExpandByPercentOfAvailable=0";

    @TempDir
    private Path home;

    @BeforeEach
    void install() throws IOException {
        Files.copy(Path.of("src/main/scripts/roster"), home.resolve("roster"));
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, PrintOptions.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                PrintOptions.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toString());
        new JarOutputStream(Files.newOutputStream(home.resolve("roster-server.jar")), manifest).close();
        Files.createFile(home.resolve("roster-server.jsa"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "-XX:MaxRAM=1g -XX:MaxRAMPercentage=60",
                "-XX:ActiveProcessorCount=1",
                "-XX:+UseG1GC",
                "-Dmail=ops@example.com"
            })
    void aServerGetsG1AndLimitedGrowth(String option) throws Exception {
        assertThat(options("JAVA_OPTS", "-XX:MaxRAM=4g " + option)).contains("-XX:+UseG1GC", LIMITED_GROWTH);
    }

    @ParameterizedTest
    @FieldSource("VARIABLES")
    void theUsersChoiceWinsInEachVariable(String variable) throws Exception {
        assertThat(options(variable, "-XX:+UseParallelGC -XX:C1MaxInlineSize=20"))
                .contains("-XX:+UseParallelGC", "-XX:C1MaxInlineSize=20")
                .doesNotContain("-XX:+UseG1GC", LIMITED_GROWTH);
        assertThat(options(variable, "-Xmx1g -Xmn128m"))
                .contains("-XX:+UseG1GC", "-XX:MaxNewSize=" + (128 << 20))
                .doesNotContain(LIMITED_GROWTH);
    }

    @ParameterizedTest
    @CsvSource({"JAVA_OPTS,@options", "JDK_JAVA_OPTIONS,\"@options\"", "JAVA_TOOL_OPTIONS,-XX:VMOptionsFile=options"})
    void aCollectorInAFileWins(String variable, String option) throws Exception {
        Files.writeString(home.resolve("options"), "-XX:+UseSerialGC");

        assertThat(options(variable, option)).contains("-XX:+UseSerialGC");
    }

    @ParameterizedTest
    @CsvSource({"JAVA_OPTS,-XX:MaxRAM=512m", "JAVA_TOOL_OPTIONS,-Xmx32m"})
    void aSmallHeapIsLeftToTheJvm(String variable, String size) throws Exception {
        assertThat(options(variable, size + " -XX:ActiveProcessorCount=1"))
                .contains("-XX:+UseSerialGC")
                .doesNotContain(LIMITED_GROWTH);
    }

    @Test
    void theLargestHeapStaysThatOfTheJvm() throws Exception {
        assertThat(options("JAVA_OPTS", "-XX:MaxRAM=2g")).contains("-XX:MaxHeapSize=" + (512 << 20));
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_TOOL_OPTIONS,-XX:+UseSerialGC",
        "JAVA_TOOL_OPTIONS,-XX:+UseParallelGC",
        "JAVA_TOOL_OPTIONS,-XX:+UseZGC",
        "JDK_JAVA_OPTIONS,-XX:+UseSerialGC",
        "_JAVA_OPTIONS,-XX:+UseParallelGC"
    })
    void aCommandStartsWithTheCollectorOfTheEnvironment(String variable, String collector) throws Exception {
        assertThat(run("status", Map.of(variable, collector)))
                .contains(collector)
                .doesNotContain("-XX:+UseG1GC");
    }

    @Test
    void aVersionManagerIsStartedUnderTheNameJava() throws Exception {
        Path manager = Files.writeString(home.resolve("manager"), "#!/bin/sh\nexec \"$JDK/bin/${0##*/}\" \"$@\"\n");
        assertThat(manager.toFile().setExecutable(true)).isTrue();
        Files.createSymbolicLink(home.resolve("java"), manager);
        Map<String, String> variables = Map.of(
                "JAVA_HOME", "", "JDK", System.getProperty("java.home"), "PATH", home + ":" + System.getenv("PATH"));

        assertThat(run("status", variables)).contains("-XX:+UseG1GC");
    }

    /** The main class of the jar. */
    static final class PrintOptions {
        private PrintOptions() {}

        public static void main(String[] args) {
            ManagementFactory.getRuntimeMXBean().getInputArguments().forEach(System.out::println);
        }
    }

    private List<String> options(String variable, String value) throws IOException, InterruptedException {
        return run("server", Map.of(variable, value));
    }

    private List<String> run(String command, Map<String, String> variables) throws IOException, InterruptedException {
        ProcessBuilder launcher = new ProcessBuilder("sh", "roster", command)
                .directory(home.toFile())
                .redirectError(home.resolve("errors").toFile());
        Map<String, String> environment = launcher.environment();
        VARIABLES.forEach(environment::remove);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.putAll(variables);
        environment.merge("JAVA_OPTS", " -XX:+PrintCommandLineFlags -version", String::concat);
        Process process = launcher.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("%s%s", output, Files.readString(home.resolve("errors")))
                .isZero();
        return List.of(output.split("\\s+", -1));
    }
}
