// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.Config;
import io.roster.client.ConfigListener;
import io.roster.client.ConfigName;
import io.roster.client.internal.subscription.Mailbox;
import io.roster.proto.v1.Configuration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Delivers the contents of a configuration to one listener, and keeps what it says about the last one. */
final class ConfigMailbox extends Mailbox<Configuration> {
    private final ConfigListener listener;
    private final ConfigReceiver receiver;

    /**
     * @param onOutcome runs on the loop when the listener has applied or rejected a version
     */
    ConfigMailbox(
            ConfigName name, ConfigListener listener, Executor executor, WatchSettings settings, Runnable onOutcome) {
        super(name, listener, executor, settings.loop());
        this.listener = listener;
        this.receiver = new ConfigReceiver(
                listener, settings.rejections(), () -> settings.loop().execute(onOutcome));
    }

    ConfigListener listener() {
        return listener;
    }

    /** See {@link ConfigReceiver#outcome}. */
    @Nullable
    Outcome outcome(Optional<Config> config) {
        return receiver.outcome(config);
    }

    @Override
    protected void deliver(Configuration version) {
        receiver.deliver(version);
    }
}
