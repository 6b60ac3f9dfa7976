// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.LoginResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The credentials that a client sends: logins, tokens and their renewal. */
final class LoggingInTest {
    private static final long LOGIN_RETRY_MS = 5_000;

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final TestNetwork network = new TestNetwork();
    private final List<String> sentCredentials = new ArrayList<>();
    private final List<String> logins = new ArrayList<>();
    private final FakeServer fake = new FakeServer();
    private long lifetimeMs = 10_000;
    private boolean isRefusing;

    /** Tests the header of each call. */
    private Predicate<String> isRejected = header -> false;

    LoggingInTest() {
        ServerInterceptor noting = new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                sentCredentials.add(call.getMethodDescriptor().getBareMethodName() + " " + headers.get(AUTHORIZATION));
                if (isRejected.test(String.valueOf(headers.get(AUTHORIZATION)))) {
                    call.close(Status.UNAUTHENTICATED, new Metadata());
                    return new ServerCall.Listener<>() {};
                }
                return next.startCall(call, headers);
            }
        };
        network.start("a:1", ServerInterceptors.intercept(fake, noting), new FakeAuth().bindService());
    }

    @AfterEach
    void close() {
        network.close();
    }

    /** Answers logins with numbered tokens, or refuses them. */
    private final class FakeAuth extends AuthGrpc.AuthImplBase {
        @Override
        public void login(LoginRequest request, StreamObserver<LoginResponse> call) {
            logins.add(request.getUser() + "/" + request.getPassword());
            if (isRefusing) {
                call.onError(Status.UNAUTHENTICATED
                        .withDescription("unknown user or wrong password")
                        .asException());
                return;
            }
            call.onNext(LoginResponse.newBuilder()
                    .setAccessToken(lifetimeMs == 0 ? "" : "token-" + logins.size())
                    .setExpiresInMs(lifetimeMs)
                    .build());
            call.onCompleted();
        }
    }

    private RosterClient deployer() {
        return network.client(builder -> builder.credentials("deployer", "secret"), "a:1");
    }

    @Test
    void aClientWithoutCredentialsSendsNone() {
        network.client("a:1");
        assertThat(sentCredentials).containsExactly("Connect null");
        assertThat(logins).isEmpty();
    }

    @Test
    void aTokenIsSentWithEachCall() {
        RosterClient client = network.client(builder -> builder.token("own"), "a:1");
        var unused = client.getServicesAsync("");
        network.run();
        assertThat(sentCredentials).containsExactly("Connect Bearer own", "ListServices Bearer own");
        assertThat(logins).isEmpty();
    }

    @Test
    void aUserLogsInBeforeTheStreamOpens() {
        deployer();
        assertThat(logins).containsExactly("deployer/secret");
        assertThat(sentCredentials).containsExactly("Connect Bearer token-1");
    }

    @Test
    void theTokenIsRenewedBeforeItExpiresAndTheStreamStaysOpen() {
        RosterClient client = deployer();
        network.advance(7_999);
        assertThat(logins).hasSize(1);
        network.advance(1);
        assertThat(logins).hasSize(2);
        var unused = client.getServicesAsync("");
        network.run();
        assertThat(sentCredentials).containsExactly("Connect Bearer token-1", "ListServices Bearer token-2");
    }

    @Test
    void aFailedTokenRenewalIsRetriedWhileTheStreamStaysOpen() {
        RosterClient client = deployer();
        isRefusing = true;
        network.advance(8_000 + LOGIN_RETRY_MS);
        assertThat(logins).hasSize(3);
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
        isRefusing = false;
        network.advance(LOGIN_RETRY_MS);
        assertThat(logins).hasSize(4);
    }

    @Test
    void callsWithATokenThatIsRejectedEarlyShareOneNewLogin() {
        RosterClient client = deployer();
        isRejected = "Bearer token-1"::equals;
        var first = client.getServicesAsync("");
        var second = client.getServicesAsync("");
        network.advance(1_000);
        assertThat(first).succeedsWithin(Duration.ofSeconds(30));
        assertThat(second).succeedsWithin(Duration.ofSeconds(30));
        assertThat(logins).hasSize(2);
        assertThat(sentCredentials).containsOnlyOnce("Connect Bearer token-1").doesNotContain("Connect Bearer token-2");
    }

    @Test
    void aCallFailsIfItsNewTokenIsRejectedToo() {
        RosterClient client = deployer();
        isRejected = header -> true;
        var call = client.getServicesAsync("");
        network.advance(1_000);
        assertThat(call).failsWithin(Duration.ofSeconds(30));
        assertThat(logins).hasSize(2);
    }

    @Test
    void rejectedCallsAddNoLoginsWithAFormerPassword() {
        RosterClient client = deployer();
        isRejected = header -> true;
        isRefusing = true;
        for (int second = 0; second < 9; second++) {
            var call = client.getServicesAsync("");
            network.advance(1_000);
            assertThat(call).failsWithin(Duration.ofSeconds(30));
        }
        assertThat(logins).hasSize(3);
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
    }

    @Test
    void aRefusedLoginIsReportedWithoutThePasswordAndRetried() {
        isRefusing = true;
        RosterClient client = deployer();
        assertThat(client.serverStatus().toString())
                .contains("login of user deployer was rejected: UNAUTHENTICATED unknown user or wrong password")
                .doesNotContain("secret");
        assertThat(sentCredentials).isEmpty();
        isRefusing = false;
        network.advanceToReconnect();
        assertThat(client.serverStatus().state()).isEqualTo(ServerStatus.State.CONNECTED);
    }

    @Test
    void noTokenIsSentIfTheServerIssuesNone() {
        lifetimeMs = 0;
        deployer();
        assertThat(sentCredentials).containsExactly("Connect null");
        network.advance(60_000);
        assertThat(logins).hasSize(1);
    }

    @Test
    void aClosedClientDoesNotLogIn() {
        RosterClient client = deployer();
        var unused = client.disconnect();
        network.run();
        network.advance(60_000);
        assertThat(logins).hasSize(1);
    }
}
