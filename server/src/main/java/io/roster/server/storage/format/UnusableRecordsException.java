// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import java.io.IOException;
import java.io.Serial;

/** A file of records that is damaged or has another format. */
public final class UnusableRecordsException extends IOException {

    @Serial
    private static final long serialVersionUID = 1;

    UnusableRecordsException(String problem) {
        super(problem);
    }
}
