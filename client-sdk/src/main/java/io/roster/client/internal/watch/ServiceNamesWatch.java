// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.watch;

import io.grpc.Status;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Rejection;
import io.roster.client.internal.session.ReopenedStream;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.UnaryCall;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.WatchServicesRequest;
import io.roster.proto.v1.WatchServicesResponse;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listener's watch on the names of a group: a stream of the server, which is opened again when it breaks. Each
 * stream sends all names. Those of earlier streams stay until the server says that its list is complete. Loop only.
 */
final class ServiceNamesWatch {
    private static final Logger log = LoggerFactory.getLogger(ServiceNamesWatch.class);

    /** Receives the results of a watch's streams. */
    interface Owner {
        /** The listener has been given the names. */
        void onNames();

        /** A server has rejected the watch. Returns whether the application learns of that from its call. */
        boolean onRejected(Rejection rejection);
    }

    private final WatchedGroup group;
    private final ReopenedStream stream;
    private final ServiceNamesMailbox mailbox;
    private final Owner owner;
    private final SortedNames names = new SortedNames();

    /** The names of earlier streams that the present one has not sent. */
    private Set<ServiceName> unconfirmed = new HashSet<>();

    private boolean hasWarned;

    ServiceNamesWatch(EventLoop loop, WatchedGroup group, Backoff backoff, ServiceNamesMailbox mailbox, Owner owner) {
        this.group = group;
        this.stream = new ReopenedStream(loop, backoff);
        this.mailbox = mailbox;
        this.owner = owner;
    }

    /** Opens a stream on a session; with null, the watch waits for the next one. */
    void continueOn(@Nullable Session session) {
        stream.end();
        if (session == null) {
            return;
        }
        names.discardChanges();
        unconfirmed = new HashSet<>(names.list());
        stream.open(
                session,
                RegistryGrpc.getWatchServicesMethod(),
                WatchServicesRequest.newBuilder()
                        .setNamespace(group.namespace())
                        .setGroup(group.name())
                        .build(),
                this::onResponse,
                (status, retryAfterMs) -> onEnd(session, status, retryAfterMs));
    }

    /** Ends the watch; its listener receives no more events. */
    void close() {
        stream.end();
        mailbox.close();
    }

    private void onResponse(WatchServicesResponse response) {
        for (String added : response.getAddedList()) {
            ServiceName service = group.service(added);
            if (!unconfirmed.remove(service)) {
                names.add(service);
            }
        }
        response.getRemovedList().forEach(removed -> names.remove(group.service(removed)));
        if (response.getComplete()) {
            unconfirmed.forEach(names::remove);
            unconfirmed = new HashSet<>();
        }
        if (!response.getMore()) {
            stream.resetBackoff();
            hasWarned = false;
            mailbox.put(names.applyChanges());
            owner.onNames();
        }
    }

    private void onEnd(Session session, Status status, long retryAfterMs) {
        stream.end();
        // Set first, because the owner may close this watch.
        stream.retryLater(retryAfterMs, () -> continueOn(session));
        if (UnaryCall.isTemporary(status)) {
            return;
        }
        if (status.getCode() == Status.Code.PERMISSION_DENIED && !names.list().isEmpty()) {
            names.discardChanges();
            names.list().forEach(names::remove);
            mailbox.put(names.applyChanges());
        }
        RosterException rejection = UnaryCall.exception(
                "watch " + group,
                status.getCode() == Status.Code.UNIMPLEMENTED
                        ? status.withDescription("the server is older than 0.10; upgrade it, or poll getServices")
                        : status);
        if (!owner.onRejected(new Rejection(rejection, retryAfterMs)) && !hasWarned) {
            hasWarned = true;
            log.warn("{}; trying again", rejection.getMessage());
        }
    }
}
