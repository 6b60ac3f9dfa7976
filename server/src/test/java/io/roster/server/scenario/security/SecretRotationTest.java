// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.GetSecretsStatusRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.MemberKeys;
import io.roster.proto.v1.ResealRequest;
import io.roster.proto.v1.ResealResponse;
import io.roster.proto.v1.ResealValueRequest;
import io.roster.proto.v1.RollbackConfigRequest;
import io.roster.proto.v1.SealRequest;
import io.roster.proto.v1.SecretKeyUse;
import io.roster.proto.v1.SecretsGrpc;
import io.roster.proto.v1.SecretsStatus;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.config.secret.SealedValue;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.Site;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sealing, the key file and its rotation. */
@Tag("security")
@Tag("gate")
class SecretRotationTest extends SecretSites {

    private final String nextKey = SecretKeys.newKey();

    @Test
    void afterAResealOnlyTheHistoryNeedsTheOldKey() throws Exception {
        long former = site.history(NAME).getVersions(0).getRevision();
        site.configs()
                .publish(Site.publication(NAME, sealed("gray"))
                        .setGray("blue")
                        .setRule(GrayRule.newBuilder().setTag("blue"))
                        .build());
        String shared = secrets()
                .seal(SealRequest.newBuilder()
                        .setPrefix("DEFAULT_GROUP/git*")
                        .setValue("shared")
                        .build())
                .getSealed();
        apply(shared);
        restartWith(nextKey + "\n" + firstKey);

        ResealResponse planned =
                secrets().reseal(ResealRequest.newBuilder().setCheckOnly(true).build());
        assertThat(status().getKeys(1).getCurrentVersions()).isEqualTo(3);
        assertThat(planned.getResealedCount()).isEqualTo(2);
        assertThat(planned.getSkipped(0).getProblem()).contains("managed from files");
        assertThat(secrets().reseal(ResealRequest.getDefaultInstance())).isEqualTo(planned);
        ResealValueRequest value =
                ResealValueRequest.newBuilder().setSealed(shared).build();
        assertThatThrownBy(() -> SecretsGrpc.newBlockingStub(channel(developer)).resealValue(value))
                .hasMessageContaining("PERMISSION_DENIED");
        apply(secrets().resealValue(value).getSealed());
        restartWith(nextKey);

        assertThat(status().getKeys(1))
                .isEqualTo(SecretKeyUse.newBuilder()
                        .setKeyId(SecretKeys.idOf(firstKey))
                        .setHistoryVersions(3)
                        .build());
        assertThat(status().getUnreadableList()).isEmpty();
        assertThat(read(application, NAME)).isEqualTo(PLAIN);
        assertThat(read(application, "git.txt")).isEqualTo("shared");
        assertThat(configs(application)
                        .get(decrypting(NAME).putLabels("Vipserver-Tag", "blue").build())
                        .getContent())
                .isEqualTo("password=gray");
        assertThatThrownBy(() -> site.configs()
                        .rollback(RollbackConfigRequest.newBuilder()
                                .setKey(Site.config(NAME))
                                .setToRevision(former)
                                .build()))
                .hasMessageContaining("is missing");
    }

    @Test
    void aRollbackSkipsResealsButNotANewSecretUnderANewKey() throws Exception {
        site.publish(NAME, sealed("wrong"));
        for (String keys : List.of(nextKey + "\n" + firstKey, SecretKeys.newKey() + "\n" + nextKey + "\n" + firstKey)) {
            restartWith(keys);
            assertThat(secrets().reseal(ResealRequest.getDefaultInstance()).getResealedCount())
                    .isOne();
        }

        rollBack();
        assertThat(read(application, NAME)).isEqualTo(PLAIN);

        site.publish(NAME, sealed("correct-house"));
        rollBack();
        assertThat(read(application, NAME)).isEqualTo(PLAIN);
    }

    private void rollBack() throws IOException {
        Path token = Files.writeString(folder.resolve("token"), operator.secret());
        site.roster("config", "rollback", NAME, "--token-file=" + token);
    }

