// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.roster.client.RosterException.Code;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.AcknowledgeConfigResponse;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client without the secrets grant, over time and between servers that report a missing grant and those that do not. */
final class MissingGrantTest {
    private static final String SEALED = "roster-sealed.v1.abc";

    private enum Release {
        OLD,
        NEW
    }

    private final TestNetwork network = new TestNetwork();
    private final Deque<StreamObserver<ConfigEvent>> watches = new ArrayDeque<>();
    private final Deque<WatchConfigsRequest> requests = new ArrayDeque<>();
    private final Deque<AcknowledgeConfigRequest> reports = new ArrayDeque<>();
    private final List<String> received = new ArrayList<>();
    private Configuration current = version(1, "plain");

    @AfterEach
    void stop() {
        network.close();
    }

    @Test
    void aDeniedListenerSendsNoFurtherRequests() {
        listen(Release.NEW, CiphertextPolicy.DENY);
        push(denied(2));
        reports.clear();

        network.advance(600_000);

        assertThat(received).containsExactly("plain");
        assertThat(watches).hasSize(1);
        assertThat(reports).isEmpty();
    }

    @Test
    void aDeniedListenerStaysDeniedOnAnOldServer() {
        RosterClient client = listen(Release.NEW, CiphertextPolicy.DENY);
        push(denied(2));

        reconnect(Release.OLD, version(2, SEALED));
        assertRejected(2);
        push(version(3, SEALED + "d"));
        assertRejected(3);
        assertThat(network.failure(client.asyncConfigs().getAsync("db")).code()).isEqualTo(Code.PERMISSION_DENIED);

        push(decrypted(3));
        assertThat(received).containsExactly("plain", "hunter2");
        assertThat(reports.getLast().getError()).isEmpty();
    }

    @Test
    void aListenerKeepsItsSecretIfAnOldServerStopsDecryptingIt() {
        current = decrypted(1);
        listen(Release.NEW, CiphertextPolicy.DENY);

        reconnect(Release.OLD, version(1, SEALED));

        assertThat(received).containsExactly("hunter2");
        assertRejected(1);
    }

    @ParameterizedTest
    @EnumSource
    void aSealedValueInACommentDeniesNothing(Release release) {
        listen(release, CiphertextPolicy.DENY);

        push(version(2, "# " + SEALED));

        assertThat(received).containsExactly("plain", "# " + SEALED);
    }

    @Test
    void aDenialEndsWhenTheValueMovesIntoAComment() {
        listen(Release.NEW, CiphertextPolicy.DENY);
        push(denied(2));

        push(version(3, "# " + SEALED));

        assertThat(received).containsExactly("plain", "# " + SEALED);
    }

    @Test
    void anEventWithoutAVersionEndsNoDenial() {
        listen(Release.NEW, CiphertextPolicy.DENY);
        push(denied(2));

        watches.getLast().onNext(ConfigEvent.newBuilder().setRevision(3).build());
        network.run();

        assertThat(received).containsExactly("plain");
        assertRejected(2);
    }

    @Test
    void aFurtherListenerGetsTheErrorAndNoOutdatedContent() {
        RosterClient client = listen(Release.NEW, CiphertextPolicy.DENY);
        push(denied(2));

        var further = client.asyncConfigs().subscribeAsync("db", config -> received.add("unexpected"));

        assertThat(network.failure(further).code()).isEqualTo(Code.PERMISSION_DENIED);
        push(decrypted(2));
        assertThat(received).containsExactly("plain", "hunter2");
    }

    @ParameterizedTest
    @EnumSource(names = {"DENY", "LISTENER_DECIDES"})
    void aReadWithoutAServerGetsNoCiphertext(CiphertextPolicy policy) {
        RosterClient client = listen(Release.NEW, policy);
        push(denied(2));
        network.stop("a:1");

        var read = client.asyncConfigs().getAsync("db");
        network.run();

        assertThat(network.failureOf(read, TestNetwork.TIMEOUT_MS).code()).isEqualTo(Code.TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource
    void onlyAClientThatIgnoresCiphertextTellsTheServerSo(CiphertextPolicy policy) {
        listen(Release.NEW, policy);

        assertThat(requests.getLast().getIgnoresCiphertext()).isEqualTo(policy == CiphertextPolicy.IGNORE);
    }

    private RosterClient listen(Release release, CiphertextPolicy policy) {
        start(release);
        RosterClient client = network.client(builder -> builder.ciphertext(policy), "a:1");
        network.answer(client.asyncConfigs()
                .subscribeAsync(
                        "db", config -> received.add(config.map(Config::content).orElse("deleted"))));
        return client;
    }

    private void reconnect(Release release, Configuration version) {
        network.stop("a:1");
        current = version;
        reports.clear();
        start(release);
        network.advanceToReconnect();
    }

    private void start(Release release) {
        FakeServer fake = new FakeServer();
        fake.welcome = fake.welcome.toBuilder()
                .setReportsSecretsGrant(release == Release.NEW)
                .build();
        network.start("a:1", fake.bindService(), new ConfigService().bindService());
    }

    private void push(Configuration version) {
        current = version;
        watches.getLast().onNext(event());
        network.run();
    }

    private ConfigEvent event() {
        return ConfigEvent.newBuilder()
                .setRevision(current.getRevision())
                .setConfig(current)
                .build();
    }

    private void assertRejected(long revision) {
        assertThat(reports.getLast().getRevision()).isEqualTo(revision);
        assertThat(reports.getLast().getError()).contains("secrets grant");
    }

    private static Configuration version(long revision, String content) {
        return Configuration.newBuilder()
                .setRevision(revision)
                .setContent(content)
                .build();
    }

    private static Configuration denied(long revision) {
        return version(revision, SEALED).toBuilder().setLacksSecretsGrant(true).build();
    }

    private static Configuration decrypted(long revision) {
        return version(revision, "hunter2").toBuilder().setHoldsSecrets(true).build();
    }

    private final class ConfigService extends ConfigGrpc.ConfigImplBase {
        @Override
        public void get(GetConfigRequest request, StreamObserver<Configuration> response) {
            response.onNext(current);
            response.onCompleted();
        }

        @Override
        public void watch(WatchConfigsRequest request, StreamObserver<ConfigEvent> events) {
            requests.add(request);
            watches.add(events);
            events.onNext(event());
        }

        @Override
        public void acknowledge(AcknowledgeConfigRequest request, StreamObserver<AcknowledgeConfigResponse> response) {
            reports.add(request);
            response.onNext(AcknowledgeConfigResponse.getDefaultInstance());
            response.onCompleted();
        }
    }
}
