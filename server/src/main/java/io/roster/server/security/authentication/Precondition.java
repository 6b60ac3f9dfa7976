// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Sentence;
import org.jspecify.annotations.Nullable;

/**
 * What a request expects of the user or role that it sets.
 *
 * @param isCreateOnly whether it must not exist
 * @param revision the revision that the client has read; null for any
 */
public record Precondition(boolean isCreateOnly, @Nullable Long revision) {

    public static final Precondition NONE = new Precondition(false, null);

    public Precondition {
        if (isCreateOnly && revision != null) {
            throw RegistryException.invalid("expected_revision", revision, "none together with create_only");
        }
    }

    /**
     * Throws ALREADY_EXISTS or ABORTED unless it holds.
     *
     * @param present the revision of the subject; 0 if it does not exist
     */
    void check(Sentence subject, long present) {
        if (isCreateOnly && present != 0) {
            throw RegistryException.alreadyExists(ErrorText.EXISTS_ALREADY.of(subject));
        }
        if (revision != null && revision != present) {
            throw RegistryException.aborted(ErrorText.CHANGED_SINCE_READ.of(subject));
        }
    }
}
