// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.CiphertextPolicy;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/**
 * What all watches of a client share. Any thread.
 *
 * @param labels those of the client: some contents are for clients with one of them only
 * @param backoff the delays before a stream is opened again, or a report is repeated
 * @param rejections counts the contents that listeners have rejected
 */
record WatchSettings(
        EventLoop loop,
        Map<String, String> labels,
        CiphertextPolicy ciphertext,
        Backoff backoff,
        LongAdder rejections) {}
