// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.config.archive.DumpTarget;
import io.roster.server.config.archive.ZipTarget;
import io.roster.server.config.secret.SealedValueTarget;
import io.roster.server.config.secret.SubstitutionTarget;
import io.roster.server.property.Property;
import io.roster.server.protocol.dns.DnsTarget;
import io.roster.server.protocol.nacos.grpc.NacosJsonTarget;
import io.roster.server.protocol.nacos.grpc.PayloadTarget;
import io.roster.server.protocol.roster.registry.RegistrationTarget;
import io.roster.server.transport.http.FormTarget;
import io.roster.server.transport.http.MultipartTarget;
import io.roster.server.transport.netty.ProxyTarget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fuzzes the parsers of this project, guided by coverage. {@code -Droster.fuzz=DUMP} selects one of them. */
@Tag("limits")
@EnabledOnOs({OS.LINUX, OS.MAC})
class ParserFuzzTest {

    private static final int RUNS = 20_000;
    private static final int LONG_RUNS = Integer.getInteger("roster.fuzz.runs", 200_000);

    /** A target that reaches less of its parser has outdated seeds. Most of the rest are limits of large input. */
    private static final int MIN_COVERAGE_PERCENT = 50;

    @SuppressWarnings("ImmutableEnumChecker") // Neither field changes.
    enum Parser {
        DUMP(DumpTarget::new, "SqlTokens", "SqlEscapes", "CopyLines", "DumpStatements", "DumpRows"),
        ZIP(ZipTarget::new, "ZipEntries", "ArchiveReader"),
        FORM(FormTarget::new, "FormDecoder"),
        MULTIPART(MultipartTarget::new, "Multipart"),
        NACOS_JSON(NacosJsonTarget::new, "JsonReader", "ConfigBody", "InstanceBody"),
        NACOS_PAYLOAD(PayloadTarget::new, "InboundPayload"),
        REGISTRATION(RegistrationTarget::new, "RegisterParser"),
        PROXY(ProxyTarget::new, "ProxyHeader"),
        DNS(DnsTarget::new, "DnsQuery", "DnsZones", "AnswerWriter"),
        SEALED_VALUE(SealedValueTarget::new, "SealedValue"),
        SUBSTITUTION(SubstitutionTarget::new, "Substitution", "YamlSubstitution");

        private final Supplier<FuzzTarget> target;

        /** The source files that the target must reach. */
        private final List<String> files;

        Parser(Supplier<FuzzTarget> target, String... files) {
            this.target = target;
            this.files = List.of(files);
        }
    }

    static Stream<Parser> parsers() {
        return Stream.of(Parser.values())
                .filter(parser -> parser.name().matches(System.getProperty("roster.fuzz", ".*")));
    }

    @ParameterizedTest
    @MethodSource("parsers")
    void eachInputIsReadCorrectlyOrRejected(Parser parser, @TempDir Path directory) throws Exception {
        fuzz(parser, RUNS, directory);
    }

    @Tag("nightly")
    @Timeout(value = Jazzer.MAX_MINUTES, unit = TimeUnit.MINUTES)
    @ParameterizedTest
    @MethodSource("parsers")
    void alsoInALongRun(Parser parser, @TempDir Path directory) throws Exception {
        fuzz(parser, LONG_RUNS, directory);
    }

    private static void fuzz(Parser parser, int runs, Path directory) throws Exception {
        Jazzer jazzer = new Jazzer(directory);

        jazzer.fuzz(parser.target.get(), Property.firstSeed(), runs);

        Map<String, Integer> coverage = new TreeMap<>();
        for (String file : parser.files) {
            coverage.put(file, jazzer.coverage(file));
        }
        System.out.println("branches reached in " + runs + " runs, in percent: " + coverage);
        assertThat(coverage)
                .allSatisfy(
                        (file, percent) -> assertThat(percent).as(file).isGreaterThanOrEqualTo(MIN_COVERAGE_PERCENT));
    }
}
