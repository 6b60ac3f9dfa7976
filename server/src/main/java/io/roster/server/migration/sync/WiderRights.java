// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimap;
import io.roster.server.migration.source.ClientReader.Users;
import io.roster.server.protocol.nacos.model.PermissionText;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.AccountEditor;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the stored users and roles may do in Roster, but not in the source. Users and roles that Roster lacks count
 * as they will be copied. It sees the accounts of the moment of its creation. Used by one thread.
 */
public final class WiderRights {
    private final Users theirs;
    private final AccountEditor editor;
    private final Accounts ours;
    private final Set<String> copied;
    private final Map<String, List<Grant>> theirRoles;

    /** @param copied the subjects of the users that the running migration has copied */
    public WiderRights(Users theirs, AccountEditor editor, Set<String> copied) {
        this.theirs = theirs;
        this.editor = editor;
        this.ours = editor.accounts();
        this.copied = copied;
        this.theirRoles = Stream.concat(theirs.roles().stream(), Stream.of(UserRole.ADMIN))
                .collect(Collectors.toMap(UserRole::name, UserRole::grants, (first, same) -> first));
    }

    /** The rights that block the cut-over, by their subjects. */
    public Multimap<Sentence, Sentence> differences() {
        Multimap<String, Grant> ofRoles = LinkedHashMultimap.create();
        Multimap<String, Grant> ofUsers = LinkedHashMultimap.create();
        for (Account there : theirs.accounts()) {
            Account here = userHere(there);
            if (here == null && AccountSync.objection(editor, there) != null) {
                continue;
            }
            if (here == null || isCopy(there)) {
                there.roles().forEach(role -> ofRoles.putAll(role, beyond(there, grantsOf(role))));
            }
            if (here != null) {
                ofUsers.putAll(there.name(), beyond(there, otherGrants(here, there)));
            }
        }

        ImmutableListMultimap.Builder<Sentence, Sentence> all = ImmutableListMultimap.builder();
        ofRoles.asMap()
                .forEach(
                        (role, grants) -> all.put(CommonText.ROLE.of(role), MigrationText.WIDER_ROLE.of(text(grants))));
        ofUsers.asMap()
                .forEach(
                        (user, grants) -> all.put(CommonText.USER.of(user), MigrationText.WIDER_USER.of(text(grants))));
        return all.build();
    }

    /**
     * The rights that do not block it, by their subjects. Only an operator gives a grant directly to a copy, for example
     * in place of a permission that has no form here.
     */
    public Multimap<Sentence, Sentence> notes() {
        ImmutableListMultimap.Builder<Sentence, Sentence> notes = ImmutableListMultimap.builder();
        theirs.writeOnly().forEach((role, grant) -> {
            Grant reading = new Grant(Role.READ, grant.namespace(), grant.scope(), grant.prefix());
            if (theirRoles.getOrDefault(role, List.of()).stream()
                    .noneMatch(other -> !theirs.writeOnly().containsEntry(role, other) && other.includes(reading))) {
                notes.put(CommonText.ROLE.of(role), MigrationText.WRITER_MAY_READ.of(text(List.of(grant))));
            }
        });

        Set<String> theirNames = theirs.accounts().stream().map(Account::name).collect(Collectors.toSet());
        for (Account user : ours.all()) {
            if (user.kind() == PrincipalView.Kind.USER && !theirNames.contains(user.name())) {
                notes.put(CommonText.USER.of(user.name()), MigrationText.USER_ONLY_HERE.of());
            }
        }
        for (Account there : theirs.accounts()) {
            Account here = userHere(there);
            List<Grant> given = here != null && isCopy(there) ? beyond(there, here.grants()) : List.of();
            if (!given.isEmpty()) {
                notes.put(CommonText.USER.of(there.name()), MigrationText.MORE_GRANTS_HERE.of(text(given)));
            }
        }
        return notes.build();
    }

    /** The user as it may be copied. It keeps a role that it has already, because its clients may depend on that. */
    Account withoutWiderRoles(Account there) {
        Account here = userHere(there);
        return there.withRoles(there.roles().stream()
                .filter(role -> (here != null && here.roles().contains(role))
                        || beyond(there, grantsOf(role)).isEmpty())
                .toList());
    }

    /** A hash has a random salt, so a user with the same one was copied, perhaps by an earlier migration. */
    boolean hasCopiedHash(Account there) {
        Account here = userHere(there);
        return here != null && here.secret().equals(there.secret());
    }

    private boolean isCopy(Account there) {
        return hasCopiedHash(there)
                || copied.contains(CommonText.USER.of(there.name()).text());
    }

    private @Nullable Account userHere(Account there) {
        Account here = ours.find(there.name());
        return here != null && here.kind() == PrincipalView.Kind.USER ? here : null;
    }

    /** Of a copy, the grants of the roles that it lacks in the source. Of Roster's own user, all its grants. */
    private List<Grant> otherGrants(Account here, Account there) {
        boolean isCopy = isCopy(there);
        Stream<Grant> ofRoles = here.roles().stream()
                .filter(role -> !isCopy || !there.roles().contains(role))
                .flatMap(role -> grantsOf(role).stream());
        return (isCopy ? ofRoles : Stream.concat(here.grants().stream(), ofRoles)).toList();
    }

    private List<Grant> grantsOf(String name) {
        UserRole role = ours.role(name);
        return role == null ? theirRoles.getOrDefault(name, List.of()) : role.grants();
    }

    /** Those grants that the source does not give to a user. */
    private List<Grant> beyond(Account there, List<Grant> grants) {
        List<Grant> allowed = there.roles().stream()
                .flatMap(role -> theirRoles.getOrDefault(role, List.of()).stream())
                .toList();
        return grants.stream()
                .filter(grant -> allowed.stream().noneMatch(each -> each.includes(grant)))
                .distinct()
                .toList();
    }

    private static String text(Collection<Grant> grants) {
        return grants.stream()
                .map(grant ->
                        grant.role().word() + ' ' + PermissionText.of(grant).resource())
                .collect(Collectors.joining(", "));
    }
}
