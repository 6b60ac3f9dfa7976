// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import io.roster.proto.v1.Principal;
import io.roster.proto.v1.UserRole;
import java.util.List;

/** Resolves the roles of accounts. Stateless. */
public final class EffectiveGrants {
    private EffectiveGrants() {}

    /** Returns the accounts, each with the grants of its roles among its own. */
    public static List<Principal> of(List<Principal> accounts, List<UserRole> roles) {
        return accounts.stream()
                .map(account -> {
                    Principal.Builder resolved = account.toBuilder();
                    roles.stream()
                            .filter(role -> account.getRolesList().contains(role.getName()))
                            .forEach(role -> resolved.addAllGrants(role.getGrantsList()));
                    return resolved.build();
                })
                .toList();
    }
}
