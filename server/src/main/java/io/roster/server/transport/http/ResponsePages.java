// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** The body of a response whose data is fetched page by page, as the client reads it. Used by one thread after the other. */
public interface ResponsePages {

    boolean hasNext();

    /**
     * Fetches a page. Its parts are encoded when the iterator returns them.
     *
     * @param reserve takes the bytes that fetched data needs until the page is sent. Any thread may call it before the
     *     page is complete. It throws if there is no memory, which ends the response.
     */
    CompletableFuture<Iterator<byte[]>> next(IntConsumer reserve);
}
