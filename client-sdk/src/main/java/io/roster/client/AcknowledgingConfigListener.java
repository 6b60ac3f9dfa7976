// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import java.util.Collection;
import java.util.Optional;

/**
 * A configuration listener that reports explicitly whether it has applied a version, for example from another thread.
 * Until it reports, the server shows the version as delivered, and the local cache does not save it.
 */
@FunctionalInterface
public interface AcknowledgingConfigListener extends ConfigListener {
    /**
     * Reports the result of one version to the server. Any thread may call its methods, and they do not block. A report
     * has no effect once the listener has received different content.
     */
    interface Acknowledgement {
        /** Reports that the application uses this version. */
        void applied();

        /**
         * Reports that the application accepts this version, but needs a restart to use some of its properties. A
         * canary rollout continues, and the local cache saves the version. Without names, this has the effect of
         * {@link #applied}.
         *
         * @param properties the names of those properties. Operators see the first ten, so never pass values
         */
        default void needsRestart(Collection<String> properties) {
            applied();
        }

        /**
         * Reports that the application accepts this version, but does not use all of its values.
         *
         * @param unused the properties whose values it does not use, and why
         */
        default void accepted(UnusedProperties unused) {
            needsRestart(unused.needRestart());
        }

        /**
         * Reports that the application cannot use this version. If the version belongs to a canary rollout, the rollout
         * is rolled back. The deletion of a configuration cannot be rejected.
         *
         * @param reason shown to operators, unless the content {@linkplain #holdsSecrets holds secrets}
         */
        void rejected(String reason);

        /**
         * Whether this is a gray version or the version of a canary rollout. The result changes to false when the
         * content becomes the stable version; the listener is not called again for that.
         */
        default boolean isCanary() {
            return false;
        }

        /**
         * Whether the content contains decrypted secrets. Do not log such content. If you reject it, the client does
         * not send the reason, which might quote a secret.
         */
        default boolean holdsSecrets() {
            return false;
        }

        /**
         * Whether the content has ciphertext in place of values, because the client lacks the secrets grant. With
         * {@link CiphertextPolicy#DENY}, no listener gets such content.
         */
        default boolean lacksSecretsGrant() {
            return false;
        }
    }

    /**
     * Called on the listener executor with the current version after subscribing, and then whenever the content
     * changes. Throwing an exception rejects the version.
     *
     * @param config empty if the configuration does not exist
     * @param acknowledgement takes the result, during this call or later
     */
    void onChange(Optional<Config> config, Acknowledgement acknowledgement);

    /**
     * Calls {@link #onChange(Optional, Acknowledgement)} for code that wraps this listener in a plain
     * {@link ConfigListener}. The client itself does not call this method.
     *
     * @throws IllegalArgumentException if the listener rejects the version during the call
     */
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
