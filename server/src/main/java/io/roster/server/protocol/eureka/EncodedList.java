// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.Iterators;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.http.Exchange;
import java.lang.ref.SoftReference;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/** A list in compressed parts, which many responses share. Only a client without gzip costs more than a copy. */
record EncodedList(EurekaFormat format, List<Supplier<GzipPart>> parts) {

    /** @param mayCompress whether Eureka compresses this kind of response, so that all clients expect it */
    void send(Exchange exchange, boolean mayCompress) {
        exchange.setHeader("Vary", "Accept, Accept-Encoding");
        if (mayCompress
                && Objects.requireNonNullElse(exchange.header("Accept-Encoding"), "")
                        .contains("gzip")) {
            exchange.setHeader("Content-Encoding", "gzip");
            exchange.stream(format.contentType, GzipPart.join(new Reading(parts)));
        } else {
            exchange.stream(format.contentType, Iterators.transform(new Reading(parts), GzipPart::plain));
        }
    }

    /**
     * A slow consumer could keep any number of removed instances in memory. So if memory runs out, its response fails
     * instead.
     */
    private static final class Reading implements Iterator<GzipPart> {

        private final SoftReference<List<Supplier<GzipPart>>> parts;
        private final int count;
        private int next;

        Reading(List<Supplier<GzipPart>> parts) {
            this.parts = new SoftReference<>(parts);
            this.count = parts.size();
        }

        @Override
        public boolean hasNext() {
            return next < count;
        }

        @Override
        public GzipPart next() {
            List<Supplier<GzipPart>> all = parts.get();
            if (all == null) {
                throw RegistryException.unavailable("the server has too little memory for this response");
            }
            return all.get(next++).get();
        }
    }
}
