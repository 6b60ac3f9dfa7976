// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.roster.server.transport.PartialMessageBudget;

/** What the server knows about the caller of a request before it has read the body. */
enum Sender {
    /** The request line, the headers or the certificate of the connection contain valid credentials. */
    KNOWN(Integer.MAX_VALUE),

    /** The credentials may be among the parameters of the body, or a password is not checked yet. */
    UNKNOWN(PartialMessageBudget.UNKNOWN_BYTES),

    /** There are no valid credentials, and none can follow. */
    WITHOUT_CREDENTIALS(PartialMessageBudget.PUBLIC_BYTES);

    private final int maxBytes;

    Sender(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** The longest body that the server reads. */
    int maxBytes() {
        return maxBytes;
    }
}
