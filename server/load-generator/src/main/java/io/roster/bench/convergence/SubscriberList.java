// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.convergence;

import io.roster.bench.wire.Address;
import io.roster.bench.wire.ListUpdate;
import io.roster.bench.wire.Listed;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One subscriber's copy of one service's list, built only from the updates it receives, as a client does. It reports
 * every update that a correct server never sends. Confined to the subscriber's loop, except {@link #revision}.
 */
public final class SubscriberList {

    private final String service;
    private final Map<Address, Listed> list = new HashMap<>();
    private long digest;
    private long epoch;
    private volatile long revision;
    private boolean isInitialized;

    public SubscriberList(String service) {
        this.service = service;
    }

    /** The revision of the last update. Any thread. */
    public long revision() {
        return revision;
    }

    public long epoch() {
        return epoch;
    }

    /** Whether the first full list has arrived. */
    public boolean isInitialized() {
        return isInitialized;
    }

    /** The instances in the list. */
    public Collection<Listed> instances() {
        return List.copyOf(list.values());
    }

    /** Applies an update. An incorrect update is reported and then applied, as a client would do. */
    public void apply(ListUpdate update, ListChangeListener listener) {
        checkOrder(update, listener);
        if (update.isFull()) {
            Set<Address> left = new HashSet<>(list.keySet());
            update.upserted().forEach(instance -> left.remove(instance.address()));
            left.forEach(address -> remove(address, listener));
        }
        update.upserted().forEach(instance -> put(instance, listener));
        update.removed().forEach(address -> remove(address, listener));
        isInitialized = true;
        epoch = update.epoch();
        revision = update.toRevision();
        if (update.hasRevision() && digest != update.digest()) {
            listener.onViolation(
                    service + " at revision " + revision + ": the list differs from the digest of the update");
        }
    }

    private void checkOrder(ListUpdate update, ListChangeListener listener) {
        if (!update.hasRevision() || (update.isFull() && !isInitialized)) {
            return;
        }
        if (!isInitialized) {
            listener.onViolation(service + ": a difference arrived before the first full list");
        } else if (update.epoch() != epoch) {
            listener.onViolation(service + ": epoch " + update.epoch() + " after " + epoch);
        } else if (update.toRevision() <= revision) {
            listener.onViolation(service + ": revision " + update.toRevision() + " arrived after " + revision
                    + " (repeated or outdated)");
        } else if (!update.isFull() && update.fromRevision() != revision) {
            listener.onViolation(service + ": a difference to revision " + update.fromRevision()
                    + " arrived at revision " + revision + " (an update is missing)");
        }
    }

    private void put(Listed instance, ListChangeListener listener) {
        Listed former = list.put(instance.address(), instance);
        digest += instance.digest() - (former == null ? 0 : former.digest());
        if (!instance.equals(former)) {
            listener.onChanged(instance.address(), former, instance);
        }
    }

    private void remove(Address address, ListChangeListener listener) {
        Listed former = list.remove(address);
        if (former != null) {
            digest -= former.digest();
            listener.onChanged(address, former, null);
        }
    }
}
