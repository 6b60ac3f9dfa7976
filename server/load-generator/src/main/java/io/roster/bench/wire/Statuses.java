// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import io.grpc.Status;

/** Describes the end of a call for messages. */
final class Statuses {

    private Statuses() {}

    static String text(Status status) {
        Throwable cause = status.getCause();
        return status.getCode()
                + (status.getDescription() == null ? "" : ": " + status.getDescription())
                + (cause == null ? "" : ": " + cause.getMessage());
    }
}
