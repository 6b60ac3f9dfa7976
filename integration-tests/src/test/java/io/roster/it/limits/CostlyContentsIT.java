// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.v1.AppliedConfig;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.SealRequest;
import io.roster.proto.v1.SecretsGrpc;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No content ends a server with a heap of 256 MB, or with that of {@code -Droster.heap}. It prints the processor time
 * that the whole server has used for each request.
 */
@Tag("limits")
class CostlyContentsIT {

    private static final int MAX_CONTENT = 10 << 20;
    private static final ApiToken READER = ApiToken.random();
    private static final ApiToken WRITER = ApiToken.random();

    private static RosterProcess server;
    private static ManagedChannel channel;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        Path users = Files.writeString(folder.resolve("users.json"), """
                {"tokens": [
                  {"name": "reader", "sha256": "%s", "grants": [{"role": "read", "namespace": "*"}]},
                  {"name": "writer", "sha256": "%s", "grants": [{"role": "write", "namespace": "*", "secrets": true}]}
                ]}
                """.formatted(READER.sha256(), WRITER.sha256()));
        Path keys = Files.writeString(folder.resolve("keys"), SecretKeys.newKey());
        server = RosterProcess.startOn(
                RosterProcess.freePorts(),
                Map.of(
                        "_JAVA_OPTIONS",
                        "-XX:TieredStopAtLevel=4 -Xms%1$s -Xmx%1$s"
                                .formatted(System.getProperty("roster.heap", "256m"))),
                "--users",
                users.toString(),
                "--secret-keys",
                keys.toString());
        channel = Grpc.newChannelBuilderForAddress("127.0.0.1", server.grpcPort(), InsecureChannelCredentials.create())
                .maxInboundMessageSize(8 * MAX_CONTENT)
                .build();
    }

    @AfterAll
    static void stop() {
        channel.shutdownNow();
        server.close();
    }

    @AfterEach
    void theServerStillWorks() {
        assertThat(server.output()).noneMatch(line -> line.contains(" ERROR ") || line.contains("out of memory"));
        assertThat(check("a.toml", "a = 1").getCheckedAs()).isEqualTo("toml");
    }

    @ParameterizedTest
    @FieldSource("io.roster.it.limits.CostlyContent#ORDINARY")
    void theLargestOrdinaryContentIsChecked(CostlyContent content) {
        assertThat(outcome(content, () -> describe(check(content.dataId(), content.text("")))))
                .isEqualTo("valid " + content.type());
    }

    @ParameterizedTest
    @FieldSource("io.roster.it.limits.CostlyContent#FOR_PARSERS")
    void aReadersDryRunSaysWhetherItHasCheckedTheContent(CostlyContent content) {
        assertThat(outcome(content, () -> describe(check(content.dataId(), content.text("")))))
                .matches("valid " + content.type() + "|line \\d+, column .*|the syntax was not checked, because .*");
    }

    /** The tree of TOML can be a hundred times as large as its text, so a small content can cost the most. */
    @Test
    void noSizeOfDeepTablesEndsTheServer() {
        CostlyContent tables = new CostlyContent("toml", "deep tables", "", "[k#" + ".a".repeat(900) + "]\n", "");
        for (int bytes : List.of(100_000, 500_000, 1_000_000, 2_500_000, 6_100_000)) {
            assertThat(outcome(tables + ", " + bytes, () -> describe(check(tables.dataId(), tables.text("", bytes)))))
                    .matches("valid toml|the syntax was not checked, because .*");
        }
    }

    @ParameterizedTest
    @FieldSource("io.roster.it.limits.CostlyContent#WITH_SEALED_VALUES")
    void aContentWithSealedValuesIsRejectedOrDeliveredWithinTheLimit(CostlyContent content) {
        String sealed = SecretsGrpc.newBlockingStub(configs(WRITER).getChannel())
                .seal(SealRequest.newBuilder()
                        .setConfig("DEFAULT_GROUP/" + content.dataId())
                        .setValue("correct-horse")
                        .build())
                .getSealed();

        String outcome = outcome("sealed values in " + content, () -> {
            publish(content.dataId(), content.text(sealed));
            return "published";
        });

        if (outcome.equals("published")) {
            var request =
                    GetConfigRequest.newBuilder().setKey(key(content.dataId())).setDecrypt(true);
            ByteString delivered = configs(WRITER).get(request.build()).getContentBytes();
            assertThat(delivered.size()).isLessThanOrEqualTo(MAX_CONTENT);
            assertThat(delivered.toStringUtf8().contains("correct-horse")).isTrue();
        } else {
            assertThat(outcome).containsPattern("bytes after decryption|was stopped, because it needs more");
        }
    }

    static List<CostlyContent> metadata() {
        return Stream.concat(
                        CostlyContent.FOR_PARSERS.stream()
                                .filter(each -> each.type().equals("yaml")),
                        Stream.of(
                                new CostlyContent("yaml", "fields", "metadata:\n- a: a\n", "  k#: a\n", ""),
                                new CostlyContent(
                                        "yaml",
                                        "entries",
                                        "metadata:\n",
                                        "- {group: g, dataId: d#, desc: 中" + "a".repeat(1_100) + "}\n",
                                        "")))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("metadata")
    void theMetadataOfAnArchiveIsRead(CostlyContent content) throws IOException {
        ByteString.Output archive = ByteString.newOutput();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            zip.putNextEntry(new ZipEntry(".metadata.yml"));
            zip.write(content.text("").getBytes(UTF_8));
        }

        assertThat(outcome("metadata in " + content, () -> dryRunOfImport(archive.toByteString())))
                .containsPattern("\\.metadata.yml|was stopped, because it needs more");
    }

    static List<CostlyContent> dumps() {
        String insert = "INSERT INTO config_info (data_id, group_id, content) VALUES ";
        return List.of(
                new CostlyContent("sql", "deep", insert, "(", ";"),
                new CostlyContent("sql", "wide", "INSERT INTO config_info (中", ",c#", ") VALUES (1);"),
                new CostlyContent("sql", "values", insert + "('中'", ",1", ");"),
                new CostlyContent("sql", "rows", insert, "('d#','g','中" + "a".repeat(1_100) + "'),", "('d','g','a');"),
                new CostlyContent(
                        "sql",
                        "updates",
                        insert + "('d','g','中');",
                        "UPDATE config_info SET content=REPLACE(content,'中','中中') WHERE data_id='d';",
                        ""),
                new CostlyContent("sql", "escapes", "SET NAMES utf8mb4;" + insert + "('d','g','中", "\\n''", "');"),
                new CostlyContent(
                        "sql",
                        "copied rows",
                        "COPY config_info (data_id, group_id, content) FROM stdin;\nd\tg\t中",
                        "\t",
                        "\n\\.\n"));
    }

    @ParameterizedTest
    @MethodSource("dumps")
    void aDumpIsRead(CostlyContent content) {
        assertThat(outcome(content, () -> dryRunOfImport(ByteString.copyFromUtf8(content.text("")))))
                .containsPattern("^\\d+ configurations|^archive|was stopped, because it needs more");
    }

    @Test
    void aRepetitiveSearchGetsItsAnswer() throws IOException {
        publish("letters", "a".repeat(10_000_000));
        String route = "GET /nacos/v1/cs/configs?search=blur&dataId=letters&config_detail=" + "a".repeat(6_000) + 'b';
        Duration before = cpuTime();

        Response response = new HttpPort(server.port()).send(READER, route, HttpPort.FORM, ByteString.EMPTY);

        System.out.printf("%6d ms  search%n", cpuTime().minus(before).toMillis());
        assertThat(response.kind()).isEqualTo(Response.Kind.ACCEPTED);
    }

    /** The result of a request, or why the server has rejected it. */
    private static String outcome(Object input, Supplier<String> request) {
        Duration before = cpuTime();
        String outcome;
        try {
            outcome = request.get();
        } catch (StatusRuntimeException rejection) {
            assertThat(rejection.getStatus().getCode())
                    .as("%s%n%s", rejection, server.output())
                    .isIn(Status.Code.INVALID_ARGUMENT, Status.Code.RESOURCE_EXHAUSTED);
            outcome = String.valueOf(rejection.getStatus().getDescription());
        }
        System.out.printf("%6d ms  %s: %.100s%n", cpuTime().minus(before).toMillis(), input, outcome);
        return outcome;
    }

    private static Duration cpuTime() {
        return ProcessHandle.of(server.pid())
                .flatMap(running -> running.info().totalCpuDuration())
                .orElseThrow(() -> new AssertionError("the server has stopped: " + server.output()));
    }

    private static String describe(AppliedConfig checked) {
        return checked.getProblem().isEmpty() ? "valid " + checked.getCheckedAs() : checked.getProblem();
    }

    private static AppliedConfig check(String dataId, String content) {
        return configs(READER)
                .apply(ApplyConfigsRequest.newBuilder()
                        .setOwner("test")
                        .setCheckOnly(true)
                        .addFiles(ConfigFile.newBuilder()
                                .setDataId("checked-" + dataId)
                                .setContent(content))
                        .build())
                .getConfigs(0);
    }

    private static void publish(String dataId, String content) {
        var unused = configs(WRITER)
                .publish(PublishConfigRequest.newBuilder()
                        .setKey(key(dataId))
                        .setContent(content)
                        .setForce(true)
                        .build());
    }

    private static String dryRunOfImport(ByteString file) {
        var request = ImportConfigsRequest.newBuilder().setArchive(file).setCheckOnly(true);
        return configs(WRITER).import_(request.build()).getConfigsCount() + " configurations";
    }

    private static ConfigKey key(String dataId) {
        return ConfigKey.newBuilder().setDataId(dataId).build();
    }

    private static ConfigGrpc.ConfigBlockingStub configs(ApiToken token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token.secret());
        return ConfigGrpc.newBlockingStub(channel).withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
