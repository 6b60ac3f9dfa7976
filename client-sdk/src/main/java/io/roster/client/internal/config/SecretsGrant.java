// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.RosterException;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.Configuration;
import org.jspecify.annotations.Nullable;

/** Recognizes and describes a version for which the client lacks the secrets grant. Stateless. */
public final class SecretsGrant {
    /** What operators see as the reason of the rejection. */
    static final String MISSING = "the client lacks the secrets grant (\"secrets\": true) to decrypt its sealed values";

    /** The report about a version that listeners do not get. */
    static final Outcome REJECTION = Outcome.rejected("permission denied: " + MISSING);

    private SecretsGrant() {}

    /** The failure of a read or a subscription. */
    public static RosterException denial(String operation) {
        return new RosterException(
                RosterException.Code.PERMISSION_DENIED,
                operation + ": " + MISSING + ". Ask an operator for that grant."
                        + " If the application needs none of these values, let it ignore ciphertext");
    }

    /**
     * Marks a version from a server that does not report a missing grant, as 0.9 does not. Its sealed values may be in
     * comments, so only the previous version is evidence: that one was denied, or is the same revision in plain text.
     */
    static Configuration marked(Configuration version, @Nullable Configuration previous, Session session) {
        if (previous == null || session.welcome().getReportsSecretsGrant() || !ConfigMessages.isSealed(version)) {
            return version;
        }
        boolean wasDecrypted = previous.getHoldsSecrets() && previous.getRevision() == version.getRevision();
        return previous.getLacksSecretsGrant() || wasDecrypted
                ? version.toBuilder().setLacksSecretsGrant(true).build()
                : version;
    }
}
