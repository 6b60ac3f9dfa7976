// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.ImmutableMultimap;
import com.google.common.collect.Multimap;
import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.ResolveHeldChangesRequest.Decision;
import io.roster.proto.v1.SourceCheck;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.local.Blocking;
import io.roster.server.migration.plan.SharedPlan;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.ClientReader.Users;
import io.roster.server.migration.source.Source;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.AccountEditor;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies users and roles from the source. One that Roster already had stays as it is, and a copy follows the source. The
 * source keeps no record of a deleted user, so each missing one is a held change.
 */
public final class AccountSync extends SyncItem {
    private static final Logger log = LoggerFactory.getLogger(AccountSync.class);

    private static final long PERIOD_MS = 10_000;

    private final SharedPlan shared;
    private final AccessControl access;

    /** The source's users and roles when they were last copied; null before that. */
    private volatile @Nullable Users users;

    AccountSync(Synchronizer synchronizer, SharedPlan shared, AccessControl access, ChangeJournal journal) {
        super(synchronizer, journal, synchronizer.otherThreads());
        this.shared = shared;
        this.access = access;
    }

    @Override
    String namespace() {
        return "";
    }

    @Override
    Sentence subject() {
        return MigrationText.SOURCE_USERS.of();
    }

    @Override
    long periodMs() {
        return PERIOD_MS;
    }

    @Override
    List<Sentence> sync(Source source) throws IOException {
        ClientReader clients = source.reader().clients();
        if (!synchronizer.owns(NamespaceSync.KEY) || !synchronizer.mayWrite() || !hasUsers(clients)) {
            return List.of();
        }
        Users theirs = clients.users();
        synchronizer.checkMayMerge();
        Run run = new Run(theirs);
        try {
            run.copyRoles();
            run.copyUsers();
            run.reportWiderRights();
            run.holdMissingUsers();
        } finally {
            shared.recordCopiedAccounts(synchronizer.plan().getId(), run.copied);
        }
        users = theirs;
        return run.differences;
    }

    /** Compares Roster's present accounts, so that a note ends when an operator acts on it after the source has stopped. */
    Multimap<Sentence, Sentence> notes() {
        Users theirs = users;
        return theirs == null || !synchronizer.owns(NamespaceSync.KEY)
                ? ImmutableMultimap.of()
                : new WiderRights(
                                theirs, access.editor(), shared.copiedAccounts().keySet())
                        .notes();
    }

    /** Why a user cannot be copied; null if it can. */
    public static @Nullable String objection(AccountEditor editor, Account user) {
        try {
            editor.checkCopy(user);
            return null;
        } catch (RegistryException refusal) {
            return refusal.text();
        }
    }

    /** The check counts only new users, but an earlier migration may have copied them all. */
    private boolean hasUsers(ClientReader clients) {
        SourceCheck check = synchronizer.plan().getCheck();
        return access.isOn()
                && (check.getUsers() > 0
                        || (!check.getUsersUnknown() && !clients.token().isEmpty()));
    }

    /** One comparison. */
    private final class Run {
        private final AccountEditor editor = access.editor();
        private final List<Sentence> differences = new ArrayList<>();

        /** The English texts of the subjects are stored keys. */
        private final Map<String, Long> copied = new HashMap<>(shared.copiedAccounts());

        private final Users theirs;

        Run(Users theirs) {
            this.theirs = theirs;
        }

        void copyRoles() throws IOException {
            for (UserRole role : theirs.roles()) {
                copy(
                        CommonText.ROLE.of(role.name()),
                        digest(role.grants()),
                        editor.accounts().role(role.name()) != null,
                        () -> Blocking.await(editor.editRole(role.name(), former -> role.grants())));
            }
        }

        void copyUsers() throws IOException {
            WiderRights wider = new WiderRights(theirs, editor, copied.keySet());
            Set<String> names =
                    access.principals().stream().map(PrincipalView::name).collect(Collectors.toSet());
            for (Account original : theirs.accounts()) {
                if (objection(editor, original) != null) {
                    continue;
                }
                Account user = wider.withoutWiderRoles(original);
                Sentence subject = CommonText.USER.of(user.name());
                long digest = digest(user.secret(), user.roles());
                if (wider.hasCopiedHash(user)) {
                    copied.putIfAbsent(subject.text(), digest);
                }
                copy(subject, digest, names.contains(user.name()), () -> Blocking.await(editor.copyUser(user)));
            }
        }

        void reportWiderRights() {
            new WiderRights(theirs, editor, copied.keySet())
                    .differences()
                    .forEach((subject, text) -> differences.add(CommonText.DETAIL.of(subject, text)));
        }

        void holdMissingUsers() {
            Set<String> names = theirs.accounts().stream().map(Account::name).collect(Collectors.toSet());
            for (Account user : editor.accounts().all()) {
                if (user.kind() == PrincipalView.Kind.USER
                        && !names.contains(user.name())
                        && copied.containsKey(CommonText.USER.of(user.name()).text())) {
                    hold(user);
                }
            }
        }

        private void hold(Account user) {
            Sentence name = CommonText.USER.of(user.name());
            HeldChange held = HeldChangeSet.change(
                    SyncedDigests.digest(name.text(), user.revision()),
                    subject(),
                    name,
                    HeldChange.Direction.DIRECTION_FROM_SOURCE,
                    HeldChange.Reason.REASON_MISSING_IN_SOURCE);
            HeldChangeSet.Resolution resolution = holds.resolutionOf(held);
            if (resolution != null && carryOut(user, held, resolution)) {
                copied.remove(name.text());
            } else {
                holds.add(held);
                differences.add(HeldChangeSet.describe(held));
            }
        }

        /** A user cannot be written to the source, which needs the password. So one that is kept becomes Roster's own. */
        private boolean carryOut(Account user, HeldChange held, HeldChangeSet.Resolution resolution) {
            try {
                if (resolution.decision() == Decision.DECISION_ACCEPT) {
                    Blocking.await(editor.deleteUser(user.name()));
                }
            } catch (RegistryException refusal) {
                resolution.results().putFailures(held.getId(), Text.shown(refusal.text()));
                return false;
            }
            log.info("{} for a held change: {}", resolution.decision(), held.getPart());
            resolution.results().addResolved(held);
            return true;
        }

        /** After each loss of data, the copies are made again. A digest is odd. */
        private long digest(Object... parts) {
            return SyncedDigests.digest(parts) + 2L * journal.losses();
        }

        private void copy(Sentence what, long digest, boolean isHere, Write write) throws IOException {
            Long former = copied.get(what.text());
            boolean isDue = former == null ? !isHere : former != digest;
            if (isDue && attempt(MigrationText.COPY_HERE_FAILED.of(what), differences, write)) {
                copied.put(what.text(), digest);
            }
        }
    }
}
