// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * How far the subscribers of a service are.
 *
 * @param subscribers the number of all subscribers
 * @param behind how many of them do not have the list
 * @param progress at most {@value #MAX_PROGRESS} subscribers, those that are behind first
 * @param problem why the report is incomplete, or empty
 * @param lostMembers the servers that count as lost, sorted. Their subscribers are unknown, and are not waited for.
 * @param mayBePolled whether another server may have clients that poll; see {@link Propagation#mayBePolled}
 * @param cached until when consumers of other servers may cache an old list; see {@link Propagation#cacheExpiry}
 */
public record SubscriberReport(
        int subscribers,
        int behind,
        List<SubscriberProgress> progress,
        String problem,
        List<String> lostMembers,
        boolean mayBePolled,
        CacheExpiry cached) {

    /** The most subscribers that a report names. */
    public static final int MAX_PROGRESS = 1_000;

    /** The report of a server without subscribers. */
    public static final SubscriberReport EMPTY = new SubscriberReport(0, 0, List.of(), "");

    /** The report of a server that is gone. Its subscribers have moved, but clients that poll may not have noticed yet. */
    public static final SubscriberReport GONE =
            new SubscriberReport(0, 0, List.of(), "", List.of(), true, CacheExpiry.NONE);

    /** A report that leaves no server out. */
    public SubscriberReport(int subscribers, int behind, List<SubscriberProgress> progress, String problem) {
        this(subscribers, behind, progress, problem, List.of(), false, CacheExpiry.NONE);
    }

    /** The report of a server that counts as lost. */
    public static SubscriberReport lost(String member) {
        return new SubscriberReport(0, 0, List.of(), "", List.of(member), true, CacheExpiry.NONE);
    }

    /** The report of a server that could not be asked. */
    public static SubscriberReport unknown(String problem) {
        return new SubscriberReport(0, 0, List.of(), problem, List.of(), !problem.isEmpty(), CacheExpiry.NONE);
    }

    /** Whether all subscribers have the list, except for those of lost servers. */
    public boolean isComplete() {
        return behind == 0 && problem.isEmpty();
    }

    /** Adds reports up. Each problem is kept once. */
    public static SubscriberReport sum(Collection<SubscriberReport> reports) {
        List<SubscriberProgress> behindFirst = new ArrayList<>();
        List<SubscriberProgress> others = new ArrayList<>();
        int subscribers = 0;
        int behind = 0;
        Set<String> problems = new LinkedHashSet<>();
        for (SubscriberReport report : reports) {
            subscribers += report.subscribers();
            behind += report.behind();
            problems.addAll(List.of(report.problem().split("; ", -1)));
            report.progress().forEach(each -> (each.state().isUpToDate() ? others : behindFirst).add(each));
        }
        behindFirst.addAll(others);
        problems.remove("");
        return new SubscriberReport(
                subscribers,
                behind,
                List.copyOf(behindFirst.subList(0, Math.min(MAX_PROGRESS, behindFirst.size()))),
                String.join("; ", problems),
                reports.stream()
                        .flatMap(each -> each.lostMembers().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                reports.stream().anyMatch(SubscriberReport::mayBePolled),
                reports.stream().map(SubscriberReport::cached).reduce(CacheExpiry.NONE, CacheExpiry::max));
    }
}
