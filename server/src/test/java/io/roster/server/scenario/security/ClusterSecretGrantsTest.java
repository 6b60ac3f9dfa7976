// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.GetSecretsStatusRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.SecretsGrpc;
import io.roster.proto.v1.SecretsStatus;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.config.secret.SecretScope;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member finds the listeners without the secrets grant on the other members. */
@Tag("security")
class ClusterSecretGrantsTest extends Sites {

    private static final String NAME = "db.properties";

    private Site called;
    private Site other;
    private PublishConfigRequest.Builder firstSealedValue;

    @BeforeEach
    void listenAtTheOtherMember() throws Exception {
        ApiToken operator = ApiToken.random();
        String key = SecretKeys.newKey();
        List<Site> members = cluster(
                List.of(Ports.free(), Ports.free()),
                Map.of(
                        Setting.USERS,
                        new UsersText().token(operator, "operator", "operate *").in(folder.resolve("users.json")),
                        Setting.TOKEN_KEY,
                        Files.writeString(folder.resolve("token.key"), SecretKeys.newKey()),
                        Setting.SECRET_KEYS,
                        Files.writeString(folder.resolve("keys"), key),
                        Setting.LEAVE_GRACE,
                        0));
        called = members.get(0).as(operator);
        other = members.get(1).as(operator);
        called.publish(NAME, "pool=1");
        ReceivedStream<ConfigEvent> events = new ReceivedStream<>();
        ConfigGrpc.newStub(other.configs().getChannel())
                .watch(SecretSites.watching(NAME).build(), events);
        events.until(ConfigEvent::hasConfig);

        String sealed = SecretKeys.parse(key)
                .seal("correct-horse", new SecretScope("public", "", true))
                .text();
        firstSealedValue = Site.publication(NAME, "password=" + sealed).setStrict(true);
    }

    @Test
    void theyRejectTheFirstValueAndAreListedAfterItIsForced() {
        assertRejectedUnlessForced();

        Site.eventually(() -> assertThat(status().getMissingGrantsList())
                .singleElement()
                .satisfies(config -> {
                    assertThat(config.getTotal()).isEqualTo(1);
                    assertThat(config.getListeners(0).getUser()).isEqualTo("operator");
                }));
    }

    @Test
    void aMemberThatDoesNotKnowTheQuestionBreaksNothing() {
        // As a member of 0.9 responds.
        other.parts()
                .members()
                .others()
                .answer("MissingGrants", any -> CompletableFuture.failedFuture(Status.UNIMPLEMENTED.asException()));

        assertRejectedUnlessForced();

        SecretsStatus status = status();
        assertThat(status.getProblem()).isEmpty();
        assertThat(status.getUnknownListenersAtList()).hasSize(1);
    }

    private void assertRejectedUnlessForced() {
        assertThatThrownBy(() -> called.configs().publish(firstSealedValue.build()))
                .hasMessageContaining("127.0.0.1 (user operator)");
        called.configs().publish(firstSealedValue.setForce(true).build());
    }

    private SecretsStatus status() {
        return SecretsGrpc.newBlockingStub(called.configs().getChannel())
                .getSecretsStatus(GetSecretsStatusRequest.getDefaultInstance());
    }
}
