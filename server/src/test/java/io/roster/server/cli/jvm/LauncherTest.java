// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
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
    @ValueSource(strings = {"", "-Xmx614m", "-XX:ActiveProcessorCount=1", "-XX:+UseG1GC", "-Dmail=ops@example.com"})
    void aServerGetsG1AndLimitedGrowth(String option) throws Exception {
        assertThat(options("JAVA_OPTS", "-Xmx1g " + option)).contains("-XX:+UseG1GC", LIMITED_GROWTH);
    }

    @ParameterizedTest
    @CsvSource({"-Xmx512m,128", "-Xmx1g,256", "-Xmx8g,256"})
    void theYoungGenerationMayTakeAQuarterOfTheHeapUpToALimit(String heap, int mib) throws Exception {
        assertThat(options("JAVA_OPTS", heap)).contains("-XX:MaxNewSize=" + (mib << 20));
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
    @CsvSource({
        "JAVA_OPTS,-Xmx128m",
        "JAVA_TOOL_OPTIONS,-Xmx32m",
        "JAVA_OPTS,-XX:MaxRAMPercentage=0.001",
        "JAVA_OPTS,-XX:ErgoHeapSizeLimit=128m",
        "JAVA_OPTS,-mx128m",
        "JAVA_TOOL_OPTIONS,\"-Xmx128m\"",
        "JDK_JAVA_OPTIONS,-Da=b '-Xmx128m'"
    })
    void aSmallHeapIsLeftToTheJvm(String variable, String size) throws Exception {
        assertThat(run(Map.of(variable, size), "server"))
                .contains("-Xlog:disable")
                .noneMatch(option -> option.matches("-XX:(.Use.*GC|G1.*|MaxNewSize.*)"));
    }

    @Test
    void theLargestHeapStaysThatOfTheJvm() throws Exception {
        assertThat(run(Map.of(), "server"))
                .contains("-Xlog:disable")
                .noneMatch(option -> option.matches("-Xmx.*|-XX:(MaxHeapSize|MaxRAM).*"));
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
        assertThat(run(Map.of(variable, collector), "status"))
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

        assertThat(run(variables, "status")).contains("-XX:+UseG1GC");
    }

    /** OpenJ9 would warn of the launcher's options before the server can reject it. */
    @Test
    void aServerIsNotStartedWithOpenJ9() throws Exception {
        Path java = Files.createDirectories(home.resolve("semeru/bin")).resolve("java");
        assertThat(Files.writeString(java, "#!/bin/sh\n").toFile().setExecutable(true))
                .isTrue();
        Files.writeString(home.resolve("semeru/release"), "JAVA_VERSION=\"21.0.8\"\nJVM_VARIANT=\"Openj9\"\n");
        Map<String, String> semeru = Map.of("JAVA_HOME", home.resolve("semeru").toString());

        assertThat(start(semeru, "server").waitFor()).isEqualTo(1);
        assertThat(home.resolve("errors")).content().hasLineCount(1).contains("OpenJ9", "HotSpot");
        assertThat(start(semeru, "status").waitFor()).isZero();
    }

    /** The main class of the jar. */
    static final class PrintOptions {
        private PrintOptions() {}

        public static void main(String[] args) {
            ManagementFactory.getRuntimeMXBean().getInputArguments().forEach(System.out::println);
        }
    }

    /** The flags of a server's JVM, with those that the JVM has chosen. */
    private List<String> options(String variable, String value) throws IOException, InterruptedException {
        Map<String, String> variables = new HashMap<>(Map.of(variable, value));
        variables.merge("JAVA_OPTS", " -XX:+PrintCommandLineFlags -version", String::concat);
        return run(variables, "server");
    }

    /** The options that the JVM is given. */
    private List<String> run(Map<String, String> variables, String command) throws IOException, InterruptedException {
        Process process = start(variables, command);
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor())
                .as("%s%s", output, Files.readString(home.resolve("errors")))
                .isZero();
        return List.of(output.split("\\s+", -1));
    }

    private Process start(Map<String, String> variables, String command) throws IOException {
        ProcessBuilder launcher = new ProcessBuilder("sh", "roster", command)
                .directory(home.toFile())
                .redirectError(home.resolve("errors").toFile());
        Map<String, String> environment = launcher.environment();
        VARIABLES.forEach(environment::remove);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.putAll(variables);
        return launcher.start();
    }
}
