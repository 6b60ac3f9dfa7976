// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.MembersReport;
import io.roster.proto.storage.v1.StoredMembers;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which servers this one works with. These are the latest members of its Raft log, from its own copy or from the report
 * of another server: a member that was down may need them to find the leader. While the log holds none, they are those
 * of its own list. Thread: any; guarded by this object's monitor, and does not block.
 */
public final class KnownMembers {

    private final Member self;
    private final boolean isFoundByDns;

    private final Supplier<StoredMembers> applied;
    private final BooleanSupplier hasLog;

    /** The last list of this server that had this server. */
    private MemberList own;

    /** Its present list, with or without it. */
    private MemberList latest;

    /** The last complete list that it has reported. */
    private Set<String> reported = Set.of();

    /** The servers that have left its list in this run. */
    private final Queue<String> unlisted = EvictingQueue.create(AgreedMembers.MAX_REMOVED);

    /** Null until this server has opened a log. */
    private @Nullable String logId;

    private StoredMembers agreed = StoredMembers.getDefaultInstance();
    private String agreedLogId = "";

    /** The last list of each server. */
    private final Map<String, Set<String>> lists = new HashMap<>();

    /** The lists of those that answered when they were last asked; null before that. */
    private @Nullable Map<String, Set<String>> answering;

    private volatile Present present;

    /**
     * What follows from all that is known.
     *
     * @param members those that share the Raft log
     * @param peers those that exchange registrations with this server
     * @param isInLog whether they come from the log
     */
    public record Present(MemberList members, MemberList peers, boolean isInLog, boolean isRemoved) {}

    /**
     * @param isFoundByDns whether addresses come and go without an operator
     * @param applied the members in this server's copy of the log
     * @param hasLog whether it has such a copy
     */
    public KnownMembers(
            MemberList first, boolean isFoundByDns, Supplier<StoredMembers> applied, BooleanSupplier hasLog) {
        this.applied = applied;
        this.hasLog = hasLog;
        this.self = first.self();
        this.isFoundByDns = isFoundByDns;
        this.own = first;
        this.latest = first;
        this.present = new Present(first, first, false, false);
    }

    public Present present() {
        return present;
    }

    /** Reads what this server has applied. */
    public synchronized Present refresh() {
        if (logId != null) {
            adopt(applied.get(), logId);
        }
        Present next = decide(AgreedMembers.of(agreed));
        lists.keySet().retainAll(next.peers().names());
        present = next;
        return next;
    }

    public synchronized void onList(MemberList next) {
        latest = next;
        if (next.hasSelf()) {
            unlisted.addAll(Sets.difference(own.names(), next.names()));
            own = next;
        }
    }

    /** The members of another log say nothing about this one, for example after {@code recover}. */
    public synchronized void onLogId(String id) {
        logId = id;
        if (!id.equals(agreedLogId)) {
            agreed = StoredMembers.getDefaultInstance();
            agreedLogId = id;
        }
    }

    /** Any server may call this one, so its report only counts if it has the same log. */
    public synchronized void onQuestion(MembersReport report) {
        if (report.getLogId().equals(logId)) {
            adopt(report.getAgreed(), report.getLogId());
        }
    }

    /** All peers were asked, and these have answered. Looks at the disk. */
    public void onAnswers(Map<String, MembersReport> answers) {
        boolean acceptsAnyLog = !hasLog.getAsBoolean();
        Map<String, Set<String>> answered = listsIn(answers);
        synchronized (this) {
            for (MembersReport report : answers.values()) {
                if (logId == null ? acceptsAnyLog : logId.equals(report.getLogId())) {
                    adopt(report.getAgreed(), report.getLogId());
                }
            }
            answering = answered;
            lists.putAll(answered);
        }
    }

    /** The complete lists in some reports, by the same keys. */
    public static Map<String, Set<String>> listsIn(Map<String, MembersReport> reports) {
        Map<String, Set<String>> complete = new TreeMap<>();
        reports.forEach((server, report) -> {
            if (report.getListCount() > 0) {
                complete.put(server, Set.copyOf(report.getListList()));
            }
        });
        return complete;
    }

