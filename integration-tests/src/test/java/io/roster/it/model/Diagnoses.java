// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.it.model.Oracle.Listed;
import io.roster.proto.v1.DiagnosisGrpc;
import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.ExplainResponse;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.WhyRequest;
import io.roster.proto.v1.WhyResponse;
import io.roster.server.TurnedClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Compares {@code explain} and {@code why} with the oracle. Used by one thread. */
final class Diagnoses {
    /** How many steps back {@code why} is asked. */
    private static final int REMEMBERED = 3;

    private final Oracle oracle;
    private final TurnedClock clock;
    private final List<Call> past = new ArrayList<>();
    private long restartedAtMs;

    private record Call(Consumer consumer, InstanceKey instance, long atMs, boolean wasOffered, boolean wasKnown) {}

    Diagnoses(Oracle oracle, TurnedClock clock) {
        this.oracle = oracle;
        this.clock = clock;
    }

    void onRestart() {
        restartedAtMs = clock.wallClockMs();
    }

    /** Asks about every instance, by either address. */
    void assertExplained(ManagedChannel server, Consumer consumer, Random random) {
        for (Provider provider : oracle.providers) {
            ExplainRequest.Builder request = ExplainRequest.newBuilder()
                    .setService(service(consumer))
                    .setInstance(key(provider, random.nextBoolean() ? provider.ip() : oracle.ip(provider)))
                    .setCaller(consumer.host());
            request.getViewBuilder().addAllClusters(consumer.clusters()).setHealthyOnly(consumer.healthyOnly());
            ExplainResponse response = OperatorGrpc.newBlockingStub(server).explain(request.build());
            Optional<Listed> expected = find(consumer, provider);
            assertThat(response.getListed())
                    .as("explain %s: %s", request, response)
                    .isEqualTo(expected.isPresent());
            if (expected.isEmpty()
                    || (expected.get().healthy() && expected.get().weight() > 0)) {
                assertThat(response.getFactsList().stream().anyMatch(ExplainResponse.Fact::getReason))
                        .as("an obstacle in explain %s: %s", request, response)
                        .isEqualTo(expected.isEmpty());
            }
        }
    }

    /** Asks about a call to every instance now, and again about the earlier calls that had another answer. */
    void assertWhy(ManagedChannel server, Consumer consumer) throws InterruptedException {
        // The history counts milliseconds, so no change may share one with the calls.
        Thread.sleep(2);
        long nowMs = clock.wallClockMs();
        Thread.sleep(2);
        for (Provider provider : oracle.providers) {
            Optional<Listed> listed = find(consumer, provider);
            Call call = new Call(
                    consumer,
                    key(provider, oracle.ip(provider)),
                    nowMs,
                    listed.filter(Listed::getsCalls).isPresent(),
                    listed.isPresent());
            assertAnswer(server, call);
            past.add(call);
            if (past.size() > REMEMBERED * oracle.providers.size()) {
                Call earlier = past.remove(0);
                // Most answers stay the same, and each question goes to all servers.
                if (earlier.wasOffered() != call.wasOffered()) {
                    assertAnswer(server, earlier);
                }
            }
        }
    }

    private void assertAnswer(ManagedChannel server, Call call) {
        boolean mayBeForgotten = call.atMs() <= restartedAtMs;
        WhyResponse response;
        try {
            response = DiagnosisGrpc.newBlockingStub(server)
                    .why(WhyRequest.newBuilder()
                            .setService(service(call.consumer()))
                            .setCaller(call.consumer().app())
                            .setInstance(call.instance())
                            .setAtMs(call.atMs())
                            .build());
        } catch (StatusRuntimeException rejection) {
            assertThat(rejection.getStatus().getCode())
                    .as("why %s: %s", call, rejection)
                    .isEqualTo(Status.Code.NOT_FOUND);
            assertThat(mayBeForgotten || !call.wasKnown())
                    .as("why %s: %s", call, rejection)
                    .isTrue();
            return;
        }
        if (mayBeForgotten && response.getVerdict() == WhyResponse.Verdict.VERDICT_UNSPECIFIED) {
            return;
        }
        assertThat(response.getVerdict() == WhyResponse.Verdict.VERDICT_LISTED)
                .as("why %s at %d: %s", call, clock.wallClockMs(), response)
                .isEqualTo(call.wasOffered());
        assertThat(response.getPresence())
                .as("why %s at %d: %s", call, clock.wallClockMs(), response)
                .isEqualTo(
                        call.wasOffered()
                                ? WhyResponse.Presence.PRESENCE_OFFERED
                                : WhyResponse.Presence.PRESENCE_WITHHELD);
        assertThat(response.getVerdict())
                .as("why %s: %s", call, response)
                .isNotEqualTo(WhyResponse.Verdict.VERDICT_NOT_SUBSCRIBED);
    }

    private Optional<Listed> find(Consumer consumer, Provider provider) {
        return oracle.list(consumer).stream()
                .filter(each -> each.provider().equals(provider))
                .findAny();
    }

    private static ServiceRef service(Consumer consumer) {
        return ServiceRef.newBuilder()
                .setNamespace(consumer.namespace())
                .setName("orders")
                .build();
    }

    private static InstanceKey key(Provider provider, String ip) {
        return InstanceKey.newBuilder()
                .setIp(ip)
                .setPort(provider.port())
                .setCluster(provider.cluster())
                .build();
    }
}
