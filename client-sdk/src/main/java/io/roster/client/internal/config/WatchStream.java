// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.grpc.Status;
import io.roster.client.CiphertextPolicy;
import io.roster.client.ConfigName;
import io.roster.client.internal.session.ReopenedStream;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.WatchConfigsRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Watch calls of one subscription: one at a time, and a new one when it breaks. Loop only. */
final class WatchStream {
    private static final Logger log = LoggerFactory.getLogger(WatchStream.class);

    /** The content of a long configuration must be requested. */
    private static final long GET_TIMEOUT_MS = 10_000;

    /** The subscription. It is called only about the present call. */
    interface Owner {
        /** Continues on a session, with {@link WatchStream#open}. */
        void open(Session session);

        void onEvent(Session session, ConfigEvent event);

        /** The call has ended, or a request for content has failed. */
        void onEnd(Session session, Status status, long retryAfterMs);
    }

    private final WatchSettings settings;
    private final Owner owner;
    private final ReopenedStream calls;

    /** Those of the present call, from its first event on. */
    private @Nullable WatchReports reports;

    WatchStream(WatchSettings settings, Owner owner) {
        this.settings = settings;
        this.owner = owner;
        this.calls = new ReopenedStream(settings.loop(), settings.backoff());
    }

    /**
     * Replaces the present call.
     *
     * @param request has the selector and the revisions
     */
    void open(Session session, WatchConfigsRequest.Builder request) {
        end();
        WatchReports next = new WatchReports(settings.loop(), session, request.getSelectors(0), settings.backoff());
        Session.Renewal renewal = session.renewalOfLogin();
        request.setWatchId(next.watchId())
                .setProcess(session.hello().getProcess())
                .putAllLabels(settings.labels())
                .setDecrypt(true)
                .setIgnoresCiphertext(settings.ciphertext() == CiphertextPolicy.IGNORE)
                .setHandlesOutdatedLogin(renewal != null)
                .setClientIp(session.hello().getClientIp());
        calls.open(
                session,
                ConfigGrpc.getWatchMethod(),
                request.build(),
                event -> {
                    BooleanSupplier isPresent = calls.presence();
                    reports = next;
                    if (!calls.isRetrying()) {
                        calls.resetBackoff();
                    }
                    owner.onEvent(session, event);
                    if (event.getFailure().getLoginOutdated() && renewal != null && !calls.isRetrying()) {
                        ConfigName name = ConfigMessages.name(event.getFailure().getKey());
                        reopenWithNewLogin(session, renewal, name, isPresent, true);
                    }
                },
                (status, retryAfterMs) -> owner.onEnd(session, status, retryAfterMs));
    }

    /** The call stays open until the login succeeds, so that operators see a listener that lacks the secret. */
    private void reopenWithNewLogin(
            Session session, Session.Renewal renewal, ConfigName name, BooleanSupplier isPresent, boolean isFirst) {
        renewal.attempt(isRenewed -> {
            if (!isPresent.getAsBoolean()) {
                return;
            }
            if (isRenewed) {
                owner.open(session);
                return;
            }
            if (isFirst && calls.isRetrying()) {
                // Another configuration of the call has needed the same login.
                return;
            }
            if (isFirst) {
                log.warn(
                        "cannot decrypt the new version of {} until the client has logged in again, and that login failed;"
                                + " its listeners keep the last content. Check the client's credentials",
                        name);
            }
            calls.retryLater(0, () -> reopenWithNewLogin(session, renewal, name, isPresent, false));
        });
    }

    /**
     * Requests content that is too large for an event.
     *
     * @param onResponse gets null if the configuration was removed before this request. The next event reports that
     */
    void get(Session session, ConfigName name, Consumer<@Nullable Configuration> onResponse) {
        BooleanSupplier isPresent = calls.presence();
        read(
                session,
                name,
                found -> {
                    if (isPresent.getAsBoolean()) {
                        onResponse.accept(found);
                    }
                },
                (status, retryAfterMs) -> {
                    if (isPresent.getAsBoolean()) {
                        owner.onEnd(session, status, retryAfterMs);
                    }
                });
    }

    /**
     * Reads the version that the calls of this stream get.
     *
     * @param onResponse gets null if the configuration does not exist
     */
    void read(
            Session session,
            ConfigName name,
            Consumer<@Nullable Configuration> onResponse,
            Session.OnFailure onFailure) {
        session.call(
                ConfigGrpc.getGetMethod(),
                ConfigMessages.get(name, settings.labels(), session),
                GET_TIMEOUT_MS,
                onResponse,
                (status, retryAfterMs) -> {
                    if (status.getCode() == Status.Code.NOT_FOUND) {
                        onResponse.accept(null);
                    } else {
                        onFailure.accept(status, retryAfterMs);
                    }
                });
    }

    /** No effect before the first event of a call. */
    void report(ConfigName name, long revision, Outcome outcome) {
        if (reports != null) {
            reports.report(name, revision, outcome);
        }
    }

    /** @param retryAfterMs the delay that the server asks for, or 0 */
    void reopenLater(Session session, long retryAfterMs) {
        calls.retryLater(retryAfterMs, () -> owner.open(session));
    }

    /** Ends the present call at once. */
    void end() {
        calls.mute();
        if (reports != null) {
            reports.end();
            reports = null;
        }
        calls.end();
    }

    /** Passes on no more events. The call ends, and the future completes, when the server knows that this is no crash. */
    CompletableFuture<Void> close() {
        calls.mute();
        return (reports == null ? CompletableFuture.allOf() : reports.leave()).thenRun(this::end);
    }
}
