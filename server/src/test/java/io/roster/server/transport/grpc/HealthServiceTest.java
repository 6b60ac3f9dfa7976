// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.proto.health.HealthListRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The standard health service. All calls run on the thread of the test. */
class HealthServiceTest {

    private boolean isServing = true;
    private final HealthService health = new HealthService(List.of("roster.v1.Registry"), () -> isServing);
    private final Server server;
    private final ManagedChannel channel =
            InProcessChannelBuilder.forName("health").directExecutor().build();

    HealthServiceTest() throws IOException {
        server = InProcessServerBuilder.forName("health")
                .directExecutor()
                .addService(health.definition())
                .build()
                .start();
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private static HealthCheckRequest of(String service) {
        return HealthCheckRequest.newBuilder().setService(service).build();
    }

    private ServingStatus check(String service) {
        return HealthGrpc.newBlockingStub(channel).check(of(service)).getStatus();
    }

    /** The statuses that a watch has received, and then the code with which it has ended. */
    private List<Object> watch(String service) {
        List<Object> received = new ArrayList<>();
        HealthGrpc.newStub(channel).watch(of(service), new StreamObserver<>() {
            @Override
            public void onNext(HealthCheckResponse response) {
                received.add(response.getStatus());
            }

            @Override
            public void onError(Throwable failure) {
                received.add(Status.fromThrowable(failure).getCode());
            }

            @Override
            public void onCompleted() {
                received.add(Status.Code.OK);
            }
        });
        return received;
    }

    @Test
    void aCheckReturnsTheStatusOfTheServer() {
        assertThat(check("")).isEqualTo(ServingStatus.SERVING);
        assertThat(check("roster.v1.Registry")).isEqualTo(ServingStatus.SERVING);
        assertThatExceptionOfType(StatusRuntimeException.class)
                .isThrownBy(() -> check("unknown"))
                .withMessageContaining("NOT_FOUND");
        isServing = false;
        assertThat(check("")).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void aListContainsAllServices() {
        Message response =
                io.roster.proto.health.HealthGrpc.newBlockingStub(channel).list(HealthListRequest.getDefaultInstance());
        assertThat(response.toString().replaceAll("\\s+", " "))
                .contains("key: \"\" value { status: SERVING }")
                .contains("key: \"roster.v1.Registry\" value { status: SERVING }");
    }

    @Test
    void aWatchReceivesEachChange() {
        List<Object> known = watch("");
        List<Object> unknown = watch("unknown");
        health.refresh();
        isServing = false;
        health.refresh();
        health.refresh();
        isServing = true;
        health.refresh();
        assertThat(known).containsExactly(ServingStatus.SERVING, ServingStatus.NOT_SERVING, ServingStatus.SERVING);
        assertThat(unknown).containsExactly(ServingStatus.SERVICE_UNKNOWN);
    }

    @Test
    void aStoppingServerEndsAllWatches() {
        List<Object> before = watch("");
        health.stop();
        health.stop();
        assertThat(before).containsExactly(ServingStatus.SERVING, ServingStatus.NOT_SERVING, Status.Code.UNAVAILABLE);
        assertThat(watch("")).containsExactly(ServingStatus.NOT_SERVING, Status.Code.UNAVAILABLE);
        assertThat(check("")).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void theWatchesOfAConnectionAreLimited() {
        for (int i = 0; i < HealthService.MAX_WATCHES_PER_CONNECTION; i++) {
            assertThat(watch("")).containsExactly(ServingStatus.SERVING);
        }
        assertThat(watch("")).containsExactly(Status.Code.RESOURCE_EXHAUSTED);
    }
}
