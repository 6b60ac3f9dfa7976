// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import java.io.Closeable;
import java.util.concurrent.atomic.AtomicInteger;

/** The endless deployment of another service: one new SDK client after another registers and stops. Thread: any. */
final class Arrivals implements Closeable {

    /** The name of the application and of its service. */
    static final String NAME = "arrivals";

    /** Each member gets several new clients within the quiet time of its startup grace. */
    private static final long LIFETIME_MS = 1_500;

    private final AtomicInteger registered = new AtomicInteger();
    private final AtomicInteger failed = new AtomicInteger();
    private final Polling polling;

    Arrivals(RosterClientBuilder builder) {
        polling = new Polling(Call.PAUSE_MS, () -> arrive(builder));
    }

    boolean hasAny() {
        return registered.get() > 0;
    }

    /** Returns the counts as a sentence, and counts from zero again. */
    String take() {
        return "%d new clients have registered, and %d could not"
                .formatted(registered.getAndSet(0), failed.getAndSet(0));
    }

    @Override
    public void close() {
        polling.close();
    }

    private void arrive(RosterClientBuilder builder) {
        try (RosterClient client = builder.app(NAME).build()) {
            client.registerInstance(
                    ServiceName.of(NAME),
                    Instance.builder(Firewall.LOCAL_PROVIDERS + "255.1", 10_000 + registered.get())
                            .build());
            registered.incrementAndGet();
            Thread.sleep(LIFETIME_MS);
        } catch (RosterException outage) {
            failed.incrementAndGet();
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }
}
