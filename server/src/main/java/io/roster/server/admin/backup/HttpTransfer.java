// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.backup;

import io.roster.proto.v1.BackupSummary;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.StaleReads;
import io.roster.server.transport.http.Download;
import io.roster.server.transport.http.Exchange;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A backup as one HTTP response, so that a load balancer cannot spread it over members. */
final class HttpTransfer extends Transfer {

    private final Exchange exchange;
    private @Nullable Download download;

    HttpTransfer(Exchange exchange) {
        this.exchange = exchange;
    }

    @Override
    void begin(BackupSummary summary) {
        exchange.setHeader(StaleReads.HEADER, Boolean.toString(summary.getStale()));
        download = exchange.download(summary.getBytes());
    }

    @Override
    void send(byte[] part) throws IOException {
        Objects.requireNonNull(download).send(part, TIMEOUT_MS);
    }

    @Override
    void end() {
        Objects.requireNonNull(download).end();
    }

    @Override
    void fail(RegistryException failure) {
        exchange.guard(() -> {
            throw failure;
        });
    }
}
