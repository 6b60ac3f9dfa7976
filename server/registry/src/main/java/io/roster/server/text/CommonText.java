// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** Punctuation and parts of sentences that several areas use. */
public enum CommonText implements Template {
    COMMA(", "),
    SEMICOLON("; "),
    DETAIL("{0}: {1}"),
    REMARK("{0} ({1})"),
    EXPECTED("{0} (expected: {1})"),
    NO_ANSWER("no response from {0}"),
    SERVICE("service {0}"),
    CONFIGURATION("configuration {0}"),
    NAMESPACE("namespace {0}"),
    CLIENT("client {0}"),
    USER("user {0}"),
    ROLE("role {0}");

    private final String english;

    CommonText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
