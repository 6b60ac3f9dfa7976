// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigFailure;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigEncoder;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Grant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What one watch needs to know about sealed values. Written by the watch's loop; any thread may read. */
final class WatchedSecrets {

    private final ConfigDelivery delivery;
    private final Caller caller;

    /** The configurations that could not be decrypted. Bounded by those that the watch selects. */
    private final Set<ConfigKey> failed = ConcurrentHashMap.newKeySet(1);

    /** The caller's grants for secrets at the start; null unless it has asked for decryption. */
    private volatile @Nullable List<Grant> grants;

    /** Whether the application uses a version although it is denied. */
    private volatile boolean ignoresCiphertext;

    /** Whether the caller can use neither plain text nor ciphertext, whatever its grants. */
    private volatile boolean rejectsSealed;

    WatchedSecrets(ConfigDelivery delivery, Caller caller) {
        this.delivery = delivery;
        this.caller = caller;
    }

    void enable(boolean ignoresCiphertext) {
        this.ignoresCiphertext = ignoresCiphertext;
        grants = delivery.secretGrants(caller);
    }

    void denyAll() {
        rejectsSealed = true;
    }

    boolean decrypts(ResolvedConfig wanted) {
        return grants != null && delivery.decryptsFor(caller, wanted.entry());
    }

    /** Whether sealed values are either decrypted or denied, so that each event depends on its content. */
    boolean dependsOnGrant() {
        return (grants != null || rejectsSealed) && delivery.checksGrants();
    }

    /** For a version that is not decrypted. A caller that has asked for the stored content is denied nothing. */
    CompletableFuture<Boolean> isDenied(ResolvedConfig wanted) {
        return dependsOnGrant() ? delivery.needsGrant(wanted) : CompletableFuture.completedFuture(false);
    }

    /** Whether the caller wants the plain text of a stored configuration, and would not get it. */
    boolean lacksGrant(ConfigKey stored) {
        return rejectsSealed ? delivery.checksGrants() : needsPlainText() && delivery.lacksGrant(caller, stored);
    }

    /** See {@link ConfigDelivery#describe}. */
    ListeningClient describeUnreported(ResolvedConfig wanted, ListeningClient listener) {
        if (rejectsSealed && delivery.isKnownAsSealed(wanted)) {
            return listener.rejecting(wanted.revision(), "it has not asked for the decryption of sealed values");
        }
        return needsPlainText() ? delivery.describe(caller, wanted, listener) : listener;
    }

    private boolean needsPlainText() {
        return grants != null && !ignoresCiphertext;
    }

    /** Whether the caller's revision says too little: its grant may have changed, or a decryption may have failed. */
    boolean needsEverything() {
        return grants != null && delivery.mayHavePlainText(caller);
    }

    /** Throws UNAVAILABLE if the caller is due other contents than it was sent. */
    void checkGrants() {
        if (grants != null && !delivery.secretGrants(caller).equals(grants)) {
            throw grantChanged();
        }
    }

    static RegistryException grantChanged() {
        return RegistryException.unavailable("the grant for secrets has changed; watch again");
    }

    /**
     * A reason may quote a secret, even one of another configuration that a placeholder names. So may the name
     * of a property, if a sealed value stands in the place of a key.
     */
    Delivery withoutSecrets(Delivery report) {
        if ((report.state() == Delivery.State.APPLIED && report.overridden().isEmpty())
                || delivery.secretGrants(caller).isEmpty()) {
            return report;
        }
        if (!report.error().isEmpty()) {
            return Delivery.reported(report.revision(), "the reason is withheld, because it may quote a secret");
        }
        String withheld = "(withheld)";
        return Delivery.accepted(
                report.revision(),
                report.restartProperties().isEmpty() ? List.of() : List.of(withheld),
                report.isRestartInherited(),
                report.overridden().isEmpty() ? Map.of() : Map.of(withheld, withheld));
    }

    /** Returns the event for the caller. */
    ConfigEvent.Builder onFailure(ConfigKey key, Throwable failure) {
        failed.add(key);
        return ConfigEvent.newBuilder()
                .setFailure(ConfigFailure.newBuilder()
                        .setKey(ConfigEncoder.key(key))
                        .setLoginOutdated(ConfigDelivery.isWithheld(failure))
                        .setReason(String.valueOf(Futures.cause(failure).getMessage())));
    }

    void onSent(ConfigKey key) {
        failed.remove(key);
    }

    Set<ConfigKey> failed() {
        return failed;
    }
}