    /**
     * What this server tells the others.
     *
     * @param connected the other members that are connected: one that DNS has dropped stays while it runs
     */
    public synchronized MembersReport.Builder report(Collection<String> connected) {
        MembersReport.Builder report = MembersReport.newBuilder()
                .setAgreed(agreed)
                .setLogId(agreedLogId)
                .addAllConnected(connected);
        if (!latest.isComplete()) {
            return report;
        }
        Set<String> list = new TreeSet<>(latest.names());
        if (isFoundByDns) {
            list.add(self.name());
            reported.stream().filter(connected::contains).forEach(list::add);
        }
        reported = list;
        return report.addAllList(list);
    }

    /** Whether a server may keep its copy of the log. Without members in the log, differing lists remove nobody. */
    public synchronized boolean keepsCopy(String server) {
        Present now = refresh();
        if (now.isInLog()) {
            return now.members().names().contains(server);
        } else if (server.equals(self.name())) {
            return !now.isRemoved();
        }
        return answering == null
                || own.hasOther(server)
                || answering.entrySet().stream()
                        .anyMatch(each ->
                                own.hasOther(each.getKey()) && each.getValue().contains(server));
    }

    /** Whether a server has left this one's list since the start, or is still on another one's. */
    public synchronized boolean wasListed(String server) {
        return unlisted.contains(server) || lists.values().stream().anyMatch(list -> list.contains(server));
    }

    /** How the list of this server differs from the members or from another list; empty if it does not. */
    public synchronized String difference() {
        if (!latest.isComplete() || reported.isEmpty()) {
            return "";
        }
        String list = "its --cluster-members lists " + sorted(reported);
        if (agreed.getRevision() > 0) {
            return reported.equals(Set.copyOf(agreed.getMembersList()))
                    ? ""
                    : list + ", but the members are " + sorted(agreed.getMembersList());
        }
        return Optional.ofNullable(answering).orElse(Map.of()).entrySet().stream()
                .filter(other -> !other.getValue().equals(reported))
                .map(other -> list + ", but that of " + other.getKey() + " is " + sorted(other.getValue()))
                .findFirst()
                .orElse("");
    }

    private static String sorted(Collection<String> names) {
        return String.join(",", new TreeSet<>(names));
    }

    private void adopt(StoredMembers members, String id) {
        if (members.getRevision() > agreed.getRevision()) {
            agreed = members;
            agreedLogId = id;
        }
    }

    private Present decide(AgreedMembers inLog) {
        if (!inLog.isInLog()) {
            return new Present(own, own, false, isUnlisted());
        }
        boolean isMember = inLog.members().contains(self.name());
        boolean isRemoved = inLog.removed().contains(self.name());
        if (Collections.disjoint(own.names(), inLog.members()) && !isRemoved) {
            // All addresses have changed, or this is a copy of a data directory, which must leave its origin alone.
            return new Present(own, own, false, false);
        }
        List<Member> others = others(inLog.members());
        MemberList members = new MemberList(self, others, others.size() + 1, isMember);
        if (isMember && !isFoundByDns) {
            return new Present(members, members, true, false);
        }
        // Servers at new addresses exchange registrations before they are members, which needs a quorum.
        Set<String> peers = new TreeSet<>(own.names());
        peers.removeAll(inLog.list());
        peers.removeAll(inLog.removed());
        peers.addAll(inLog.members());
        return new Present(members, new MemberList(self, others(peers), members.size(), isMember), true, isRemoved);
    }

    /** Whether half of the servers on this one's list have a list without it. */
    private boolean isUnlisted() {
        long count = lists.entrySet().stream()
                .filter(other -> other.getValue().contains(other.getKey())
                        && !other.getValue().contains(self.name()))
                .count();
        return !isFoundByDns && 2 * count >= own.size();
    }

    private List<Member> others(Set<String> names) {
        return names.stream()
                .filter(name -> !name.equals(self.name()))
                .sorted()
                .flatMap(name -> Member.parse(name).stream())
                .toList();
    }
}
