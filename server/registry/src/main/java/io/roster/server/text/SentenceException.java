// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.io.IOException;

/** An I/O failure whose message is a {@link Sentence}, so that the console can translate it. */
public class SentenceException extends IOException {

    private static final long serialVersionUID = 1;

    private final transient Sentence sentence;

    public SentenceException(Sentence sentence) {
        super(sentence.text());
        this.sentence = sentence;
    }

    /** The sentence of such a failure, or the message of another one as plain text. */
    public static Sentence messageOf(Throwable failure) {
        return failure instanceof SentenceException coded ? coded.sentence : Sentence.of(failure.getMessage());
    }
}
