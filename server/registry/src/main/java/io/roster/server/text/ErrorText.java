// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** Common errors, and the parts that say what was expected. */
public enum ErrorText implements Template {
    AT_MOST("at most {0}"),
    AT_LEAST("at least {0}"),
    RANGE("{0} to {1}"),
    AT_MOST_CHARACTERS("at most {0} characters"),
    AT_MOST_BYTES("at most {0} bytes"),
    TOO_MANY_CHARACTERS("at most {0} characters, not {1}"),
    METADATA_LENGTH("at most {0} for all keys and values together"),
    RAISED_BY("{0}; to allow more, raise the server's setting {1}"),
    ONE_SHORT_LINE("one line of at most {0} characters"),
    CHARACTERS("{0} characters"),
    BYTES("{0} bytes"),
    QUOTED("\"{0}\""),
    ONLY_NAME_CHARACTERS("only letters, digits and {0}"),
    FEW_WORDS("at most {0} words and {1} characters"),
    VALID_SLOW_START("a time such as 60s or 5m, at most 1d"),
    VALID_SAME_ZONE("the number of healthy instances that a zone needs, at least 1"),
    ONE_PREFIX("either a service prefix or a configuration prefix"),
    UNRESERVED_KEY("a key that does not describe a drain"),
    KEY_CHARACTERS("ASCII letters, digits and _ : . -"),
    NOT_DOTS("a name other than . and .."),
    // Fixed text: it quotes the two names that the audit log stores.
    ACCOUNT_CHARACTERS("1 to 128 letters, digits and . _ @ : / + -; the names anybody and nobody are reserved"),
    NOT_BLANK("a string that is not blank"),
    NEW_PASSWORD("a password for a new user"),
    IP_OR_HOST("an IP address or a host name"),
    IP_OR_APPLICATION("an IP address or the name of an application"),
    NAMESPACE_OR_ALL("a namespace, or * for all"),
    GRAY_NAME("a name for the gray version"),
    GRAY_RULE("addresses, tag, label or percent"),
    LIMIT_REACHED("{0}: limit of {1} reached ({2})"),
    TOO_COSTLY("the request was stopped, because {0}"),
    NEEDS_MORE_MEMORY("it needs more than {0} MiB of memory; make it smaller, or give the server a larger heap"),
    NEEDS_MORE_TIME("it needs more than {0} s of processor time; make it smaller"),
    TRY_LATER("try again later"),
    TRY_LATER_OR_UNCHECKED("try again later, or skip the check"),
    TRY_IN_SECONDS("{0}; try again in {1} s"),
    CHANGED_SINCE_READ(
            "nothing was saved: {0} was changed or deleted after it was read. Read it again, and repeat your change"),
    KEEP_OR_CLEAR(
            "nothing was changed: a request without a value could keep the permissions of {0}, or remove them all. To keep them, name what should change. To remove them, set clear_permissions, or --clear-permissions in a command"),
    REMOVE_SOME("remove some"),
    REMOVE_SOME_ACCOUNTS("remove some, or define them in the users file"),
    DOES_NOT_EXIST("{0} does not exist"),
    EXISTS_ALREADY("{0} already exists"),
    AS_FAR_AS_KNOWN("{0}, but this result may be incomplete: {1}"),
    OTHER_REVISION("{0} has revision {1} (expected: {2})"),
    NO_REVISION("that it does not exist yet"),
    CONFIG_DELETED("configuration {0} does not exist (expected: revision {1})"),
    NO_SUCH_CONTENT("the history of configuration {0} has no content at revision {1}"),
    NO_SUCH_GRAY("configuration {0} has no gray version {1}"),
    TOO_LARGE_DECRYPTED(
            "configuration {0} would have more than {1} bytes after decryption, because a string that contains a sealed value is delivered with escape sequences; put the sealed value into a string of its own"),
    SECRETS_GRANT_MISSING(
            "permission denied: {0} does not have the secrets grant for configuration {1}, which has sealed values; ask an operator to add \"secrets\": true to a grant for namespace {2}"),
    NOT_DECRYPTABLE("configuration {0} cannot be decrypted: {1}"),
    COUNT_QUOTA(
            "{0} would exceed its quota of configurations (it has {1}, and the quota is {2}); delete some, or raise the quota"),
    SIZE_QUOTA(
            "the content of {0} has {1} bytes, but the quota of {3} allows only {2}; make it smaller, or raise the quota"),
    SETTINGS_CHANGED(
            "the settings were not saved: another change came first, so they have revision {0} instead of {1}. Read them again, and repeat your change"),
    STILL_CHECKED(
            "the health of {0} cannot be set, because a health check decides it. Turn the check off first: set the metadata roster.check=none, or the checker NONE for its cluster"),
    NO_OVERRIDE("instance {0} of {1} has no override{2}"),
    DRAINED_INSTEAD(". It is out of service because the {0} is drained; use roster undrain to end that"),
    OVERRIDE_CHANGED("Someone else has changed the override: {0}. Check it and try again"),
    NO_SUCH_INSTANCE("instance {0} of {1} is not registered"),
    NO_PERSISTENT_INSTANCE("persistent instance {0} of {1} is not registered"),
    HAS_INSTANCES("service {0} still has instances"),
    HAS_SERVICES("namespace {0} still has services, for example {1}; delete them first"),
    HAS_CONFIGS("namespace {0} still has configurations, for example {1}; delete them first"),
    HAS_CHILDREN("namespace {0} has children: {1}{2}; delete them first"),
    NO_SUCH_PARENT("parent: namespace {0} does not exist{1}"),
    DEFAULT_NAMESPACE_FIXED("the default namespace cannot be changed"),
    ROLE_FIXED("role {0} cannot be changed"),
    ACCOUNT("account {0}"),
    TOKEN("token {0}"),
    NO_SUCH_USER("there is no user {0}"),
    IN_USERS_FILE("{0} is in the users file, so it can be changed only by editing that file"),
    IN_USERS_FILE_ALREADY("{0} is already in the users file"),
    IN_USERS_FILES(
            "nothing was changed, because {0} is in the users file of {1}. In a cluster, edit {2} on every member"),
    TOKEN_ONLY_IN_FILES("the token was not created, because this cluster keeps no durable data (--durable=false). Run"
            + " roster new-token, and add the token to {0} on every member"),
    TOKEN_NOT_REVOKED("the token {0} was not revoked: {1}. To revoke it now, remove it from {2} on every member"),
    USERS_FILE_UNKNOWN("nothing was changed, because {0} has a different users file and did not say what it contains."
            + " It is not responding, or runs 0.9. Repair, stop or upgrade it, or make the files equal"),
    ACCOUNTS_NOT_APPLIED("the change is stored, but these members have not applied it and still use the former"
            + " accounts: {0}. Repair or stop them (see roster status)"),
    REVOCATION_UNCONFIRMED("the revocation is stored, but these members have not confirmed it and may still accept"
            + " the credential: {0}. Reconnect, repair or stop them (see roster status)"),
    PASSWORD_UNCONFIRMED("the new password is set and the revocation of the old one is stored, but these members have"
            + " not confirmed it and may still accept the old one: {0}. Reconnect, repair or stop them (see roster"
            + " status)"),
    TOKEN_TAKEN_BACK("the new token {0} was deleted again: {1}"),
    USERS_FILE_UNWRITABLE("the users file cannot be changed: {0}"),
    MEMBERS_CHANGED("the members were not changed: another change came first. Try again"),
    NO_SUCH_MEMBER("{0} is not a member. The members are {1}"),
    TOO_MANY_MEMBERS("a cluster has at most {0} members. Remove one first"),
    NO_VOTER_LEFT("no voter would be left. Add another server first, and wait until it is a voter"),
    QUORUM_AT_RISK("only {0} of {1} voters would be connected, which is not a quorum. Start or remove {2} first"),
    NO_SUCCESSOR(
            "without the leader, too few of {0} could reach each other to form a quorum. Repair the network between them first"),
    STILL_VOTES(
            "{0} was removed, but still votes. Do not stop it yet: check the other members, and repeat the removal"),
    MEMBERS_FILE_UNWRITABLE("the file with the members cannot be changed: {0}"),
    NO_AUTHENTICATION(
            "authentication is off on this server, so it has no users. To turn it on, start the server with --users FILE"),
    NOT_AUTHENTICATED("authentication is required; log in, or send a valid token or client certificate"),
    PERMISSION_MISSING("{0} does not have the {1} permission for {2}; ask an operator for a grant such as {1}:{3}"),
    PERMISSION_MISSING_EVERYWHERE(
            "{0} does not have the {1} permission in any namespace; ask an operator for a grant such as {1}:NAMESPACE"),
    WHOLE_SERVER("the whole server"),
    SERVICES_OF("the services of namespace {0}"),
    CONFIGURATIONS_OF("the configurations of namespace {0}"),
    WRONG_PASSWORD("unknown user or wrong password"),
    TOKEN_EXPIRED("the token has expired; log in again"),
    TOKEN_INVALID("the token is not valid for this server or its cluster; check the token, or log in again"),
    TOKEN_OUTDATED(
            "the token is not valid, because its provider or rules have changed in the users file; log in again"),
    CREDENTIAL_REVOKED("the login, token or certificate was revoked; log in again, or use a new one"),
    LOGIN_OUTDATED(
            "a secret is withheld, because the login has expired or its password or key has changed; log in again"),
    TOO_MANY_LOGOUTS("there are too many recent logouts"),
    LOGOUT_NOT_STORED("You are logged out, but a copy of your token or cookie remains valid on other members and"
            + " after a restart, because the logout was not stored ({0}). To end all your logins, an"
            + " operator can run: roster user revoke {1}"),
    HIDDEN_BY_USERS_FILE("The credential and grants of {0} stay as they were, because the users file has an"
            + " entry with that name. Change or remove that entry."),
    NACOS_TOKENS_STAY("Tokens that Nacos issues for {0} stay valid, because --nacos-tokens is on. Change the"
            + " password in Nacos too. To reject all these tokens, revoke the logins of the user."),
    MEMBERS_KEEP_CREDENTIAL("These members cannot be reached, and may accept the old credential until they are"
            + " connected again: {0}."),
    USER_NOT_SEEN("The name {0} may be misspelled: no server reports a recent login or request under it."
            + " Compare it with the names in the audit log."),
    NO_USER_TO_REVOKE("there is no user {0}. For a user of LDAP or single sign-on, write PROVIDER#NAME"),
    HAS_NO_LOGINS("{0} is a token or a certificate, so it has no logins to revoke; replace or remove it instead"),
    NO_SUCH_PROVIDER("there is no identity provider {0} in the users file"),
    LOGIN_EXPIRED("this login has expired, was used already or began in another browser; log in again"),
    NO_RULE_MATCHES("no rule matches {0}: {1}. Ask an operator to add a rule for this user to the users file"),
    PROVIDER_UNAVAILABLE("the identity provider {0} is unavailable: {1}"),
    PROVIDER_REJECTED("the identity provider {0} rejected the login: {1}"),
    SERVER_FAILED("the server failed; see its log"),
    STANDALONE("this server is standalone. To form a cluster, start the servers with --cluster-members"),
    NOT_DURABLE("this server keeps no durable data, because it runs with --durable=false"),
    NO_DURABLE_CONFIGS("this server keeps no durable data (--durable=false), so it has no configurations"),
    NO_DURABLE_INSTANCES("this server keeps no durable data (--durable=false), so it has no persistent instances"),
    NO_DURABLE_NAMESPACES("this server keeps no durable data (--durable=false), so namespaces cannot be changed"),
    NO_DURABLE_ACCOUNTS(
            "this server keeps no durable data (--durable=false), so it has only the accounts of the users file"),
    WRITE_FAILED("durable data cannot be written: {0}"),
    WRITE_UNCERTAIN("durable data cannot be written: {0}; the change may still take effect"),
    NOT_CURRENT("this member may lack the latest changes: {0}; try again, or ask another member"),
    BEHIND_LEADER("it is behind the Raft leader"),
    LOG_NOT_OPEN("its Raft log is not open"),
    NO_QUORUM("there is no quorum (more than half of the voting members must be connected)");

    private final String english;

    ErrorText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
