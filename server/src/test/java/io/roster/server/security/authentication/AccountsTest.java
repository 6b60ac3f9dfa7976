// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.security.principal.Role;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Durable accounts as values: two operators cannot undo each other's changes. */
class AccountsTest {

    private static final Grant READ = new Grant(Role.READ, "public", "");

    private static Account user(String name, List<String> roles, long revision) {
        return new Account(name, PrincipalView.Kind.USER, "hash", List.of(), roles, revision);
    }

    private final Accounts some = Accounts.NONE
            .after(new AccountCommand.PutRole(new UserRole("readers", List.of(READ), 0)), 1)
            .after(new AccountCommand.PutAccount(user("developer", List.of("readers"), 0)), 2);

    @Test
    void aUserHasTheGrantsOfItsRoles() {
        assertThat(some.principal(some.all().iterator().next()).grants()).containsExactly(READ);
        Accounts without = some.after(new AccountCommand.RemoveRole("readers"), 3);
        assertThat(without.principal(without.all().iterator().next()).grants()).isEmpty();
        assertThat(without.all()).extracting(Account::roles).containsExactly(List.of());
    }

    @Test
    void aChangeOfAnOutdatedAccountIsRefused() {
        Accounts next = some.after(new AccountCommand.PutAccount(user("developer", List.of(), 2)), 3);
        assertThatThrownBy(() -> next.after(new AccountCommand.PutAccount(user("developer", List.of("readers"), 2)), 4))
                .hasMessage("account developer has revision 3 (expected: 2)")
                .extracting(failure -> ((RegistryException) failure).code())
                .isEqualTo(RegistryException.Code.ABORTED);
        assertThatThrownBy(() -> next.after(new AccountCommand.PutAccount(user("developer", List.of(), 0)), 4))
                .hasMessage("account developer already exists");
    }

    @Test
    void revokingATokenLeavesAUserWithItsNameAlone() {
        Accounts next = some.after(new AccountCommand.RevokeToken("developer", List.of("a1")), 3);

        assertThat(next.revokedTokens().all()).containsExactly("a1");
        assertThat(next.find("developer")).isNotNull();
    }

    @Test
    void theFirstKindOfRevocationKeepsItsLimitAndTheSecondHasNone() {
        Accounts stored = Accounts.NONE;
        for (int i = 0; i < Revocations.LIMIT; i++) {
            stored = stored.after(new AccountCommand.RevokeLogins(new Revocation("corp#" + i, i + 1, 0)), i);
        }
        Accounts full = stored.after(new AccountCommand.RevokeLogins(new Revocation("corp#0", 7, 0)), 0);
        Revocation further = new Revocation("ann", 5, 0);

        assertThatThrownBy(() -> full.after(new AccountCommand.RevokeLogins(further), 0))
                .hasMessageContaining("users with revoked logins");
        Revocations all = full.after(new AccountCommand.RevokeLoginsBeyondLimit(further), 0)
                .revocations();

        assertThat(all.all()).hasSize(Revocations.LIMIT + 1);
        assertThat(List.of("ann", "corp#0", "corp#1")).map(all::mark).containsExactly(5L, 7L, 2L);
        assertThat(all.version())
                .isEqualTo(all.all().stream().mapToLong(Revocation::mark).sum());
    }

    @Test
    void anUnknownRoleIsRefused() {
        assertThatThrownBy(() -> some.after(new AccountCommand.PutAccount(user("editor", List.of("writers"), 0)), 3))
                .hasMessage("role writers does not exist");
        assertThat(some.after(new AccountCommand.PutAccount(user("editor", List.of("ROLE_ADMIN"), 0)), 3)
                        .all())
                .hasSize(2);
    }
}
