// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.watch;

import io.roster.client.ServerStatus;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.ConnectionObserver;
import io.roster.client.internal.session.LocalCall;
import io.roster.client.internal.subscription.Mailbox;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Notifies listeners when the client's state or server changes. Loop only, except for {@link #watch}. */
public final class StatusWatches implements ConnectionObserver {
    private final EventLoop loop;
    private final Calls calls;
    private final Executor listeners;
    private final Set<Mailbox<ServerStatus>> mailboxes = new LinkedHashSet<>();

    /** Null before the client starts to connect. */
    private @Nullable ServerStatus last;

    public StatusWatches(EventLoop loop, Calls calls, Executor listeners) {
        this.loop = loop;
        this.calls = calls;
        this.listeners = listeners;
    }

    /** Adds a listener, which first gets the present status. Any thread. */
    public Watch watch(Consumer<ServerStatus> listener) {
        Mailbox<ServerStatus> mailbox = new Mailbox<>("the server status", listener, listeners, loop) {
            @Override
            protected void deliver(ServerStatus status) {
                listener.accept(status);
            }
        };
        Call<Void> opened = new LocalCall("watch the server status") {
            @Override
            protected void begin() {
                mailboxes.add(mailbox);
                mailbox.put(Objects.requireNonNull(last));
                answer().complete(null);
            }

            @Override
            protected void undo() {
                remove(mailbox);
            }
        };
        return new Watch(
                calls.submit(opened),
                () -> calls.submit(LocalCall.of("stop watching the server status", () -> remove(mailbox)))
                        .answer());
    }

    @Override
    public void onStatus(ServerStatus status) {
        ServerStatus before = last;
        last = status;
        if (status.state() == ServerStatus.State.CLOSED) {
            List.copyOf(mailboxes).forEach(this::remove);
        } else if (before == null
                || before.state() != status.state()
                || !Objects.equals(before.serverId(), status.serverId())) {
            mailboxes.forEach(mailbox -> mailbox.put(status));
        }
    }

    private void remove(Mailbox<ServerStatus> mailbox) {
        mailboxes.remove(mailbox);
        mailbox.close();
    }
}
