// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import java.io.IOException;
import java.io.Serial;

/** Data that a newer server has written. It is not damaged: this server must be updated to read it. */
public final class NewerVersionException extends IOException {

    @Serial
    private static final long serialVersionUID = 1;

    /**
     * @param what the data, for people
     * @param version its version
     */
    public NewerVersionException(String what, int version) {
        super(what + " has version " + version + " (expected: at most " + FormatVersions.KNOWN.newest()
                + "): a newer release of Roster wrote it, so upgrade this server");
    }
}
