// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.Site;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which content each client gets, and when listeners are notified. */
@Tag("security")
@Tag("gate")
class SecretDeliveryTest extends SecretSites {

    private static final String CHANGE = "ConfigChangeNotifyRequest";

    @Test
    void everyProtocolDecryptsWithTheGrant() throws Exception {
        for (String path : List.of("v1/cs/configs", "v2/cs/config", "v3/client/cs/config")) {
            HttpResponse<String> response = get(application, "/nacos/" + path + QUERY);
            assertThat(response.headers() + response.body()).contains(PLAIN, md5(PLAIN));
        }
        NacosPeer client = nacos(application);
        assertThat(query(client)).contains(PLAIN, md5(PLAIN));
        assertThat(listen(client, PLAIN)).isFalse();
        assertThat(poll(application, PLAIN, 0).join()).isEmpty();
        assertThat(listen(client, stored)).isTrue();
        assertThat(poll(application, stored, 0).join()).contains(NAME);

        Configuration read = configs(application).get(decrypting(NAME).build());
        assertThat(read.getContent()).isEqualTo(PLAIN);
        assertThat(read.getMd5()).isEqualTo(md5(PLAIN));
        assertThat(read.getHoldsSecrets()).isTrue();
        assertThat(read.getLacksSecretsGrant()).isFalse();
        assertThat(watch(application, 0).next().getConfig()).isEqualTo(read);

        assertThat(poll(ApiToken.random(), PLAIN, 0).join()).isEmpty();
        assertThat(poll(ApiToken.random(), "a wrong guess", 0).join()).isEmpty();
    }

    @Test
    void listenersStayCurrentOverARestartAndGetTheNextPassword() throws Exception {
        site.close();
        start(settings("keys"));
        NacosPeer client = nacos(application);
        assertThat(listen(client, PLAIN)).isFalse();
        CompletableFuture<String> poll = poll(application, PLAIN, 60_000);
        awaitCurrentListeners(2);

        site.publish(NAME, sealed(PASSWORD));
        awaitCurrentListeners(2);
        assertThat(poll).isNotDone();

        site.publish(NAME, sealed("next"));
        assertThat(poll.join()).contains(NAME);
        client.awaitPush(CHANGE);
        assertThat(listeners()).allMatch(each -> !each.getCurrent() && each.getRevision() > 0);
        assertThat(query(client)).contains("password=next");
    }

    @Test
    void aMissingKeyIsAnErrorUntilItIsBack() throws Exception {
        site.close();
        replace("keys", SecretKeys.newKey());
        start(settings("keys"));
        String missing = "the key " + SecretKeys.idOf(firstKey) + " is missing";

        NacosPeer client = nacos(application);
        assertThat(query(client)).contains("\"errorCode\":500", missing);
        assertThat(get(application, "/nacos/v1/cs/configs" + QUERY).statusCode())
                .isEqualTo(500);
        assertThatThrownBy(() -> read(application, NAME)).hasMessageContainingAll("FAILED_PRECONDITION", missing);
        assertThat(read(operator, NAME)).isEqualTo(stored);
        assertThat(listen(client, "older")).isFalse();
        CompletableFuture<String> poll = poll(application, "older", 60_000);
        ReceivedStream<ConfigEvent> events = watch(application, 0);
        assertThat(events.next().getFailure().getReason()).contains(missing);
        Site.eventually(() -> assertThat(listeners()).hasSize(3).noneMatch(ConfigListener::getCurrent));
        assertThat(poll).isNotDone();
        assertThat(site.problems()).singleElement().asString().contains(missing);
        assertThatThrownBy(() -> configs(application)
                        .publish(Site.publication(NAME, PLAIN).build()))
                .hasMessageContaining("plain text");

        replace("keys", firstKey);
        assertThat(poll.join()).contains(NAME);
        client.awaitPush(CHANGE);
        assertThat(events.next().getConfig().getContent()).isEqualTo(PLAIN);
        assertThat(site.problems()).isEmpty();
    }

    @Test
    void aServerWithoutKeysGivesNoCiphertextToTheApplication() throws Exception {
        site.close();
        start(Map.of(Setting.USERS, folder.resolve("users.json")));

        assertThatThrownBy(() -> read(application, NAME)).hasMessageContaining("--secret-keys");
        assertThatThrownBy(() -> sealed("next")).hasMessageContaining("--secret-keys");
    }

    @Test
    void inheritanceNeedsTheGrantOfTheStoringNamespace() {
        site.inherit("feature", "public");
        site.configs()
                .publish(Site.publication(NAME, sealed("gray"))
                        .setGray("tag_blue")
                        .setRule(GrayRule.newBuilder().setTag("blue"))
                        .build());
        String gray = "/nacos/v1/cs/configs" + QUERY + "&tenant=feature&tag=blue";

        assertThat(read(application, "feature/" + NAME)).isEqualTo(PLAIN);
        assertThat(get(application, gray).body()).isEqualTo("password=gray");
        assertThat(configs(developer).get(decrypting("feature/" + NAME).build()).getLacksSecretsGrant())
                .isTrue();
        assertThat(get(developer, gray).body()).contains("the secrets grant", "namespace public");
        assertThatThrownBy(() -> configs(application)
                        .publish(Site.publication("feature/" + NAME, PLAIN).build()))
                .hasMessageContaining("plain text");
    }

    @Test
    void aRolloutCountsTheClientThatHasThePlainText() throws Exception {
        NacosPeer client = nacos(application);
        query(client);
        listen(client, PLAIN);

        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication(NAME, sealed("next")))
                        .setSteps("100%:10m")
                        .build());
        client.awaitPush(CHANGE);
        assertThat(query(client)).contains("password=next");
        GetRolloutRequest status =
                GetRolloutRequest.newBuilder().setKey(Site.config(NAME)).build();
        Site.eventually(
                () -> assertThat(site.configs().getRollout(status).getReached()).isEqualTo(1));

        site.configs()
                .endRollout(
                        EndRolloutRequest.newBuilder().setKey(Site.config(NAME)).build());
        client.awaitPush(CHANGE);
        assertThat(query(client)).contains(PLAIN);
    }

    @Test
    void aLargeContentIsDecryptedButAFormerVersionIsNot() throws Exception {
        long former = site.history(NAME).getVersions(0).getRevision();
        String padding = "\nlarge=" + "x".repeat(1 << 20);
        site.publish(NAME, stored + padding);

        Configuration event = watch(application, 0).next().getConfig();
        assertThat(event.hasContent()).isFalse();
        assertThat(event.getMd5()).isEqualTo(md5(PLAIN + padding)).isEqualTo(md5(read(application, NAME)));
        assertThat(query(nacos(application))).contains(PLAIN);
        assertThatThrownBy(() -> configs(application)
                        .get(decrypting(NAME).setRevision(former).build()))
                .hasMessageContaining("versions that clients currently get");
    }
}
