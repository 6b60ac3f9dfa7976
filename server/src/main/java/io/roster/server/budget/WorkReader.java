// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.budget;

import java.io.IOException;
import java.io.Reader;

/** Gives a library its input in small pieces, and checks the thread's {@link Work} before each of them. */
public final class WorkReader extends Reader {

    /** A parser that builds a tree allocates up to some hundred bytes for each character. */
    private static final int PIECE_CHARS = 4_096;

    private final Reader text;

    public WorkReader(Reader text) {
        this.text = text;
    }

    @Override
    public int read(char[] buffer, int offset, int length) throws IOException {
        Work.check();
        return text.read(buffer, offset, Math.min(length, PIECE_CHARS));
    }

    @Override
    public void close() throws IOException {
        text.close();
    }
}
