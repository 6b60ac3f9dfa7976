// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** What the check of a configuration finds. */
public enum ConfigText implements Template {
    AT_LINE("line {0}, column {1}: {2}"),
    NOT_VALID_AS("the content is not valid {0}: {1}"),
    TOO_COSTLY_TO_CHECK("the syntax was not checked, because {0}"),
    PARSER_FAILED("the syntax was not checked, because the {0} parser cannot read this content"),
    UNKNOWN_TYPE("unknown type {0}{1}"),
    UNKNOWN_NAMESPACE("unknown namespace {0}{1}; publishing creates it"),
    SIMILAR_CONFIG("This name is new. Did you mean {0}?"),
    CONTENT_WAS_REJECTED("Listeners rejected this content in revision {0}."),
    CONTENT_WAS_ROLLED_BACK("The rollout of this content (revision {0}) was rolled back."),
    UNDOES_ROLLBACK("This undoes a rollback: revision {0} had replaced this content with an earlier version."),
    GRAY_STAYS("the gray version {0} stays, and its clients keep it"),
    CUSTOM_TAG("Spring Boot cannot read the custom tag {0}"),
    YAML_TAB("Spring Boot cannot read a tab here; replace it with spaces"),
    JSON_COMMENT("JSON has no comments, so some applications cannot read this one"),
    BYTE_ORDER_MARK("the content starts with a byte order mark, which some applications cannot read"),
    MERGE_CONFLICT("an unresolved merge conflict starts here"),
    READ_AS_REPOSITORY("the folder {0} looks like a repository, so its name is not used as a group"),
    READ_AS_GROUP("{0} is read as a group; if it is a repository, import it into the group DEFAULT_GROUP"),
    OTHER_NAMESPACE("the dump's namespace {0} is imported into {1}"),
    SEVERAL_DATABASES("the dump has configurations of several databases; they are imported together"),
    ASSUMED_COLUMNS("the dump does not name its columns, so they are read in Nacos's order; the md5 of a"
            + " row confirms that order"),
    NOT_UTF8("the content is not UTF-8 text; save the file as UTF-8"),
    CANNOT_BE_STORED("nothing was imported, because some entries cannot be stored: {0}. {1}"),
    CORRECT_THEM("Fix them."),
    CORRECT_OR_FORCE("Fix them, or force the import to skip them. A dry run lists all of them."),
    FORCE_LEAVES_OUT("{0}; a forced import skips it"),
    AND_MORE_CONFIGURATIONS("{0} and {1} more"),
    DATA_KEY_DROPPED("plain text replaces an encrypted configuration, and its data key is dropped"),
    SEALED_VALUES_DROPPED("the current content has sealed values, and the new one has none"),
    OLD_DATA_KEY("the configuration is encrypted, so clients will decrypt this text with the old data key"),
    FIRST_SEALED_VALUE(
            "{0} cannot get its first sealed value, because listeners without the secrets grant would get no more changes: {1}. {2}"),
    LISTENER_OF_USER("{0} (user {1})"),
    AND_MORE_LISTENERS("{0} and {1} more"),
    HIDDEN_LISTENERS("{0} that you may not list"),
    GRANT_OR_FORCE("Give them the grant, move the value to another configuration, or force the publish."),
    INVALID_SYNTAX("{0} is not valid {1}: {2}. {3}"),
    NOT_PUBLISHED("{0} was not published: {1}. {2}"),
    FIX_OR_FORCE("Fix it, or force the publish to skip this check.");

    private final String english;

    ConfigText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
