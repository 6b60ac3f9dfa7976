// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.Site;
import io.roster.server.security.authentication.ApiToken;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whether a rollout has tested the sealed values of its content. */
@Tag("security")
class SealedRolloutTest extends SecretSites {

    private static final String STABLE = "pool=1";
    private static final String UNTESTED = "the sealed values were not tested, because clients of the unnamed"
            + " application of user developer got only ciphertext";

    enum Protocol {
        NATIVE,
        NACOS_GRPC,
        NACOS_HTTP
    }

    @BeforeEach
    void publishPlainContent() {
        site.publish(NAME, STABLE);
    }

    @ParameterizedTest
    @EnumSource
    void aListenerWithoutTheGrantRollsItBack(Protocol protocol) throws Exception {
        Runnable client = connect(protocol, developer);
        awaitCurrentListeners(1);

        startRollout();

        awaitOutcome(Rollout.Outcome.OUTCOME_ROLLED_BACK, client);
        assertThat(status().getReason()).contains("does not have the secrets grant");
        assertThat(site.content(NAME)).isEqualTo(STABLE);
    }

    @ParameterizedTest
    @EnumSource
    void theOutcomeBeginsWithTheApplicationsThatIgnoreCiphertext(Protocol protocol) throws Exception {
        Runnable withGrant = connect(protocol, application);
        watch(developer, watching(NAME).setIgnoresCiphertext(true));
        awaitCurrentListeners(2);

        startRollout();

        awaitOutcome(Rollout.Outcome.OUTCOME_PROMOTED, withGrant);
        assertThat(status().getReason()).startsWith(UNTESTED + "; 2 of 2");
    }

    /** The starter of 0.9 does not announce {@code ciphertext=ignore}, so its report is all that the server knows. */
    @Test
    void aReportThatTheCiphertextWasAppliedCounts() {
        watch(developer, 0);
        awaitCurrentListeners(1);

        AcknowledgeConfigRequest applied = AcknowledgeConfigRequest.newBuilder()
                .setWatchId(1)
                .setKey(Site.config(NAME))
                .setRevision(startRollout().getRevision())
                .build();

        awaitOutcome(Rollout.Outcome.OUTCOME_PROMOTED, () -> configs(developer).acknowledge(applied));
        assertThat(status().getReason()).startsWith(UNTESTED);
    }

    private Rollout startRollout() {
        return site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication(NAME, stored))
                        .setSteps("100%:1s")
                        .build());
    }

    private void awaitOutcome(Rollout.Outcome expected, Runnable client) {
        Site.eventually(() -> {
            client.run();
            assertThat(status().getOutcome()).as(status().getReason()).isEqualTo(expected);
        });
    }

    /** Returns what the client does to keep up with changes. */
    private Runnable connect(Protocol protocol, ApiToken token) throws InterruptedException {
        Runnable refresh = switch (protocol) {
            case NATIVE -> {
                watch(token, watching(NAME));
                yield () -> {};
            }
            case NACOS_GRPC -> {
                NacosPeer client = nacos(token);
                listen(client, read(token, NAME));
                yield () -> query(client);
            }
            case NACOS_HTTP -> {
                var poll = new AtomicReference<>(CompletableFuture.completedFuture(""));
                yield () -> {
                    if (Objects.requireNonNull(poll.get()).isDone()) {
                        poll.set(poll(
                                token,
                                get(token, "/nacos/v1/cs/configs" + QUERY).body(),
                                30_000));
                    }
                };
            }
        };
        refresh.run();
        return refresh;
    }

    private Rollout status() {
        return site.configs()
                .getRollout(
                        GetRolloutRequest.newBuilder().setKey(Site.config(NAME)).build());
    }
}
