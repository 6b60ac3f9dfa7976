// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.util.Map;

/** Words an error for the commands, which have an option where the API has a field. Stateless; thread: any. */
public final class CommandLineText {

    /** The HTTP header with which a command asks for this wording. */
    public static final String HEADER = "Roster-Command-Line";

    /** By the code of a sentence without arguments. */
    private static final Map<String, String> WORDINGS = Map.of(
            ConfigText.FIX_OR_FORCE.name(),
            "Fix it, or publish it anyway with --force.",
            ConfigText.GRANT_OR_FORCE.name(),
            "Give them the grant, move the value to another configuration, or publish it anyway with --force.",
            ConfigText.CORRECT_OR_FORCE.name(),
            "Fix them, or skip them with --force. --dry-run lists all of them.");

    private CommandLineText() {}

    /** The English text, with the command line's wording of each part that has one. */
    public static String of(Sentence sentence) {
        String text = WORDINGS.getOrDefault(sentence.code(), sentence.text());
        for (Sentence part : sentence.arguments()) {
            text = text.replace(part.text(), of(part));
        }
        return text;
    }
}
