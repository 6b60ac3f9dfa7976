// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.PauseRolloutRequest;
import io.roster.proto.v1.ResumeRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.SecretSites;
import io.roster.server.fixture.server.Site;
import io.roster.server.security.authentication.ApiToken;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whether a rollout has tested the sealed values of its content. */
@Tag("security")
class SealedRolloutTest extends SecretSites {

    enum Protocol {
        NATIVE,
        NACOS_GRPC,
        NACOS_HTTP
    }

    @ParameterizedTest
    @EnumSource
    void theOutcomeBeginsWithTheApplicationsThatGotOnlyCiphertext(Protocol protocol) throws Exception {
        String content = sealed("next");
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication(NAME, content))
                        .setSteps("100%:1s")
                        .build());
        site.configs()
                .pauseRollout(PauseRolloutRequest.newBuilder()
                        .setKey(Site.config(NAME))
                        .build());
        Runnable withGrant = connect(protocol, application);
        Runnable withoutGrant = connect(protocol, developer);
        awaitCurrentListeners(2);

        site.configs()
                .resumeRollout(ResumeRolloutRequest.newBuilder()
                        .setKey(Site.config(NAME))
                        .build());

        Site.eventually(() -> {
            withGrant.run();
            withoutGrant.run();
            assertThat(status().getOutcome()).as(status().getReason()).isEqualTo(Rollout.Outcome.OUTCOME_PROMOTED);
        });
        assertThat(status().getReason())
                .startsWith("the sealed values were not tested, because clients of the unnamed application of user"
                        + " developer got only ciphertext; 2 of 2");
    }

    /** Returns what the client does to keep up with changes. */
    private Runnable connect(Protocol protocol, ApiToken token) throws InterruptedException {
        Runnable refresh = switch (protocol) {
            case NATIVE -> {
                ConfigGrpc.newStub(channel(token))
                        .watch(
                                WatchConfigsRequest.newBuilder()
                                        .addSelectors(
                                                ConfigSelector.newBuilder().setDataId(NAME))
                                        .setDecrypt(true)
                                        .build(),
                                new ReceivedStream<>());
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
