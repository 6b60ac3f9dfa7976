// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.text.DiagnosisText;
import io.roster.server.text.Host;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;

/**
 * A registered address that is probably wrong.
 *
 * @param isUnreachable whether it is unusable or has accepted no connection; otherwise it only differs from {@code
 *     connectedFrom}
 * @param connectedFrom the IP address from which its client connects; empty if it has no client here
 * @param likely the address that is probably the right one, or empty
 */
public record AddressProblem(
        ServiceName service, InstanceKey instance, boolean isUnreachable, String connectedFrom, String likely) {

    /** A sentence for people. */
    public String text() {
        return sentence().text();
    }

    /** The {@link #text} for translation. */
    public Sentence sentence() {
        if (Host.isWildcard(instance.ip())) {
            return DiagnosisText.ADDRESS_WILDCARD.of(instance.ip());
        } else if (Host.isUnusable(instance.ip())) {
            return DiagnosisText.ADDRESS_UNUSABLE.of(instance.ip());
        } else if (!isUnreachable) {
            return DiagnosisText.ADDRESS_DIFFERS.of(connectedFrom, instance.ip());
        }
        return likely.isEmpty()
                ? DiagnosisText.ADDRESS_UNREACHABLE.of()
                : DiagnosisText.REACHABLE_AT_CLIENT.of(Text.address(likely, instance.port()));
    }
}
