// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages, help texts, log lines and the console's labels use one standard term for each thing. */
class RetiredWordsTest {

    private static final List<RetiredWord> RETIRED = List.of(
            new RetiredWord("programs?", "application, client or listener"),
            new RetiredWord("(?<!roster )callers?", "consumer, client or user"),
            new RetiredWord("publications?", "registration"),
            new RetiredWord("intents?|leftovers", "desired or confirmed registrations"),
            new RetiredWord("settling", "startup grace"),
            new RetiredWord("mass loss(es)?|loss guard|held losses", "self-preservation"),
            new RetiredWord("held removals?", "suspended evictions"),
            new RetiredWord("stalled readers?|deaf", "slow consumer"),
            new RetiredWord("intake|door(keeper)?", "rate limit, or authorization"),
            new RetiredWord("amendments?", "override"),
            new RetiredWord("greetings?", "handshake"),
            new RetiredWord("the move|send clients", "migration, cut-over"),
            new RetiredWord("mirror(s|ed|ing)?", "replicate, or synchronize"),
            new RetiredWord("durable log", "Raft log"),
            new RetiredWord("cut off", "partitioned"),
            new RetiredWord("withdrawn|takes? itself back|taken back", "rolled back"),
            new RetiredWord("rehears\\w+", "dry run"),
            new RetiredWord("same zone first", "zone-aware routing"),
            new RetiredWord("authority|authorities", "CA"),
            new RetiredWord("canary versions?|beta rules?", "gray version"),
            new RetiredWord("main versions?", "stable version"),
            new RetiredWord("a content(?![ -]type)", "content, or version"),
            new RetiredWord("anybody|nobody", "anonymous, anyone or no one"),
            new RetiredWord("a text(?! file)", "a string"),
            new RetiredWord("(un)?answer(s|ed|ing)?", "response, respond"),
            new RetiredWord("(?<!connection )refus(e|es|ed|al|als|ing)", "reject"),
            new RetiredWord("faults?|mend(s|ed)?", "bug, fix"),
            new RetiredWord("class archives?", "CDS archive"));

    @ParameterizedTest
    @ValueSource(
            strings = {"server/registry", "server", "client-sdk", "client-sdk/spring-boot-starter", "client-sdk/junit"})
    void messagesHaveNoRetiredWord(String module) throws IOException {
        List<Message> messages = Message.inJava(Path.of("..", module, "src/main/java"));

        assertThat(messages).isNotEmpty();
        assertThat(String.join("\n", findings(messages))).isEmpty();
    }

    @Test
    void theConsoleHasNoRetiredWord() throws IOException {
        List<Message> labels = Message.inConsole(Path.of("src/main/resources/ui"));

        assertThat(labels).isNotEmpty();
        assertThat(String.join("\n", findings(labels))).isEmpty();
    }

    @Test
    void releasedNamesAndFixedTextsMayKeepARetiredWord(@TempDir Path sources) throws IOException {
        Files.writeString(sources.resolve("Sample.java"), """
                class Sample {
                    String name = "caller";
                    String option = "Pass --caller, or run roster callers.";
                    // Fixed text: released clients match it.
                    String matched = "the request was refused";
                    String message = "the programs have the content of before";
                }
                """);

        assertThat(findings(Message.inJava(sources)))
                .containsExactly("Sample.java:6: \"programs\" (use: application, client or listener)");
    }

    private static List<String> findings(List<Message> messages) {
        return messages.stream()
                .flatMap(message -> RETIRED.stream().flatMap(word -> word.findIn(message)))
                .toList();
    }

    private record RetiredWord(Pattern pattern, String replacement) {

        /** A word within a name, such as {@code --caller} or {@code roster.mirror}, does not match. */
        RetiredWord(String words, String replacement) {
            this(Pattern.compile("(?i)(?<![\\w./:=-])(?:" + words + ")(?![\\w=-]|\\.\\w)"), replacement);
        }

        Stream<String> findIn(Message message) {
            return pattern.matcher(message.text())
                    .results()
                    .map(found -> "%s: \"%s\" (use: %s)".formatted(message.place(), found.group(), replacement));
        }
    }
}
