// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.roster.client.RosterException;
import io.roster.client.internal.loop.EventLoop;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members whose addresses the client has learned from a server. Behind a load balancer, they may be unreachable. So
 * they are probed in the background, one after another, and only one that has responded is offered for a session. Loop
 * only.
 */
final class LearnedServers {
    private static final Logger log = LoggerFactory.getLogger(LearnedServers.class);

    /** An accepted connection would prove nothing, because a sidecar accepts them for any address. */
    private static final MethodDescriptor<InputStream, InputStream> HEALTH_CHECK = MethodDescriptor.newBuilder(
                    new Unparsed(), new Unparsed())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("grpc.health.v1.Health/Check")
            .build();

    /** A member, and an open channel to it. */
    record Contact(ServerAddress address, ManagedChannel channel) {}

    private final EventLoop loop;
    private final Connector.Target target;
    private final RandomGenerator random;
    private final Urgency urgency;
    private final Runnable onFound;

    /** The next search begins with the first. */
    private final Queue<ServerAddress> addresses = new ArrayDeque<>();

    private @Nullable Contact contact;
    private boolean hasResponded;
    private boolean hasSearchFailed;

    /** Starts a search or, while there is a contact, ends its probe. */
    private EventLoop.Timer timer = () -> {};

    /** @param onFound is called when {@link #take} has a result */
    LearnedServers(EventLoop loop, Connector.Target target, RandomGenerator random, Urgency urgency, Runnable onFound) {
        this.loop = loop;
        this.target = target;
        this.random = random;
        this.urgency = urgency;
        this.onFound = onFound;
    }

    /** Takes the members that the present server knows, each as host:port. */
    void learn(List<String> members, ServerAddress present) {
        List<ServerAddress> others = new ArrayList<>();
        for (String text : members) {
            try {
                others.add(ServerAddress.parse(text));
            } catch (RosterException malformed) {
                log.warn("ignoring an invalid member address from the server: {}", malformed.getMessage());
            }
        }
        others.removeAll(target.servers());
        boolean isLearned = others.remove(present);
        if (!others.isEmpty()) {
            // The clients of a failed member spread over the others.
            Collections.rotate(others, random.nextInt(others.size()));
        }
        addresses.clear();
        addresses.addAll(others);
        if (isLearned) {
            addresses.add(present);
        }
    }

    boolean isEmpty() {
        return addresses.isEmpty();
    }

    /** Probes each member once, until one responds. No effect while a search runs or has a result. */
    void searchAfter(long delayMs) {
        if (contact == null && !isEmpty()) {
            timer.cancel();
            timer = loop.schedule(delayMs, () -> probe(addresses.size()));
        }
    }

    /** Forgets earlier failures, also those of a search that is running. */
    void startOver() {
        hasSearchFailed = false;
        if (contact != null && !hasResponded) {
            probe(addresses.size());
        }
    }

    boolean haveAllFailed() {
        return isEmpty() || hasSearchFailed;
    }

    /** Hands over the member that has responded, if there is one. */
    @Nullable
    Contact take() {
        if (!hasResponded) {
            return null;
        }
        Contact found = contact;
        contact = null;
        hasResponded = false;
        return found;
    }

    void endSearch() {
        timer.cancel();
        if (contact != null) {
            contact.channel().shutdownNow();
        }
        contact = null;
        hasResponded = false;
    }

    private void probe(int remaining) {
        endSearch();
        if (remaining == 0 || isEmpty()) {
            hasSearchFailed = true;
            return;
        }
        ServerAddress address = addresses.remove();
        addresses.add(address);
        Runnable next = () -> probe(remaining - 1);
        timer = loop.schedule(urgency.isActive() ? Urgency.ACCEPT_TIMEOUT_MS : Session.CONNECT_TIMEOUT_MS, next);
        try {
            contact = new Contact(address, target.channels().open(address));
            callHealthCheck(contact, next);
        } catch (RuntimeException unusable) {
            log.debug("cannot connect to {}", address, unusable);
            next.run();
        }
    }

    private void callHealthCheck(Contact probed, Runnable next) {
        ClientCall<InputStream, InputStream> call = probed.channel().newCall(HEALTH_CHECK, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        loop.execute(() -> onResult(probed, status, next));
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(InputStream.nullInputStream());
        call.halfClose();
    }

    private void onResult(Contact probed, Status status, Runnable next) {
        if (!probed.equals(contact)) {
            return;
        }
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            log.debug("cannot connect to {}: {}", probed.address(), status.getDescription());
            next.run();
        } else {
            timer.cancel();
            hasResponded = true;
            hasSearchFailed = false;
            onFound.run();
        }
    }

    /** The request is empty, and the response is not read. */
    private static final class Unparsed implements MethodDescriptor.Marshaller<InputStream> {
        @Override
        public InputStream stream(InputStream value) {
            return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
            return stream;
        }
    }
}
