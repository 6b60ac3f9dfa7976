// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** The findings, differences and problems of a migration. */
public enum MigrationText implements Template {
    SOURCE("source {0}"),
    OWN_SERVER("this server"),
    SOURCE_CLIENTS("clients"),
    SOURCE_USERS("users"),
    LOGIN_TOKENS("login tokens"),
    NAMESPACES_AND_USERS("namespaces and users"),
    PART_NAME("name or description"),
    PART_SETTINGS("settings"),
    PART_CLUSTER("settings of cluster {0}"),
    PART_VALUES("values"),
    PART_CONTENT("content or attributes"),
    PART_INSTANCE("instance {0}"),
    PART_GRAY("gray version {0}"),
    PART_OF("{0}, {1}"),
    ITS_CONTENT("its content"),
    ITS_SETTINGS("its settings"),
    ITS_CLUSTER("the settings of cluster {0}"),
    ITS_HEALTH("the health of {0}"),
    USAGE_UNKNOWN("what they use is unknown: {0}"),
    NEEDS_DURABLE_DATA("it keeps no durable data (expected: durable=true)"),
    ON_NEITHER_SIDE("neither side has it"),
    READING_ACCOUNT("an account that may read it, or a move of other namespaces"),
    WRITING_ACCOUNT("an account that may read and write it, or a move of other namespaces"),
    NOT_COPIED("it is not copied: {0}"),
    NONE_COPIED("they are not copied: {0}"),
    NOT_COPIED_HERE("it is not copied, because Roster refuses it: {0}"),
    NOT_COPIED_THERE("it is not copied there: {0}"),
    ROLLOUT_NOT_COPIED("{0} is not copied: the content of a rollout follows when it is promoted"),
    PARENT_MISSING_HERE("its parent {0} is not copied, so it does not inherit from it here"),
    PARENT_MISSING_THERE("its parent {0} is not copied, so it does not inherit from it in the source"),
    SIDES_CONFLICT("both sides have it, with other {0}"),
    SELECTOR_IGNORED("Roster stores its selector, but gives each client all instances"),
    COPY_UNCHECKED("Roster does not check its health, because checked-networks lacks its address"),
    DISABLED_IN_SOURCE("it is disabled; it stays so if the mirror sends its client, but not if that comes by itself"),
    MIXED_KINDS("one side has persistent instances and the other one ephemeral ones; Nacos allows only one kind"),
    GRAY_UNSUPPORTED("the source cannot have gray version {0}"),
    CANNOT_BE_SENT("{0} of them cannot be sent; they follow a DNS name or an address server"),
    AI_REGISTRY("the AI registry (MCP, A2A)"),
    LOCKS("distributed locks"),
    UNSERVED_CLIENTS(
            "{0} of them use {1}, which Roster does not serve, such as {2}; the cut-over leaves them there, so keep Nacos running for them"),
    UNSERVED_DATA(
            "the group {0} has data of {1}; it is copied, but Roster does not serve that API, so keep Nacos running for it"),
    CLIENTS_MUST_STAY(
            "{0} clients must stay there, because Roster does not serve {1}; all else is ready (expected: force, and keep Nacos running for them)"),
    CANNOT_BE_COUNTED("they cannot be counted or sent: {0}"),
    LOGIN_ONLY_THERE("Roster needs no login, so no user is copied (expected: the setting users)"),
    LOGIN_ONLY_HERE("Roster needs a login, which the clients of the source may lack"),
    SOURCE_TOKENS_REJECTED(
            "Roster refuses those of the source until a client logs in again (expected: the same token-key, and nacos-tokens=true)"),
    PERMISSION_NOT_COPIED("it lacks this permission here: {0}"),
    USERS_UNREADABLE("users cannot be read"),
    NOT_COMPARED("it was not compared yet"),
    CHANGE_UNCONFIRMED("{0}: its change in the source is not confirmed yet"),
    COPY_HERE_FAILED("{0} cannot be copied here"),
    COPY_THERE_FAILED("{0} cannot be copied there"),
    COPY_NOT_SHOWN("{0} was copied there, but the source does not show it"),
    HELD_CHANGE("{0}: {1}; resolve it with roster migrate held"),
    MISSING_IN_SOURCE("missing in the source, without evidence of a deletion"),
    OLDER_IN_SOURCE("the source has an older value"),
    DELETED_WHILE_READ_ONLY("deleted here while the migration was read-only"),
    DELETED_IN_COPY("deleted in a data directory that was copied"),
    INSTANCE_DIFFERS("{0} {1}; {2}"),
    LISTED_ONLY_THERE("is listed only there"),
    LISTED_ONLY_HERE("is listed only here"),
    HEALTHY_ONLY_HERE("is healthy only here"),
    HEALTHY_ONLY_THERE("is healthy only there"),
    WEIGHTS_DIFFER("has the weight {0} here and {1} there"),
    METADATA_DIFFERS("has other metadata there"),
    REJECTED_HERE("Roster refuses it: {0}"),
    REJECTED_THERE("the source refuses it: {0}"),
    MAY_RETURN_TO_SOURCE("its client may still return to the source"),
    COPY_CHANGED_HERE("an operator has changed its copy here"),
    COPY_CHANGED_THERE("an operator may have changed its copy there"),
    CHECKED_ON_BOTH_SIDES("it is persistent, and each side checks its health"),
    ON_BOTH_SIDES("it is registered on both sides"),
    COPY_WITHOUT_ORIGINAL("it is a copy without an original on either side"),
    COPY_ON_ITS_WAY("its copy here has a health check, or is on its way"),
    MIGRATION_READ_ONLY("the migration is read-only (expected: roster migrate enable-writes)"),
    MIRROR_STARTING("the mirror is starting"),
    MIRROR_CONNECTING("the mirror is connecting"),
    MIRROR_READING("the mirror is reading the names"),
    MIRROR_FULL("the mirror has {0} services or configurations, and takes no more"),
    MIRROR_RETRY("{0}; the next attempt follows after {1} s"),
    MIRROR_IN_MINORITY("this server does not reach half of its cluster"),
    NAMES_UNREADABLE("new names cannot be read: {0}"),
    USAGE_NOT_READ("it has not been read yet"),
    SOME_NOT_COMPARED("some values were not compared; roster migrate status says why"),
    WORKER_SILENT("a member of the cluster does not respond"),
    SOURCE_UNREACHABLE("this server does not reach the source"),
    CLIENTS_NOT_LISTED("the source cannot list its clients"),
    SENDER_ENDED("its server has ended"),
    SENDING_STOPPED("an operator has stopped it"),
    SENDING_ALREADY("clients are being sent already"),
    NOT_SENDING("no clients are being sent"),
    NO_MIRROR("no mirror runs"),
    MIRROR_RUNS("the mirror runs already"),
    SOURCE_CHECK_RUNS("the check of {0} still runs"),
    SOURCE_NOT_CHECKED("the source was not checked in the last hour (expected: roster migrate check ADDRESS)"),
    SIDES_DIFFER("the sides are not equal; roster migrate status says why (expected: no difference, or force)"),
    CLIENTS_ON_BOTH_SIDES(
            "{0} clients are there and {1} here; they would no longer find each other (expected: all on one side, or force)");

    private final String english;

    MigrationText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
