// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.core.model.Drain;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected texts are those in the audit files of release 0.4. */
class AuditTargetsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            shop/DEFAULT_GROUP/orders                           | shop
            instance 10.0.0.1:80 of shop/DEFAULT_GROUP/orders   | shop
            ip 10.0.0.1 in namespace shop, group web            | shop
            3 configurations in shop                            | shop
            the owner of configurations in shop                 | shop
            ip 10.0.0.1 in all namespaces, group web            |
            alice                                               |
            """)
    void aStoredTargetNamesItsNamespace(String target, String namespace) {
        assertThat(AuditTargets.namespaceOf(event(target, ""))).isEqualTo(namespace);
    }

    @Test
    void targetsAreWrittenAsTheyAreStored() {
        Drain drain = Drain.of(new Drain.Selector(Drain.By.IP, "10.0.0.1"), new Drain.Scope("shop", "web", ""));

        assertThat(AuditTargets.drain(drain)).isEqualTo("ip 10.0.0.1 in namespace shop, group web");
        assertThat(AuditTargets.configurations("shop", 3)).isEqualTo("3 configurations in shop");
        assertThat(AuditTargets.revision(7)).isEqualTo("revision 7");
    }

    @Test
    void anEventHasARevisionIfItNamesOneOrChangesSeveralConfigurations() {
        assertThat(AuditTargets.hasRevision(event("shop/web/a.yaml", "revision 7")))
                .isTrue();
        assertThat(AuditTargets.hasRevision(event("3 configurations in shop", "")))
                .isTrue();
        assertThat(AuditTargets.hasRevision(event("shop/web/orders", "10.0.0.1:80")))
                .isFalse();
    }

    private static AuditEvent event(String target, String detail) {
        return new AuditEvent(new AuditEvent.Position(0, 0), AuditKind.CHANGE, "alice", "", "", target, detail, "OK");
    }
}
