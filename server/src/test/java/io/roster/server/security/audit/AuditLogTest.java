// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bound of one request, and the budget of each event. */
class AuditLogTest {
    private static final int MAX_BYTES = 128 << 10;

    private final AtomicLong nanos = new AtomicLong();
    private final AuditLog audit = new AuditLog(
            new Ticker() {
                @Override
                public long read() {
                    return nanos.get();
                }
            },
            System::currentTimeMillis);

    private static Caller request() {
        return new Caller(Principal.UNRESTRICTED, "127.0.0.1:1");
    }

    private List<AuditEvent> find(String... words) {
        var search = new AuditSearch(0, new AuditEvent.Position(Long.MAX_VALUE, 0), List.of(words), any -> true, 9_999);
        audit.store().search(Set.of(AuditKind.values()), search);
        return search.events();
    }

    private int bytes(String word) {
        return find(word).stream().mapToInt(AuditEvent::lineBytes).sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "\"", "\1", "配", "\uDB40\uDC01"})
    void theBoundCountsTheBytesInTheFile(String character) {
        String text = character.repeat(5_000);
        List<String> details = Collections.nCopies(10_000, text);

        audit.record(AuditKind.CHANGE, request(), "done" + text, text, details, "OK");
        audit.record(AuditKind.CHANGE, request(), "failed" + text, text, details, text);

        assertThat(bytes("done")).isBetween(AuditRequest.MAX_BYTES, MAX_BYTES);
        assertThat(find("failed")).hasSize(1);
        assertThat(bytes("failed")).isLessThan(8 << 10);
    }

    @Test
    void failuresAndExportsDisplaceNoChangeAndNoLogin() {
        audit.record(AuditKind.CHANGE, request(), "SetService", "orders", List.of(), "OK");
        audit.operatedInParts(request(), "AddMember", "third", "failed on second");
        audit.accessed("developer", "127.0.0.1", "login", "server", "OK");

        for (int i = 0; i < 600; i++) {
            audit.record(AuditKind.CHANGE, request(), "Config.Publish", "app", List.of(), "the revision is another");
            audit.record(AuditKind.ACCESS, request(), "Secrets.Decrypt", "app", List.of(), "cannot be decrypted");
            audit.exported(request(), "Config.Export", List.of("app"), "OK");
        }

        assertThat(List.of("SetService", "AddMember", "login"))
                .allSatisfy(action -> assertThat(find(action)).hasSize(1));
    }

    @Test
    void aStreamBeyondItsBoundRecordsOnlyChangesUntilTheNextMinute() {
        Caller stream = request();
        for (int i = 0; i < 2_000; i++) {
            audit.record(AuditKind.DENIED, stream, "xDS", "x".repeat(256), List.of(), "may not READ");
        }
        audit.record(AuditKind.CHANGE, stream, "RegisterPersistentInstances", "db", List.of(), "OK");
        audit.record(AuditKind.DENIED, request(), "neighbour", "db", List.of(), "may not READ");
        nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
        audit.record(AuditKind.DENIED, stream, "later", "db", List.of(), "may not READ");

        assertThat(bytes("xDS")).isLessThan(MAX_BYTES);
        assertThat(List.of("further", "RegisterPersistentInstances", "neighbour", "later"))
                .allSatisfy(word -> assertThat(find(word)).hasSize(1));
    }
}
