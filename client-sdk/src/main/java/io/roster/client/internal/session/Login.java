// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.roster.client.internal.loop.EventLoop;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.LoginResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Obtains the access token of one session and renews it before it expires. Loop only. */
final class Login {
    private static final Logger log = LoggerFactory.getLogger(Login.class);

    /** The delay before a failed renewal is tried again; the session continues meanwhile. */
    static final long RETRY_MS = 5_000;

    /** Limits how often a client logs in if the server's tokens expire at once. */
    private static final long MIN_LIFETIME_MS = 1_000;

    private final EventLoop loop;
    private final Channel channel;
    private final ClientIdentity identity;
    private final Consumer<Throwable> onError;
    private final TokenCredentials credentials;
    private EventLoop.@Nullable Timer renewal;
    private boolean isClosed;

    /** The calls that wait for the renewal in progress; null if there is none. */
    private @Nullable List<Consumer<Boolean>> waiting;

    /** Whether the last renewal has failed. Then only its timer starts the next one. */
    private boolean hasFailed;

    /** Whether a rejected call has just started a renewal. A server that rejects new tokens too must not cause a loop. */
    private boolean isPaused;

    /** Counts the tokens. */
    private int number;

    /** @param onError is called for each failed login, on the loop */
    Login(EventLoop loop, Channel channel, ClientIdentity identity, Consumer<Throwable> onError) {
        this.onError = onError;
        this.loop = loop;
        this.channel = channel;
        this.identity = identity;
        credentials = new TokenCredentials(identity instanceof TokenFile file ? file : null);
    }

    /** The credentials for all calls of the session. */
    TokenCredentials credentials() {
        return credentials;
    }

    /** Logs in if the identity needs it. Calls exactly one of the two, at once or later; none if it is closed before. */
    void start(Runnable onReady, Consumer<String> onFailure) {
        assert loop.inLoop();
        if (identity instanceof ClientIdentity.Password password) {
            logIn(password, onReady, onFailure);
            return;
        }
        if (identity instanceof ClientIdentity.Token token) {
            credentials.set(token.secret());
        }
        onReady.run();
    }

    /** Whether this client gets its tokens by logging in. */
    boolean hasPassword() {
        return identity instanceof ClientIdentity.Password;
    }

    /** Identifies the present token. */
    int tokenNumber() {
        return number;
    }

    /**
     * The server has rejected a token early, as after a jump of its clock or a new hash of the same password. Logs in
     * again if that is possible.
     *
     * @param done learns whether there is a newer token; not called if the login is closed before
     */
    void onRejected(int tokenNumber, Consumer<Boolean> done) {
        assert loop.inLoop();
        if (tokenNumber != number) {
            done.accept(true);
        } else if (waiting != null) {
            waiting.add(done);
        } else if (!isPaused
                && !hasFailed
                && !isClosed
                && renewal != null
                && identity instanceof ClientIdentity.Password password) {
            renewal.cancel();
            isPaused = true;
            loop.schedule(RETRY_MS, () -> isPaused = false);
            renew(password).add(done);
        } else {
            done.accept(false);
        }
    }

    /** Ends the renewals. */
    void close() {
        isClosed = true;
        if (renewal != null) {
            renewal.cancel();
        }
    }

    private void logIn(ClientIdentity.Password password, Runnable onReady, Consumer<String> onFailure) {
        LoginRequest request = LoginRequest.newBuilder()
                .setUser(password.user())
                .setPassword(password.password())
                .build();
        AuthGrpc.newStub(channel)
                .withDeadlineAfter(Session.BUSY_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .login(request, new StreamObserver<>() {
                    @Override
                    public void onNext(LoginResponse response) {
                        unlessClosed(() -> {
                            accept(password, response);
                            onReady.run();
                        });
                    }

                    @Override
                    public void onError(Throwable failure) {
                        unlessClosed(() -> onError.accept(failure));
                        boolean isRefused = Status.fromThrowable(failure).getCode() != Status.Code.UNAVAILABLE;
                        unlessClosed(() -> onFailure.accept("login of " + password
                                + (isRefused ? " was rejected: " : " failed: ") + ConnectionError.text(failure)));
                    }

                    @Override
                    public void onCompleted() {}
                });
    }

    private void unlessClosed(Runnable task) {
        loop.execute(() -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    /** A server without authentication returns no token. */
    private void accept(ClientIdentity.Password password, LoginResponse response) {
        if (!response.getAccessToken().isEmpty()) {
            credentials.set(response.getAccessToken());
            number++;
            long lifetimeMs = Math.max(response.getExpiresInMs(), MIN_LIFETIME_MS);
            renewAfter(lifetimeMs - lifetimeMs / 5, password);
        }
    }

    /** A failed renewal does not end the session: a stream outlives the token with which it was opened. */
    private void renewAfter(long delayMs, ClientIdentity.Password password) {
        renewal = loop.schedule(delayMs, () -> renew(password));
    }

    /** Returns the list of those who learn the outcome. */
    private List<Consumer<Boolean>> renew(ClientIdentity.Password password) {
        List<Consumer<Boolean>> calls = new ArrayList<>();
        waiting = calls;
        Consumer<Boolean> finish = isRenewed -> {
            waiting = null;
            hasFailed = !isRenewed;
            calls.forEach(call -> call.accept(isRenewed));
        };
        logIn(
                password,
                () -> {
                    log.debug("{} has logged in again", password);
                    finish.accept(true);
                },
                cause -> {
                    log.warn("{}; trying again in {} ms", cause, RETRY_MS);
                    renewAfter(RETRY_MS, password);
                    finish.accept(false);
                });
        return calls;
    }
}
