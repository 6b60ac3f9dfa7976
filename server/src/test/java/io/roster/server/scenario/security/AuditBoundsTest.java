// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.proto.v1.AuditEvent;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.ExportConfigsRequest;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.fixture.Archives;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How much of the audit log one request takes, and from which budget. */
@Tag("security")
class AuditBoundsTest extends Sites {
    private static final int MAX_BYTES = 128 << 10;

    /** Their names alone are more than a request may write. */
    private static final int CONFIGS = 600;

    private static String name(int number) {
        return "g".repeat(128) + '/' + "d".repeat(250) + (100_000 + number);
    }

    private static void importAll(Site site, String content) throws IOException {
        byte[] archive = Archives.zip(IntStream.range(0, CONFIGS)
                .boxed()
                .flatMap(i -> Stream.of(name(i), content))
                .toArray(String[]::new));
        site.configs()
                .import_(ImportConfigsRequest.newBuilder()
                        .setArchive(ByteString.copyFrom(archive))
                        .build());
    }

    private static List<AuditEvent> search(Site site, AuditEvent.Kind kind, String text) {
        return site.operator()
                .listAuditEvents(ListAuditEventsRequest.newBuilder()
                        .setKind(kind)
                        .setText(text)
                        .setPageSize(1_000)
                        .build())
                .getEventsList();
    }

    /** The size of the numbered files with a name. */
    private long bytes(String name) {
        return Arrays.stream(Objects.requireNonNull(
                        folder.resolve("data/audit").toFile().listFiles()))
                .filter(file -> file.getName().matches(name + "-\\d+\\.jsonl"))
                .mapToLong(File::length)
                .sum();
    }

    @Test
    void aRejectedImportIsOneShortEventAmongTheDenials() throws IOException {
        try (Site site = site("data")) {
            assertThatThrownBy(() -> importAll(site, "roster-sealed.v1.x")).hasMessageStartingWith("INVALID_ARGUMENT");
        }

        assertThat(bytes("changes.*")).isZero();
        assertThat(bytes("denied")).isLessThan(2_000);
        Site site = site("data");
        assertThat(search(site, AuditEvent.Kind.KIND_DENIED, "")).isEmpty();
        assertThat(search(site, AuditEvent.Kind.KIND_CHANGE, ""))
                .singleElement()
                .satisfies(event -> {
                    assertThat(event.getRefused()).isFalse();
                    assertThat(event.getTarget()).isEqualTo(CONFIGS + " configurations in public");
                    assertThat(event.getDetail())
                            .startsWith("publish public/ggg")
                            .endsWith("and " + (CONFIGS - 1) + " more");
                });
    }

    @Test
    void anImportTakesOneEventOfTheChangesAndAnExportNoneOfTheLogins() throws IOException {
        try (Site site = site("data")) {
            importAll(site, "a");
            site.configs().export(ExportConfigsRequest.getDefaultInstance());
        }

        assertThat(bytes("changes")).isLessThan(2_000);
        assertThat(bytes("changes.*")).isLessThan(MAX_BYTES);
        assertThat(bytes("access")).isZero();
        assertThat(bytes("access.*")).isLessThan(MAX_BYTES);
        Site site = site("data");
        for (AuditEvent.Kind kind : List.of(AuditEvent.Kind.KIND_CHANGE, AuditEvent.Kind.KIND_ACCESS)) {
            assertThat(search(site, kind, name(100))).hasSize(1);
            List<AuditEvent> events = search(site, kind, "");
            long named = events.stream()
                    .flatMap(event -> Arrays.stream(event.getDetail().split(", ", -1)))
                    .filter(part -> part.contains("public/"))
                    .count();
            assertThat(events.get(0).getDetail()).endsWith("and " + (CONFIGS - named) + " more");
        }
    }

    @Test
    void aWatchOfManySecretsSaysThatItsDecryptionsAreNotAllRecorded() throws IOException {
        ApiToken token = ApiToken.random();
        String key = SecretKeys.newKey();
        Path users =
                new UsersText().token(token, "operator", "operate * +secrets").in(folder.resolve("users.json"));
        Path keys = Files.writeString(folder.resolve("keys"), key);
        try (Site site = site("data", Map.of(Setting.USERS, users, Setting.SECRET_KEYS, keys))
                .as(token)) {
            importAll(
                    site,
                    SecretKeys.parse(key)
                            .seal("hidden", new SecretScope("public", "", true))
                            .text());
            Iterator<ConfigEvent> events = site.configs()
                    .watch(WatchConfigsRequest.newBuilder()
                            .addSelectors(ConfigSelector.newBuilder()
                                    .setGroup("g".repeat(128))
                                    .setPrefix(true))
                            .setDecrypt(true)
                            .build());
            for (int i = 0; i < CONFIGS; i++) {
                assertThat(events.next().toString()).contains("hidden");
            }

            assertThat(search(site, AuditEvent.Kind.KIND_ACCESS, "Secrets.Decrypt further"))
                    .isNotEmpty();
        }

        assertThat(bytes("access.*")).isLessThan(MAX_BYTES);
    }
}
