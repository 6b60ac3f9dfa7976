// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.report;

import io.roster.server.core.command.EphemeralCommand.RecordHeartbeat;
import java.util.List;
import java.util.Map;

/**
 * The registry in numbers. Immutable.
 *
 * @param services services that exist
 * @param heldServices services held in memory, including those that only have subscribers
 * @param claims registrations, visible or not
 * @param heldRemovals registrations whose removal self-preservation holds back
 * @param selfPreservationActivations how often self-preservation began to hold removals of a service back, since the
 *     start
 * @param rejectedCommands commands refused because a mailbox was full, since the start
 * @param bytes the estimated memory of all services and registrations
 * @param added registrations that clients of this server have added, and persistent ones, since the start
 * @param removed how many of the {@code added} registrations were removed, by reason
 * @param published changed lists that were published, since the start
 * @param listed instances that consumers get
 * @param healthy how many of these are healthy
 * @param commands the executed commands by kind, since the start
 * @param failures failures of the server itself that it has recovered from, since the start; the log has the errors
 */
public record RegistryStats(
        long services,
        long heldServices,
        long claims,
        long heldRemovals,
        long selfPreservationActivations,
        long rejectedCommands,
        long bytes,
        long added,
        Map<RemovalReason, Long> removed,
        long published,
        long listed,
        long healthy,
        List<CommandCount> commands,
        long failures) {

    /** Heartbeats since the start. */
    public long heartbeats() {
        return commands.stream()
                .filter(count -> count.command().equals(RecordHeartbeat.class.getSimpleName()))
                .mapToLong(CommandCount::applied)
                .sum();
    }
}
