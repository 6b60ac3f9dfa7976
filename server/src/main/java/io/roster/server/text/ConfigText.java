// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** What the check of a configuration finds. */
public enum ConfigText implements Template {
    AT_LINE("line {0}, column {1}: {2}"),
    NOT_VALID_AS("the content is not valid {0}: {1}"),
    TOO_COSTLY_TO_CHECK("the syntax was not checked, because {0}"),
    FORCE("force to publish it nevertheless"),
    VALID_OR_FORCE("valid {0}, or force to publish it nevertheless"),
    UNKNOWN_TYPE("unknown type {0}{1}"),
    UNKNOWN_NAMESPACE("unknown namespace {0}{1}; publishing creates it"),
    CUSTOM_TAG("Spring Boot cannot read the custom tag {0}"),
    BYTE_ORDER_MARK("the content starts with a byte order mark, which some applications cannot read"),
    MERGE_CONFLICT("an unresolved merge conflict starts here"),
    READ_AS_REPOSITORY("{0} is read as a repository and not as a group"),
    READ_AS_GROUP("{0} is read as a group; if it is a repository, import it into the group DEFAULT_GROUP"),
    OTHER_NAMESPACE("the dump's namespace {0} is imported into {1}"),
    SEVERAL_DATABASES("the dump has configurations of several databases; they are imported together"),
    ASSUMED_COLUMNS("the dump names no columns, so they are read in the order of Nacos; an md5 fits that order"),
    ASSUMED_MYSQL("the dump does not show its dialect, so the backslashes in {0} are read as MySQL reads them; for"
            + " PostgreSQL, add the first line SET standard_conforming_strings = on;"),
    NOT_UTF8("the content is no text in UTF-8; save it as UTF-8"),
    CANNOT_BE_STORED("archive: nothing is imported, because some entries cannot be stored: {0}. {1}"),
    CORRECT_THEM("Correct them."),
    CORRECT_OR_FORCE("Correct them, or force the import to leave them out. A dry run lists all of them."),
    FORCE_LEAVES_OUT("{0}; forcing the import leaves it out"),
    AND_MORE_CONFIGURATIONS("{0} and {1} more"),
    DATA_KEY_DROPPED("plain text replaces an encrypted configuration, and its data key is dropped"),
    SEALED_VALUES_DROPPED("the current content has sealed values, and the new one has none"),
    OLD_DATA_KEY("the configuration is encrypted, so clients will decrypt this text with the old data key");

    private final String english;

    ConfigText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
