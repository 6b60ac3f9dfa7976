// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the fuzzer Jazzer in a child process, because it instruments classes and ends its JVM.
 *
 * @param directory gets the corpus, the output and the reports
 */
record Jazzer(Path directory) {

    static final String CORPUS = "corpus";
    static final String COVERAGE = "coverage";
    static final int MAX_MINUTES = 30;

    private static final String SANITIZERS = "com.code_intelligence.jazzer.sanitizers.";

    /** These steer the input towards host names, commands and files. No parser here uses any, so all of them are off. */
    private static final String DISABLED = Stream.of(
                    "BigDecimal",
                    "ClojureLangHooks",
                    "Deserialization",
                    "ExpressionLanguageInjection",
                    "FilePathTraversal",
                    "LdapInjection",
                    "NamingContextLookup",
                    "OsCommandInjection",
                    "ReflectiveCall",
                    "RegexInjection",
                    "RegexRoadblocks",
                    "ScriptEngineInjection",
                    "ServerSideRequestForgery",
                    "SqlInjection",
                    "TemplateInjection",
                    "UnsafeSanitizer",
                    "XPathInjection",
                    "XmlParserSsrfGuidance")
            .map(name -> SANITIZERS + name)
            .collect(Collectors.joining(":"));

    private static final int MAX_INPUT_BYTES = 2_048;
    private static final int MAX_SECONDS_PER_INPUT = 60;
    private static final int SHOWN_CHARACTERS = 8_000;

    /** Fails with the end of Jazzer's output, which has the input in base64, if the target fails. */
    void fuzz(FuzzTarget target, long seed, int runs) throws Exception {
        Path corpus = Files.createDirectory(directory.resolve(CORPUS));
        List<byte[]> seeds = target.seeds();
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(corpus.resolve("seed-" + i), seeds.get(i));
        }
        String instrumented =
                target.packages().stream().map(name -> name + ".*").collect(Collectors.joining(":"));
        Path log = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-ea",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:+EnableDynamicAgentLoading",
                        "-Djava.io.tmpdir=" + directory,
                        "-cp",
                        System.getProperty("java.class.path"),
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + JazzerEntry.class.getName(),
                        "--target_args=" + target.getClass().getName(),
                        "--mutator_framework=false",
                        "--instrumentation_includes=" + instrumented,
                        "--custom_hook_includes=" + instrumented,
                        "--disabled_hooks=" + DISABLED,
                        // It has 32 bits, and 0 would let libFuzzer choose one.
                        "-seed=" + (1 + Math.floorMod(seed - 1, Integer.MAX_VALUE)),
                        "-runs=" + runs,
                        "-max_len=" + MAX_INPUT_BYTES,
                        "-timeout=" + MAX_SECONDS_PER_INPUT,
                        "-reload=0",
                        corpus.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor(MAX_MINUTES, TimeUnit.MINUTES))
                    .as("Jazzer has ended")
                    .isTrue();
        } finally {
            process.destroyForcibly();
        }
        String output = Files.readString(log, StandardCharsets.ISO_8859_1);
        int start = Math.max(output.indexOf("== Java Exception"), output.length() - SHOWN_CHARACTERS);
        assertThat(process.exitValue())
                .as("with -Droster.seed=%d: %s", seed, output.substring(Math.max(0, start)))
                .isZero();
        assertThat(output).contains("Done " + runs + " runs").doesNotContain("hooks from " + SANITIZERS);
    }

    /** The share of a source file's branches that the last run has reached, in percent. */
    int coverage(String file) throws IOException {
        String report = Files.readString(directory.resolve(COVERAGE));
        Matcher branches = Pattern.compile("(?m)^" + Pattern.quote(file) + "\\.java: (\\d+)/(\\d+)")
                .matcher(report);
        assertThat(branches.find(report.indexOf("Branch coverage:")))
                .as("%s is in the report", file)
                .isTrue();
        return 100 * Integer.parseInt(branches.group(1)) / Integer.parseInt(branches.group(2));
    }
}
