// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.roster.proto.v1.Grant;
import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.Principal;
import io.roster.server.admin.access.AccessCalls;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.EffectiveGrants;
import io.roster.server.migration.source.OtherSite;
import io.roster.server.migration.source.Source;
import io.roster.server.security.AccessControl;
import io.roster.server.text.ErrorText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the accounts with which an application could not use the other site. They are not copied, so each is held until
 * an operator fixes it, or declares it its site's own. Passwords and tokens cannot be compared.
 */
final class AccountComparison extends SyncItem {
    private static final long PERIOD_MS = 10_000;
    private static final String ALL_NAMESPACES = "*";

    private final AccessControl access;

    private record Rights(Principal.Kind kind, Set<Grant> grants) {}

    AccountComparison(Synchronizer synchronizer, AccessControl access, ChangeJournal journal) {
        super(synchronizer, journal, synchronizer.otherThreads());
        this.access = access;
    }

    @Override
    String namespace() {
        return "";
    }

    @Override
    Sentence subject() {
        return MigrationText.ACCOUNTS.of();
    }

    @Override
    long periodMs() {
        return PERIOD_MS;
    }

    @Override
    List<Sentence> sync(Source source) throws IOException {
        OtherSite site = source.reader().site();
        if (site == null
                || !synchronizer.isReserve()
                || !synchronizer.owns(NamespaceSync.KEY)
                || !synchronizer.mayWrite()) {
            return List.of();
        }
        Map<String, Rights> theirs = ofApplications(site.accounts());
        Map<String, Rights> ours = ofApplications(
                access.isOn()
                        ? EffectiveGrants.of(
                                Lists.transform(access.principals(), AccessCalls::message),
                                AccessCalls.roles(access.editor().accounts()).getRolesList())
                        : List.of());
        List<Sentence> differences = new ArrayList<>();
        for (String name : Sets.union(ours.keySet(), theirs.keySet())) {
            Sentence part = ErrorText.ACCOUNT.of(name);
            if (!Objects.equals(ours.get(name), theirs.get(name)) && !synchronizer.isOwn(subject(), part)) {
                differences.add(hold(part));
            }
        }
        return differences;
    }

    private Sentence hold(Sentence part) {
        HeldChange held = HeldChangeSet.change(
                SyncedDigests.digest(part.text()),
                subject(),
                part,
                HeldChange.Direction.DIRECTION_FROM_SOURCE,
                HeldChange.Reason.REASON_ACCOUNT_DIFFERS);
        HeldChangeSet.Resolution resolution = holds.resolutionOf(held);
        if (resolution != null) {
            resolution
                    .results()
                    .putFailures(held.getId(), "accounts are not copied. Set it at both sites, or use --own");
        }
        holds.add(held);
        return HeldChangeSet.describe(held);
    }

    /** Without the operators of a whole site, and without the grants in namespaces that are not shared. */
    private Map<String, Rights> ofApplications(List<Principal> accounts) {
        Map<String, Rights> found = new TreeMap<>();
        for (Principal account : accounts) {
            Set<Grant> grants = account.getGrantsList().stream()
                    .filter(each -> each.getNamespace().equals(ALL_NAMESPACES) || synchronizer.has(each.getNamespace()))
                    .collect(Collectors.toSet());
            boolean isOperator = grants.stream()
                    .anyMatch(each -> each.getRole() == Grant.Role.ROLE_OPERATE
                            && each.getNamespace().equals(ALL_NAMESPACES));
            if (!grants.isEmpty() && !isOperator) {
                found.put(account.getName(), new Rights(account.getKind(), grants));
            }
        }
        return found;
    }
}
