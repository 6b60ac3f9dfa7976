// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.Collection;
import java.util.Optional;

/**
 * A listener that reports by itself whether it has applied a content, for example from another thread. Until it does,
 * the server shows the content as delivered, and the local cache does not save it.
 */
@FunctionalInterface
public interface AcknowledgingConfigListener extends ConfigListener {
    /** The report about one content. Any thread. It has no effect once the listener has received another content. */
    interface Acknowledgement {
        /** The application uses the content. */
        void applied();

        /**
         * The application accepts the content, but uses these properties only after a restart. Operators see the first
         * ten names, so never pass values. A rollout continues, and the local cache saves the content. Without names, or
         * with a server of 0.4, this is the same as {@link #applied}.
         */
        default void needsRestart(Collection<String> properties) {
            applied();
        }

        /** The application cannot use the content. Operators see the reason, and a rollout is rolled back. */
        void rejected(String reason);

        /** Whether the content has come only as a rollout's or a gray version. A promotion makes this false. */
        default boolean isCanary() {
            return false;
        }

        /** Whether the content has decrypted secrets. Do not log it then; the reason of a rejection is not sent. */
        default boolean holdsSecrets() {
            return false;
        }
    }

    /** Like {@link ConfigListener#onChange}. An exception rejects the content. */
    void onChange(Optional<Config> config, Acknowledgement acknowledgement);

    /** For code that wraps this listener in a plain one: a rejection then throws an exception. */
    @Override
    default void onChange(Optional<Config> config) {
        onChange(config, new Acknowledgement() {
            @Override
            public void applied() {}

            @Override
            public void rejected(String reason) {
                throw new IllegalArgumentException(reason);
            }
        });
    }
}
