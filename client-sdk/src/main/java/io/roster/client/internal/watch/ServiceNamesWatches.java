// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.watch;

import io.roster.client.ServerStatus;
import io.roster.client.ServiceNamesEvent;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.ConnectionObserver;
import io.roster.client.internal.session.LocalCall;
import io.roster.client.internal.session.Rejection;
import io.roster.client.internal.session.Session;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The watches of a client on the names of services. Loop only, except for {@link #watch}. */
public final class ServiceNamesWatches implements ConnectionObserver {
    private static final long FIRST_RETRY_MS = 200;
    private static final long LAST_RETRY_MS = 10_000;

    private final EventLoop loop;
    private final Calls calls;
    private final Executor listeners;
    private final Backoff backoff;
    private final Set<ServiceNamesWatch> watches = new LinkedHashSet<>();
    private @Nullable Session session;

    public ServiceNamesWatches(EventLoop loop, Calls calls, Executor listeners, RandomGenerator random) {
        this.loop = loop;
        this.calls = calls;
        this.listeners = listeners;
        this.backoff = new Backoff(FIRST_RETRY_MS, LAST_RETRY_MS, random);
    }

    /** Opens a watch, which is in effect when it has its first names. Any thread. */
    public Watch watch(String namespace, String group, Consumer<ServiceNamesEvent> listener) {
        Opening opening = new Opening(new WatchedGroup(namespace, group), listener);
        return new Watch(
                calls.submit(opening),
                () -> calls.submit(LocalCall.of("stop watching services", opening::undo))
                        .answer());
    }

    @Override
    public void onSession(@Nullable Session next) {
        session = next;
        List.copyOf(watches).forEach(watch -> watch.continueOn(next));
    }

    @Override
    public void onStatus(ServerStatus status) {
        if (status.state() == ServerStatus.State.CLOSED) {
            watches.forEach(ServiceNamesWatch::close);
            watches.clear();
        }
    }

    private final class Opening extends LocalCall implements ServiceNamesWatch.Owner {
        private final ServiceNamesWatch watch;

        Opening(WatchedGroup group, Consumer<ServiceNamesEvent> listener) {
            super("watch " + group);
            watch = new ServiceNamesWatch(
                    loop, group, backoff, new ServiceNamesMailbox(group, listener, listeners, loop), this);
        }

        @Override
        protected void begin() {
            watches.add(watch);
            watch.continueOn(session);
        }

        @Override
        public void onNames() {
            answer().complete(null);
        }

        @Override
        public boolean onRejected(Rejection rejection) {
            if (answer().isDone()) {
                return false;
            }
            failOrRetry(rejection);
            return true;
        }

        @Override
        protected boolean isRead() {
            return true;
        }

        @Override
        protected void continueOffline() {
            answer().complete(null);
        }

        @Override
        protected void undo() {
            watches.remove(watch);
            watch.close();
        }
    }
}
