// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Document;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One process of an example client, started with the command of the manual. */
final class Greeter implements AutoCloseable {

    enum Language {
        GO,
        PYTHON
    }

    private static final String REGISTERED = " registered ";

    private final ExternalProgram program;

    /** The variables are its input, such as {@code ROSTER_SERVER=127.0.0.1:8848}. */
    Greeter(Language language, String... variables) {
        Path folder =
                Document.ROOT.resolve("client-sdk/examples/" + language.name().toLowerCase(Locale.ROOT));
        TestTools.assumeFile(folder.resolve("target/roster"));
        // Go's module cache is in the real home directory.
        List<String> command = new ArrayList<>(List.of("env", "HOME=" + System.getenv("HOME")));
        command.addAll(List.of(variables));
        command.add(folder.resolve("run").toString());
        program = ExternalProgram.start(command);
    }

    /** Waits until it has registered. */
    String address() {
        await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted(line -> line.contains(REGISTERED)));
        return linesWith(REGISTERED).get(0).split(REGISTERED, -1)[1];
    }

    /** Waits for a later second in which exactly these instances have responded, all with this greeting. */
    void awaitGreetings(String greeting, String... addresses) {
        int earlier = program.output().size();
        String expected = Stream.of(addresses)
                .sorted()
                .map(address -> address + " said " + greeting)
                .collect(Collectors.joining(", "));
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(program.output().stream()
                                .skip(earlier + 1L)
                                .map(line -> line.replaceAll("^\\S+ \\S+ | \\(\\d+\\)", "")))
                        .as("%s", program)
                        .contains(expected));
    }

    void awaitRegistrations(int count) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() ->
                        assertThat(linesWith(REGISTERED)).as("%s", program).hasSizeGreaterThanOrEqualTo(count));
    }

    void stopGracefully() throws InterruptedException {
        program.stop();
        assertThat(exitCode()).as("%s", program).isZero();
        assertThat(linesWith("deregistered, and all subscribers know it"))
                .as("%s", program)
                .isNotEmpty();
        assertThat(linesWith("the shutdown is incomplete")).as("%s", program).isEmpty();
    }

    int exitCode() throws InterruptedException {
        assertThat(program.awaitEnd(Timeouts.PROCESS)).as("%s", program).isTrue();
        return program.exitCode();
    }

    /** Failed calls, seconds without an instance after the first response, and diffs that did not fit. */
    List<String> faults() {
        return program.output().stream()
                .dropWhile(line -> !line.contains(" said ") && !line.contains(" a call of "))
                .filter(line -> line.matches(".* (a call of .* failed|a diff does not fit|no responses).*"))
                .toList();
    }

    List<String> linesWith(String text) {
        return program.output().stream().filter(line -> line.contains(text)).toList();
    }

    @Override
    public void close() {
        program.close();
    }
}
