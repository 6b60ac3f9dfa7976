// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.ImmutableListMultimap;
import com.google.common.collect.Multimap;
import io.roster.server.migration.source.ClientReader.Users;
import io.roster.server.protocol.nacos.model.PermissionText;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what the stored users and roles may do in Roster, but not in the source. Stateless. */
public final class WiderRights {

    private WiderRights() {}

    /** The notes by their subjects. Users and roles that Roster lacks count as they will be copied. */
    public static Multimap<Sentence, Sentence> find(Users theirs, Accounts ours) {
        ImmutableListMultimap.Builder<Sentence, Sentence> notes = ImmutableListMultimap.builder();
        Map<String, List<Grant>> theirRoles = Stream.concat(theirs.roles().stream(), Stream.of(UserRole.ADMIN))
                .collect(Collectors.toMap(UserRole::name, UserRole::grants, (first, same) -> first));
        theirs.writeOnly().forEach((role, grant) -> {
            Grant reading = new Grant(Role.READ, grant.namespace(), grant.scope(), grant.prefix());
            if (theirRoles.getOrDefault(role, List.of()).stream()
                    .noneMatch(other -> !theirs.writeOnly().containsEntry(role, other) && other.includes(reading))) {
                notes.put(CommonText.ROLE.of(role), MigrationText.WRITER_MAY_READ.of(text(List.of(grant))));
            }
        });

        Map<String, Account> theirUsers = theirs.accounts().stream()
                .collect(Collectors.toMap(Account::name, each -> each, (first, same) -> first));
        for (Account user : ours.all()) {
            if (user.kind() == PrincipalView.Kind.USER && !theirUsers.containsKey(user.name())) {
                notes.put(CommonText.USER.of(user.name()), MigrationText.USER_ONLY_HERE.of());
            }
        }
        for (Account there : theirs.accounts()) {
            List<Grant> allowed = there.roles().stream()
                    .flatMap(role -> theirRoles.getOrDefault(role, List.of()).stream())
                    .toList();
            List<Grant> wider = grantsHere(Objects.requireNonNullElse(ours.find(there.name()), there), ours, theirRoles)
                    .filter(grant -> allowed.stream().noneMatch(each -> each.includes(grant)))
                    .distinct()
                    .toList();
            if (!wider.isEmpty()) {
                notes.put(CommonText.USER.of(there.name()), MigrationText.MORE_GRANTS_HERE.of(text(wider)));
            }
        }
        return notes.build();
    }

    private static Stream<Grant> grantsHere(Account user, Accounts ours, Map<String, List<Grant>> theirRoles) {
        return Stream.concat(user.grants().stream(), user.roles().stream().flatMap(name -> {
            UserRole role = ours.role(name);
            return (role == null ? theirRoles.getOrDefault(name, List.of()) : role.grants()).stream();
        }));
    }

    private static String text(List<Grant> grants) {
        return grants.stream()
                .map(grant ->
                        grant.role().word() + ' ' + PermissionText.of(grant).resource())
                .collect(Collectors.joining(", "));
    }
}
