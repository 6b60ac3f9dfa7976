// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.Delivery;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.core.model.Budget;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one watch was sent during rollouts, and what its client has reported. A rollout changes its clients without a
 * new revision, so the watch's position alone does not say what the client has. Written by the watch's loop; any thread
 * may read.
 */
final class WatchedVersions {

    /** The memory of a report without its strings. */
    private static final long REPORT_BYTES = 100;

    /** The memory of the name of a property or a source, without its characters. */
    private static final long NAME_BYTES = 48;

    private final Budget.Reservation memory;

    /** The revisions that were sent, 0 for no version. Bounded by the running rollouts that the watch selects. */
    private final Map<ConfigKey, Long> inRollout = new ConcurrentHashMap<>(1);

    private final Map<ConfigKey, Delivery> reports = new ConcurrentHashMap<>(1);

    WatchedVersions(Budget.Reservation memory) {
        this.memory = memory;
    }

    static boolean hasRollout(ResolvedConfig config) {
        ConfigEntry entry = config.entry();
        return entry != null && entry.runningRollout() != null;
    }

    void onSent(ConfigKey key, ResolvedConfig config) {
        if (hasRollout(config)) {
            inRollout.put(key, config.revision());
        } else {
            inRollout.remove(key);
        }
    }

    /** The last revision that was sent; null unless a rollout was running then. */
    @Nullable
    Long sentInRollout(ConfigKey key) {
        return inRollout.get(key);
    }

    Set<ConfigKey> keysInRollout() {
        return inRollout.keySet();
    }

    /** @throws RegistryException RESOURCE_EXHAUSTED if the listeners of the user need too much memory */
    void onReport(ConfigKey key, Delivery report) {
        memory.add(bytes(key, report));
        Delivery replaced = reports.put(key, report);
        if (replaced != null) {
            memory.remove(bytes(key, replaced));
        }
    }

    /** The configurations whose last report is a rejection, of whichever revision. */
    Stream<ConfigKey> rejected() {
        return reports.entrySet().stream()
                .filter(each -> each.getValue().state() == Delivery.State.REJECTED)
                .map(Map.Entry::getKey);
    }

    Map<ConfigKey, Delivery> lastReports() {
        return Collections.unmodifiableMap(reports);
    }

    /** The client has processed the removal of a configuration. */
    void forgetReport(ConfigKey key) {
        Delivery report = reports.remove(key);
        if (report != null) {
            memory.remove(bytes(key, report));
        }
    }

    /** Earlier reports may be about other contents with the same revisions. */
    void forgetReports() {
        reports.forEach((key, report) -> memory.remove(bytes(key, report)));
        reports.clear();
    }

    private static long bytes(ConfigKey key, Delivery report) {
        long names = Stream.of(
                        report.restartProperties(),
                        report.overridden().keySet(),
                        report.overridden().values())
                .flatMap(Collection::stream)
                .mapToLong(name -> NAME_BYTES + 2L * name.length())
                .sum();
        return REPORT_BYTES + key.bytes() + 2L * report.error().length() + names;
    }

    /** The report about the revision that the client has. One about another revision does not count. */
    Delivery reported(ConfigKey key, long revision) {
        Delivery report = reports.get(key);
        return report != null && report.revision() == revision
                ? report
                : new Delivery(revision, Delivery.State.PENDING, "");
    }
}
