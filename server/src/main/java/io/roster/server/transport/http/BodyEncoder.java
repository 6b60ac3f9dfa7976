// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import java.io.IOException;
import java.io.OutputStream;

/** Writes the body of a response piece by piece. The stream throws if there is no memory for more. */
@FunctionalInterface
public interface BodyEncoder {

    void writeTo(OutputStream body) throws IOException;
}
