// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import java.util.List;

/**
 * The log of the durable data as this server sees it.
 *
 * @param problem why durable data cannot be written now, or empty
 * @param leader the server that orders the changes; empty if there is none or the log is not open
 * @param servers the servers that have the log; empty if it is not open
 * @param voters those of them that count for the majority
 * @param silentVoters those of these that do not answer the leader; only the leader knows them
 * @param differing the servers whose durable data differs from that of this one, which is an error
 * @param committed the last entry that this server knows to be on the disks of a majority
 * @param applied the last entry that is visible in this server's lists
 * @param term grows with each election of a leader
 * @param bytes the size of what a start would read
 * @param failedChanges how many changes through this server have failed since its start
 * @param clusterVersion the newest format version that all members can apply; 0 if the log is not open
 */
public record DurableLogView(
        String problem,
        String leader,
        List<String> servers,
        List<String> voters,
        List<String> silentVoters,
        List<String> differing,
        long committed,
        long applied,
        long term,
        long bytes,
        long failedChanges,
        int clusterVersion) {

    /** The server has no durable data, or has not opened its log. */
    public static final DurableLogView CLOSED =
            new DurableLogView("", "", List.of(), List.of(), List.of(), List.of(), 0, 0, 0, 0, 0, 0);

    /** The same with what this server knows of its changes. */
    public DurableLogView with(String newProblem, long newFailedChanges) {
        return new DurableLogView(
                newProblem,
                leader,
                servers,
                voters,
                silentVoters,
                differing,
                committed,
                applied,
                term,
                bytes,
                newFailedChanges,
                clusterVersion);
    }

    /** What people should look at: why durable data cannot be written, or which server lacks them. Empty if all is well. */
    public String trouble() {
        if (problem.isEmpty() && !differing.isEmpty()) {
            return "the durable data of this server differs from that of " + String.join(", ", differing);
        }
        return !problem.isEmpty() || silentVoters.isEmpty()
                ? problem
                : "these voting members do not replicate the Raft log: " + String.join(", ", silentVoters);
    }
}
