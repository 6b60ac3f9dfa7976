// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import com.google.common.collect.Lists;
import io.roster.proto.storage.v1.StoredAccount;
import io.roster.proto.storage.v1.StoredGrant;
import io.roster.proto.storage.v1.StoredLogout;
import io.roster.proto.storage.v1.StoredRevocation;
import io.roster.proto.storage.v1.StoredRevokedTokens;
import io.roster.proto.storage.v1.StoredRole;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.Logout;
import io.roster.server.security.authentication.Revocation;
import io.roster.server.security.authentication.RevokedTokens;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import java.util.List;
import java.util.stream.Stream;

/** Converts between accounts and their stored messages, without checks. Stateless; thread: any. */
public final class AccountMapper {

    /** Such a record has 660 KB. It must fit into a command when a backup is restored. */
    private static final int TOKENS_PER_RECORD = 10_000;

    private AccountMapper() {}

    public static StoredAccount stored(Account account) {
        return StoredAccount.newBuilder()
                .setName(account.name())
                .setToken(account.kind() == PrincipalView.Kind.TOKEN)
                .setSecret(account.secret())
                .addAllGrants(stored(account.grants()))
                .addAllRoles(account.roles())
                .setRevision(account.revision())
                .build();
    }

    public static Account account(StoredAccount stored) {
        return new Account(
                stored.getName(),
                stored.getToken() ? PrincipalView.Kind.TOKEN : PrincipalView.Kind.USER,
                stored.getSecret(),
                grants(stored.getGrantsList()),
                stored.getRolesList(),
                stored.getRevision());
    }

    public static StoredRole stored(UserRole role) {
        return StoredRole.newBuilder()
                .setName(role.name())
                .addAllGrants(stored(role.grants()))
                .setRevision(role.revision())
                .build();
    }

    public static UserRole role(StoredRole stored) {
        return new UserRole(stored.getName(), grants(stored.getGrantsList()), stored.getRevision());
    }

    public static StoredRevocation stored(Revocation revocation) {
        return StoredRevocation.newBuilder()
                .setName(revocation.name())
                .setMark(revocation.mark())
                .setAtMs(revocation.atMs())
                .build();
    }

    public static Revocation revocation(StoredRevocation stored) {
        return new Revocation(stored.getName(), stored.getMark(), stored.getAtMs());
    }

    public static StoredLogout stored(Logout logout) {
        return StoredLogout.newBuilder()
                .setLogin(logout.login())
                .setUser(logout.user())
                .setAtMs(logout.atMs())
                .setUntilMs(logout.untilMs())
                .build();
    }

    public static Logout logout(StoredLogout stored) {
        return new Logout(stored.getLogin(), stored.getUser(), stored.getAtMs(), stored.getUntilMs());
    }

    /** Empty without revoked tokens, because an empty record would keep release 0.9 from reading the file. */
    public static Stream<StoredRevokedTokens> stored(RevokedTokens revoked) {
        return Lists.partition(List.copyOf(revoked.all()), TOKENS_PER_RECORD).stream()
                .map(part -> StoredRevokedTokens.newBuilder().addAllSha256(part).build());
    }

    private static List<StoredGrant> stored(List<Grant> grants) {
        return grants.stream()
                .map(grant -> StoredGrant.newBuilder()
                        .setRole(grant.role().name())
                        .setNamespace(grant.namespace())
                        .setPrefix(grant.prefix())
                        .setScope(grant.scope().name())
                        .build())
                .toList();
    }

    private static List<Grant> grants(List<StoredGrant> stored) {
        return stored.stream()
                .map(grant -> new Grant(
                        StoredMapper.constant(Role.class, grant.getRole()),
                        grant.getNamespace(),
                        StoredMapper.constant(Grant.Scope.class, grant.getScope()),
                        grant.getPrefix()))
                .toList();
    }
}
