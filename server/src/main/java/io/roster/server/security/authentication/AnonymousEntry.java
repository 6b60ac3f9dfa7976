// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.principal.Grant;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The entry {@code anonymous} of the users file: what clients without credentials may do. */
record AnonymousEntry(@Nullable List<UsersFile.@Nullable GrantEntry> grants) {

    List<Grant> read(UsersFile file) throws UnusableFileException {
        List<Grant> all = new ArrayList<>();
        for (UsersFile.GrantEntry entry : file.present(grants)) {
            Grant grant = file.grant(Principal.ANONYMOUS_LABEL, entry);
            if (grant.role() == Role.OPERATE || Boolean.TRUE.equals(entry.secrets())) {
                throw file.unusable("grants operate or secrets to anonymous", "read or write, without secrets");
            }
            all.add(grant);
        }
        return all;
    }
}
