// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;

/**
 * The budgets of one registry. The registry counts the totals, replicas included. Whoever knows the owner of some data
 * {@linkplain #charge charges} it. Thread: any.
 *
 * @param heap everything that clients make the server hold
 * @param bytes the part of {@code heap} for services, instances and what is set for them
 * @param instances the number of registrations
 * @param services the number of services, including those that only have subscribers
 * @param awaited shares the room for subscribed services that do not exist among accounts
 */
public record RegistryBudgets(Budget heap, Budget bytes, Budget instances, Budget services, Budget awaited) {

    /** Services that do not exist may use this part of the limits. */
    public static final int AWAITED_PART = 4;

    /** Creates unused budgets. */
    public static RegistryBudgets of(Limits limits) {
        MemoryLimits memory = limits.memory();
        Budget heap = Budget.ofHeap(memory.heapBytes());
        return new RegistryBudgets(
                heap,
                heap.part(
                        "max-registry-bytes",
                        memory.registryBytes(),
                        memory.share(),
                        "shorten the metadata, deregister some, or raise the limit"),
                new Budget("max-instances", limits.instances(), memory.share(), "raise the limit"),
                new Budget("max-services", limits.services(), memory.share(), "raise the limit"),
                new Budget(
                        "bytes of subscribed services that do not exist",
                        memory.registryBytes() / AWAITED_PART,
                        memory.share(),
                        "raise max-registry-bytes"));
    }

    /**
     * Checks that an account or a namespace may add so much.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED. It has a time to try again only if the heap is full, where clients
     *     come and go; at the other limits, somebody has to remove data first
     */
    public void check(String owner, long moreServices, long moreInstances, long moreBytes) {
        try {
            services.check(owner, moreServices);
            bytes.check(owner, moreBytes);
            instances.check(owner, moreInstances);
        } catch (RegistryException full) {
            throw heap.fits(owner, moreBytes) ? full.retryAfter(0) : full;
        }
    }

    /** Charges an account or a namespace for data that the totals include. Negative numbers undo it. */
    public void charge(String owner, long moreInstances, long moreBytes) {
        instances.move("", owner, moreInstances);
        bytes.move("", owner, moreBytes);
    }
}
