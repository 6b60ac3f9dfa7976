// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.grpc.HealthServer;
import io.roster.it.fixture.grpc.XdsResolver;
import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;

/** A stock gRPC channel as the load balancer. */
@Tag("routing")
class XdsSharesIT extends LoadBalancerContract {

    /** The server listens on all addresses. */
    @Override
    int startBackend(String ip) throws IOException {
        return opened(new HealthServer()).instance().build().port();
    }

    @Override
    Balancer startBalancer(TestServer server) {
        ManagedChannel channel = opened(new XdsResolver(server)).channel("orders");
        return () -> {
            ClientCall<HealthCheckRequest, HealthCheckResponse> call = channel.newCall(
                    HealthGrpc.getCheckMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(Timeouts.EVENT.toMillis(), TimeUnit.MILLISECONDS));
            var unused = ClientCalls.blockingUnaryCall(call, HealthCheckRequest.getDefaultInstance());
            InetSocketAddress called = (InetSocketAddress)
                    Objects.requireNonNull(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            return called.getAddress().getHostAddress() + ':' + called.getPort();
        };
    }
}
