// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.server.config.secret.SealedValues;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.Site;
import io.roster.server.settings.Setting;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client without the secrets grant gets of a configuration with sealed values. */
@Tag("security")
@Tag("gate")
class SecretDenialTest extends SecretSites {

    private static final String CHANGE = "ConfigChangeNotifyRequest";
    private static final String DENIAL = "permission denied: developer does not have the secrets grant";
    private static final List<String> CLIENT_READS =
            List.of("/nacos/v1/cs/configs", "/nacos/v2/cs/config", "/nacos/v3/client/cs/config");

    /** Too long for an event, and for a search on an event loop. */
    private static final String PADDING = "\nlarge=" + "x".repeat(100_000);

    @Test
    void nacosClientsAreDeniedWithTheNameOfTheGrant() throws Exception {
        for (String path : CLIENT_READS) {
            HttpResponse<String> response = get(developer, path + QUERY);
            assertThat(response.statusCode()).as(path).isEqualTo(403);
            assertThat(response.body()).contains(DENIAL).doesNotContain(SealedValues.PREFIX);
        }
        assertThat(query(nacos(developer)))
                .contains("\"errorCode\":403", DENIAL)
                .doesNotContain(SealedValues.PREFIX);
    }

    @Test
    void adminCallsStillShowTheCiphertext() {
        assertThat(get(developer, "/nacos/v1/cs/configs" + QUERY + "&show=all").body())
                .contains(stored);
        assertThat(get(developer, "/nacos/v3/admin/cs/config" + QUERY).body()).contains(stored);
        Configuration read =
                configs(developer).get(decrypting(NAME).setDecrypt(false).build());
        assertThat(read.getContent()).isEqualTo(stored);
        assertThat(read.getLacksSecretsGrant()).isFalse();
    }

    @Test
    void aNativeClientGetsTheStoredContentMarkedAsDenied() throws Exception {
        Configuration read = configs(developer).get(decrypting(NAME).build());
        assertThat(read.getContent()).isEqualTo(stored);
        assertThat(read.getLacksSecretsGrant()).isTrue();
        ReceivedStream<ConfigEvent> events = watch(developer, 0);
        assertThat(events.next().getConfig()).isEqualTo(read);

        site.publish(NAME, stored + PADDING);
        Configuration large = nextConfig(events);
        assertThat(large.hasContent()).isFalse();
        assertThat(large.getLacksSecretsGrant()).isTrue();

        site.publish(NAME, "pool=1");
        assertThat(nextConfig(events).getLacksSecretsGrant()).isFalse();
        GetConfigRequest former =
                decrypting(NAME).setRevision(read.getRevision()).build();
        assertThat(configs(developer).get(former).getLacksSecretsGrant()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aValueInACommentDeniesNothing(boolean isLarge) throws Exception {
        NacosPeer client = nacos(developer);
        listen(client, "pool=1");
        CompletableFuture<String> poll = poll(developer, "pool=1", 60_000);
        awaitDenied(2);
        String content = "#" + stored + "\npool=2" + (isLarge ? PADDING : "");

        site.publish(NAME, content);

        assertThat(poll.join()).contains(NAME);
        client.awaitPush(CHANGE);
        assertThat(query(client)).contains(stored, "pool=2");
        assertThat(get(developer, CLIENT_READS.get(0) + QUERY).body()).isEqualTo(content);
        assertThat(watch(developer, 0).next().getConfig().getLacksSecretsGrant())
                .isFalse();
    }

    @Test
    void listenersKeepTheirContentUntilTheGrantIsBack() throws Exception {
        NacosPeer client = nacos(application);
        listen(client, PLAIN);
        CompletableFuture<String> poll = poll(application, PLAIN, 60_000);
        ReceivedStream<ConfigEvent> events = watch(application, 0);
        long revision = events.next().getRevision();
        awaitCurrentListeners(3);

        writeUsers("write public");
        assertThat(events.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        ReceivedStream<ConfigEvent> denied = watch(application, watching(NAME).setAfterRevision(revision));
        assertThat(denied.next().getConfig().getLacksSecretsGrant()).isTrue();
        site.publish(NAME, sealed("next"));
        long deniedRevision = nextConfig(denied).getRevision();
        awaitDenied(3);
        assertThat(listen(client, PLAIN)).isFalse();
        assertThat(client.pushes().unread())
                .noneMatch(push -> push.getMetadata().getType().equals(CHANGE));
        assertThat(poll).isNotDone();
        assertThat(get(operator, "/nacos/v1/cs/configs/listener" + QUERY).body())
                .contains("127.0.0.7")
                .doesNotContain(md5(PLAIN));

        writeUsers("write public +secrets");
        assertThat(poll.join()).contains(NAME);
        client.awaitPush(CHANGE);
        assertThat(query(client)).contains("password=next");
        assertThat(denied.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(watch(application, deniedRevision).next().getConfig().getContent())
                .isEqualTo("password=next");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListenersOtherConfigurationsGoOn(boolean hasCiphertext) throws Exception {
        site.publish("other", "new");
        NacosPeer client = nacos(developer);
        // The server knows now that the version is denied.
        query(client);

        String response = client.ask(
                "ConfigBatchListenRequest",
                "{'listen':true,'configListenContexts':[{" + JSON_NAME + ",'md5':'"
                        + md5(hasCiphertext ? stored : "pool=1")
                        + "'},{'dataId':'other','group':'DEFAULT_GROUP','tenant':'','md5':'" + md5("old") + "'}]}");

        assertThat(response).contains("other").doesNotContain(NAME);
    }

    @Test
    void aServerWithoutKeysDeniesToo() throws Exception {
        site.close();
        start(Map.of(Setting.USERS, folder.resolve("users.json")));

        assertThat(query(nacos(developer))).contains(DENIAL);
    }

    @Test
    void aServerWithoutUsersDeniesNothing() throws Exception {
        site.close();
        start(Map.of());

        assertThat(query(nacos(developer))).contains(stored);
        assertThat(get(developer, CLIENT_READS.get(0) + QUERY).body()).isEqualTo(stored);
        assertThat(poll(developer, "pool=1", 60_000).join()).contains(NAME);
        assertThat(watch(developer, 0).next().getConfig().getLacksSecretsGrant())
                .isFalse();
    }

    private static Configuration nextConfig(ReceivedStream<ConfigEvent> events) throws InterruptedException {
        List<ConfigEvent> received = events.until(ConfigEvent::hasConfig);
        return received.get(received.size() - 1).getConfig();
    }

    private void awaitDenied(int count) {
        Site.eventually(() -> assertThat(listeners()).hasSize(count).allSatisfy(listener -> {
            assertThat(listener.getState()).isEqualTo(ConfigListener.State.STATE_REJECTED);
            assertThat(listener.getError()).contains("secrets grant");
        }));
    }
}