    @Test
    void aRolloutIsPromotedOnlyWithItsKey() throws Exception {
        site.publish(NAME, "pool=1");
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication(NAME, stored))
                        .setSteps("100%:1s")
                        .build());
        restartWith(nextKey);

        assertThatThrownBy(() -> site.configs()
                        .endRollout(EndRolloutRequest.newBuilder()
                                .setKey(Site.config(NAME))
                                .setFinish(true)
                                .build()))
                .hasMessageContaining("is missing");

        // A client that ignores ciphertext passes the step without the key.
        watch(operator, watching(NAME).setIgnoresCiphertext(true));
        GetRolloutRequest rollout =
                GetRolloutRequest.newBuilder().setKey(Site.config(NAME)).build();
        Site.eventually(
                () -> assertThat(site.configs().getRollout(rollout).toString()).contains("is missing"));
        assertThat(site.contents(NAME)).last().isEqualTo("pool=1");

        replace("keys", firstKey);
        Site.eventually(() -> assertThat(site.contents(NAME)).last().isEqualTo(stored));
    }

    @Test
    void aDeletedConfigurationCanBeCreatedAgainWithoutItsKey() throws Exception {
        site.delete(NAME);
        restartWith(nextKey);

        configs(application).publish(Site.publication(NAME, "pool=1").build());

        assertThat(read(application, NAME)).isEqualTo("pool=1");
    }

    @Test
    void aValueThatIsWrappedAnywhereIsRejected() {
        String value = secrets()
                .seal(SealRequest.newBuilder().setPrefix("*").setValue(PASSWORD).build())
                .getSealed();
        Map.of("a.yaml", "a: \"%s\"", "a.properties", "a=%s", "a.toml", "a = \"\"\"%s\"\"\"")
                .forEach((name, template) -> {
                    site.publish(name, template.formatted(value));
                    for (int at : List.of(1, 9, 16, 17, 60, value.length() - 1)) {
                        String wrapped = value.substring(0, at) + "\\\n  " + value.substring(at);
                        assertThatThrownBy(() -> site.publish(name, template.formatted(wrapped)))
                                .hasMessageContaining("cannot be decrypted");
                    }
                });
    }

    @Test
    void badKeyFilesAndValuesAreRejected() throws Exception {
        replace("short", "# old\n" + firstKey.substring(4));
        replace("data/keys", firstKey);

        assertThatThrownBy(() -> start(settings("short")))
                .hasMessageContaining("no valid key in line 2")
                .hasMessageNotContaining(firstKey.substring(4));
        assertThatThrownBy(() -> start(settings("data/keys"))).hasMessageContaining("is in the data directory");
        assertThatThrownBy(() -> start(Map.of(Setting.SECRET_KEYS, folder.resolve("keys"))))
                .hasMessageContaining("--users");
        for (String value : List.of("", stored, "x".repeat(SealedValue.MAX_BYTES + 1))) {
            assertThatThrownBy(() -> sealed(value)).hasMessageStartingWith("INVALID_ARGUMENT: value");
        }
        String header = Iterables.get(Splitter.on('.').split(stored), 2);
        String widened = new String(Base64.getUrlDecoder().decode(header), UTF_8).replace("\"name\"", "\"prefix\"");
        for (String altered : List.of(widened, "{}", "null", "[".repeat(2_000))) {
            String content = stored.replace(
                    header, Base64.getUrlEncoder().withoutPadding().encodeToString(altered.getBytes(UTF_8)));
            assertThatThrownBy(() -> site.publish(NAME, content)).hasMessageContaining("is damaged");
        }
        assertThatThrownBy(() -> site.publish(NAME, stored.substring(0, stored.length() - 1)))
                .hasMessageContaining("is damaged");
    }

    @Test
    void sealingNeedsTheKeyOnEveryMemberAndPublishingOnThoseThatRespond() throws Exception {
        replace("other", nextKey);
        replace("token.key", SecretKeys.newKey());
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        CompletableFuture<Site> third = CompletableFuture.supplyAsync(
                () -> member(ports.get(2), ports, ofMember("keys")), Threads.oneEach("start"));
        CompletableFuture<Site> starting = CompletableFuture.supplyAsync(
                () -> member(ports.get(1), ports, ofMember("other")), Threads.oneEach("start"));
        site = opened(member(ports.get(0), ports, ofMember("keys"))).as(operator);
        Site other = opened(starting.join());
        opened(third.join());
        Site.eventually(
                () -> assertThatThrownBy(() -> sealed(PASSWORD)).hasMessageContaining(ports.get(1) + " lacks the key"));
        Site.eventually(() -> assertThatThrownBy(() -> site.publish(NAME, stored))
                .hasMessageContaining(ports.get(1) + " lacks the key"));

        replace("other", nextKey + "\n" + firstKey);
        Site.eventually(() -> site.publish(NAME, sealed(PASSWORD)));
        Site.eventually(() -> assertThat(other.as(application)
                        .configs()
                        .get(decrypting(NAME).build())
                        .getContent())
                .isEqualTo(PLAIN));
        assertThat(status().getMembersList())
                .extracting(MemberKeys::getKeyIdsCount)
                .containsExactlyInAnyOrder(1, 1, 2);

        other.close();
        assertThatThrownBy(() -> sealed(PASSWORD)).hasMessageContaining("no response from");
        Site.eventually(() -> site.publish(NAME, stored));
    }

    private Map<Setting, Object> ofMember(String keys) {
        Map<Setting, Object> all = new HashMap<>(settings(keys));
        all.put(Setting.TOKEN_KEY, folder.resolve("token.key"));
        return all;
    }

    private void apply(String content) {
        site.configs()
                .apply(ApplyConfigsRequest.newBuilder()
                        .setOwner("git")
                        .addFiles(ConfigFile.newBuilder().setDataId("git.txt").setContent(content))
                        .build());
    }

    private void restartWith(String keys) throws IOException {
        site.close();
        replace("keys", keys);
        start(settings("keys"));
    }

    private SecretsStatus status() {
        return secrets().getSecretsStatus(GetSecretsStatusRequest.getDefaultInstance());
    }
}
