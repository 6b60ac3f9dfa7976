// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import com.google.common.collect.Sets;
import io.roster.proto.storage.v1.StoredMemberList;
import io.roster.proto.storage.v1.StoredMembers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The members as the Raft log holds them, and the rules by which commands and lists change them. Immutable.
 *
 * @param revision that of the stored members from which these were derived; 0 while the log holds none
 * @param list the list that last took effect
 * @param removed the latest former members, the oldest first
 * @param lists for each member, the list that it had when it was first seen or when that list was in effect. What
 *     differs from it is what an operator has changed there
 */
public record AgreedMembers(
        long revision, Set<String> members, Set<String> list, List<String> removed, Map<String, Set<String>> lists) {

    public static final AgreedMembers NONE = of(StoredMembers.getDefaultInstance());

    /** Enough to replace every member several times before a removed server is forgotten. */
    static final int MAX_REMOVED = 32;

    public static AgreedMembers of(StoredMembers stored) {
        return new AgreedMembers(
                stored.getRevision(),
                Set.copyOf(stored.getMembersList()),
                Set.copyOf(stored.getListList()),
                List.copyOf(stored.getRemovedList()),
                stored.getListsList().stream()
                        .collect(Collectors.toUnmodifiableMap(
                                StoredMemberList::getMember, each -> Set.copyOf(each.getListList()), (a, b) -> b)));
    }

    /** These members as the revision after {@link #revision}. */
    public StoredMembers storedAsNext() {
        StoredMembers.Builder stored = StoredMembers.newBuilder()
                .setRevision(revision + 1)
                .addAllMembers(new TreeSet<>(members))
                .addAllList(new TreeSet<>(list))
                .addAllRemoved(removed);
        new TreeMap<>(lists)
                .forEach((member, own) ->
                        stored.addListsBuilder().setMember(member).addAllList(new TreeSet<>(own)));
        return stored.build();
    }

    public boolean isInLog() {
        return revision > 0;
    }

    /** The same with other members, as after a command. */
    public AgreedMembers with(Set<String> next) {
        List<String> former = new ArrayList<>(removed);
        former.removeAll(next);
        former.addAll(new TreeSet<>(Sets.difference(members, next)));
        Map<String, Set<String>> staying = new TreeMap<>(lists);
        staying.keySet().retainAll(next);
        return new AgreedMembers(
                revision,
                Set.copyOf(next),
                list,
                List.copyOf(former.subList(Math.max(0, former.size() - MAX_REMOVED), former.size())),
                Map.copyOf(staying));
    }

    /** Whether the present lists of some servers, by their names, may change anything. */
    public boolean hasNews(Map<String, Set<String>> present) {
        return present.entrySet().stream().anyMatch(each -> !each.getValue().equals(lists.get(each.getKey())));
    }

    /**
     * The members after the servers have reported their lists. A list takes effect when a majority of the voters has
     * it. Only what one of them has changed is applied, so an old list never undoes a command.
     */
    public AgreedMembers after(Map<String, Set<String>> present, Collection<String> voters) {
        Optional<Set<String>> ofMajority = voters.stream()
                .map(present::get)
                .filter(Objects::nonNull)
                .filter(each -> holders(each, present, voters).size() > voters.size() / 2)
                .findAny();
        if (ofMajority.isEmpty()) {
            return isInLog() ? noting(list, present) : this;
        }
        Set<String> next = ofMajority.get();
        if (!isInLog()) {
            return with(next).noting(next, present);
        }
        Set<String> changed = new TreeSet<>(members);
        for (String voter : holders(next, present, voters)) {
            // A voter that is no member has returned at another address.
            Set<String> before = lists.getOrDefault(voter, members.contains(voter) ? next : list);
            changed.addAll(Sets.difference(Sets.difference(next, list), before));
            changed.removeAll(Sets.intersection(Sets.difference(list, next), before));
        }
        return with(changed).noting(next, present);
    }

    private static List<String> holders(Set<String> list, Map<String, Set<String>> present, Collection<String> voters) {
        return voters.stream().filter(voter -> list.equals(present.get(voter))).toList();
    }

    private AgreedMembers noting(Set<String> inEffect, Map<String, Set<String>> present) {
        Map<String, Set<String>> next = new TreeMap<>(lists);
        present.forEach((member, own) -> {
            if (members.contains(member) && (own.equals(inEffect) || !next.containsKey(member))) {
                next.put(member, own);
            }
        });
        return new AgreedMembers(revision, members, inEffect, removed, Map.copyOf(next));
    }
}
