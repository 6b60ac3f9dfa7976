// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** The findings, differences and problems of a migration. */
public enum MigrationText implements Template {
    SOURCE("source {0}"),
    OWN_SERVER("this server"),
    SOURCE_CLIENTS("clients"),
    SOURCE_SERVERS("servers of the source"),
    FURTHER_INSTANCES("further instances"),
    SOURCE_USERS("users"),
    LOGIN_TOKENS("login tokens"),
    NAMESPACES("namespaces"),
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
    USAGE_UNKNOWN("the services and configurations that they use are unknown: {0}"),
    NEEDS_DURABLE_DATA("it runs with --durable=false, but a migration needs durable data"),
    ON_NEITHER_SIDE("it exists in neither registry"),
    READING_ACCOUNT("an account that may read it, or --only with other namespaces"),
    WRITING_ACCOUNT("an account that may read and write it, or --only with other namespaces"),
    NOT_COPIED("it is not copied: {0}"),
    NONE_COPIED("they are not copied: {0}"),
    NOT_COPIED_HERE("it is not copied, because Roster rejects it: {0}"),
    NOT_COPIED_THERE("it is not copied to the source: {0}"),
    ROLLOUT_NOT_COPIED("{0} is not copied yet: the content of a canary rollout is copied when it is promoted"),
    PARENT_MISSING_HERE("its parent {0} is not copied, so it does not inherit from it in Roster"),
    PARENT_MISSING_THERE("its parent {0} is not copied, so it does not inherit from it in the source"),
    SIDES_CONFLICT("both registries have it, with different {0}"),
    SELECTOR_IGNORED("Roster stores its selector, but gives each client all instances"),
    SELECTOR_NOT_COPIED("its label selector is not copied, because Roster gives each client all instances. This blocks"
            + " the cut-over. Set the selector to none in the source, and use zone-aware routing if you need it"),
    COPY_UNCHECKED("Roster does not check its health, because its address is not in --checked-networks"),
    MIXED_KINDS("its instances are persistent in one registry and ephemeral in the other; Nacos allows only one kind"),
    LISTED_AS_EPHEMERAL("a server of Nacos lists its persistent instances as ephemeral, which can happen after a"
            + " restart. Roster copies them as persistent"),
    GRAY_UNSUPPORTED("the source does not support gray version {0}"),
    GRAY_NOT_COPIED("gray version {0} is not copied, because the source does not return it. This blocks the cut-over."
            + " Delete it in the source, or create it in Roster with the same name"),
    CANNOT_BE_SENT("{0} of them cannot be redirected; to cut them over, change their DNS name or address server"),
    AI_REGISTRY("the AI registry (MCP, A2A)"),
    LOCKS("distributed locks"),
    UNSERVED_CLIENTS("{0} of them use {1}, which Roster does not serve, such as {2}; the cut-over leaves them"
            + " in Nacos, so keep Nacos running for them"),
    UNSERVED_DATA(
            "the group {0} has data of {1}; it is copied, but Roster does not serve that API, so keep Nacos running for it"),
    CLIENTS_MUST_STAY("some clients must stay in Nacos ({0} in all), because Roster does not serve {1}."
            + " Everything else is ready: finish with --force, and keep Nacos running for them"),
    CANNOT_BE_COUNTED("they cannot be counted or redirected: {0}"),
    LOGIN_ONLY_THERE("no users are copied, because authentication is off in Roster. To turn it on, start Roster"
            + " with --users"),
    LOGIN_ONLY_HERE("Roster requires a login, but the clients of the source may have no credentials. To accept them,"
            + " the users file needs the entry anonymous; see security.md#clients-without-credentials"),
    SOURCE_TOKENS_REJECTED("Roster rejects the tokens of the source, so clients must log in again. To avoid"
            + " that, start Roster with the source's key in --token-key, and --nacos-tokens=true"),
    PERMISSION_NOT_COPIED("this permission is not copied to Roster: {0}"),
    WRITER_MAY_READ("the source lets it only write, but in Roster this grant also allows reading: {0}"),
    USER_ONLY_HERE("it can log in to Roster, but the source does not have it. If it was deleted there, delete it with"
            + " roster user delete"),
    MORE_GRANTS_HERE("it has grants in Roster that the source does not give it: {0}"),
    WIDER_ROLE("it allows more in Roster than in the source, so it is not given to copied users. This blocks the"
            + " cut-over. Remove these grants from it in Roster, or add them in the source: {0}"),
    WIDER_USER("it may do more in Roster than in the source. This blocks the cut-over. Remove these grants or"
            + " their roles from it in Roster, or add them in the source: {0}"),
    ANONYMOUS_ONLY_HERE("the source requires a login, but the entry anonymous in Roster's users file admits clients"
            + " without one"),
    NOT_COMPARED("it has not been compared yet"),
    CHANGE_UNCONFIRMED("{0}: its change in the source is not confirmed yet"),
    COPY_HERE_FAILED("{0} cannot be copied to Roster"),
    COPY_THERE_FAILED("{0} cannot be copied to the source"),
    COPY_NOT_SHOWN("{0} was copied to the source, but the source does not show it"),
    HELD_CHANGE("{0}: {1}; resolve it with roster migrate held"),
    MISSING_IN_SOURCE("missing in the source, without evidence of a deletion"),
    OLDER_IN_SOURCE("the source has an older value"),
    CONFLICTING_VALUES("each side has a value of its own"),
    ACCOUNTS("accounts"),
    ACCOUNT_DIFFERS("only one site has it, or it has other permissions there"),
    EACH_SIDES_OWN("{0} is each side's own, and is not copied"),
    PARENT_OF("the parent of namespace {0}"),
    PARENT_ONLY_WITH_RESERVE("its parent {0} is copied only with --reserve"),
    OTHER_SITE("the other site"),
    SILENT_SITE_GIVEN_UP(
            "only the pairing with the silent site has ended. To finish what this site has started, repeat the command"),
    HELD_AT_OTHER_SITE("the other site has started this pairing, so run the command there"),
    PAIRED_FROM("it has started a pairing from {0}, and last reported {1} s ago. Run the migrate commands there"),
    PAIRED_WITHOUT_REPORT("it has started a pairing from {0}, and has not reported since this server started"),
    DELETED_WHILE_READ_ONLY("deleted in Roster while the migration was read-only"),
    DELETED_IN_COPY("deleted in a data directory that was copied"),
    INSTANCE_DIFFERS("{0} {1}; {2}"),
    LISTED_ONLY_THERE("is listed only in the source"),
    LISTED_ONLY_HERE("is listed only in Roster"),
    HEALTHY_ONLY_HERE("is healthy only in Roster"),
    HEALTHY_ONLY_THERE("is healthy only in the source"),
    WEIGHTS_DIFFER("has the weight {0} in Roster and {1} in the source"),
    METADATA_DIFFERS("has different metadata in the source"),
    REJECTED_HERE("Roster rejects it: {0}"),
    REJECTED_THERE("the source rejects it: {0}"),
    MAY_RETURN_TO_SOURCE("its client may still return to the source"),
    OVERRIDE_NOT_COPIED("the override or drain of {0} is not stored in both registries: {1}"),
    COPY_CHANGED_HERE("an operator has changed its replica in Roster"),
    COPY_CHANGED_THERE("an operator may have changed its replica in the source"),
    CHECKED_ON_BOTH_SIDES("it is persistent, and each registry checks its health separately"),
    ON_BOTH_SIDES("it is registered in both registries"),
    COPY_WITHOUT_ORIGINAL("it is a replica, but neither registry has the original"),
    COPY_ON_ITS_WAY("its replica in Roster has a health check, or is still being synchronized"),
    MISSING_ON_SERVERS("{0} is missing on these servers of the source: {1}"),
    SERVERS_DISAGREE("the servers of the source disagree on the health, weight or metadata of {0}"),
    SERVERS_DISAGREE_ON_KIND("the servers of the source disagree on whether {0} is persistent. Use an administrator's"
            + " account, with which Roster can verify that, or restart the servers that list it as ephemeral"),
    SERVER_NOT_COMPARED("{0} is not compared, so its consumers may get other instances: {1}"),
    SERVERS_NOT_LISTED("they cannot be listed, so only those in the address are compared: {0}"),
    NEEDS_V1_ROUTES("a Nacos cluster needs its v1 API to give replicas to all its servers. Set "
            + "nacos.core.api.compatibility.client.enabled=true, or migrate with --read-only"),
    MAY_BE_SWITCHING(
            "{0} has left the source, but stays listed for now because its client may be " + "switching to Roster"),
    NOT_REACHED_SINCE_START("it has not reached the source since its own start. Anything that was changed there"
            + " while all Roster servers were down is missing"),
    NOT_REGISTERED_YET("{0} has not registered with Roster"),
    DISABLED_BY_COPY("{0} gets no traffic because of a value copied from the source. If it should, run "
            + "roster override with --remove"),
    CHANGED_BY_COPY("{0} keeps the weight or metadata that it had in the source. To use its registered values,"
            + " run roster override with --remove"),
    MIGRATION_READ_ONLY("the migration is read-only. Run roster migrate enable-writes first"),
    MIRROR_STARTING("the migration is starting"),
    MIRROR_CONNECTING("the migration is connecting to the source"),
    MIRROR_READING("the migration is listing the services and configurations of the source"),
    MIRROR_FULL("the migration has reached its limit of {0} services or configurations; further ones are not"
            + " synchronized"),
    MIRROR_RETRY("{0}; retrying in {1} s"),
    MIRROR_IN_MINORITY("this server reaches fewer than half of its cluster's members"),
    NAMES_UNREADABLE("new services and configurations cannot be listed: {0}"),
    USAGE_NOT_READ("it has not been read yet"),
    SOME_NOT_COMPARED("some values were not compared; roster migrate status says why"),
    WORKER_SILENT("a member of the cluster does not respond"),
    SOURCE_UNREACHABLE("this server cannot reach the source registry"),
    CLIENTS_NOT_LISTED("the source cannot list its clients"),
    NO_NAMESPACE_FOUND("no namespace was found. Name the namespaces with --only, such as --only public, or"
            + " use an account that may list them"),
    SOURCE_NEEDS_ACCOUNT("it needs a login, even if its clients do not. Name an account with --source-user" + " ({0})"),
    SERVICE_NOT_MIGRATED("the migration has no service {0}"),
    WITH_LIKELY_NAME("{0}. Did you mean {1}?"),
    CLIENTS_BEING_READ("their namespaces are still being read"),
    CLIENT_IGNORES_REDIRECTS("its protocol or library does not support redirects"),
    CLIENT_NAMESPACE_UNKNOWN("the source does not reveal its namespace"),
    CLIENT_USES_OTHER_NAMESPACE("it also uses the namespace {0}, which is not migrated"),
    CLIENT_UNSERVED("it uses {0}, which Roster does not serve"),
    SOURCE_STILL_REACHABLE("the source registry is still reachable. After the finish, a client with both"
            + " addresses can reconnect to the abandoned registry, and get empty instance lists"
            + " and old configurations. Finish only if each client can reach just one registry"),
    SOURCE_STOPPED_EARLY("the source registry is unreachable, and the last comparison did not agree. Start it "
            + "again and follow roster migrate status, or finish anyway with --force"),
    INSTANCES_AWAITED("consumers would lose instances that have not registered with Roster ({0} in all), "
            + "such as {1} of {2}. Wait for them or, if they have stopped, finish with --force"),
    NEXT_FIX_PROBLEMS("fix the problems, and repeat roster migrate check"),
    NEXT_START_OR_PAIR("roster migrate start{0}, with --reserve if the two sites are to be each other's standby"),
    NEXT_START("roster migrate start{0} (do not give clients Roster's address yet)"),
    NEXT_WAIT("keep both registries running, and repeat roster migrate status"),
    NEXT_ENABLE_WRITES("roster migrate enable-writes (back up the source first, and do not give clients"
            + " Roster's address yet)"),
    NEXT_SWITCH_ADDRESS("either kill all servers of the source at once, point the applications' shared "
            + "address at Roster, and run roster migrate finish; or, to redeploy the applications, "
            + "back up the source and run roster migrate enable-writes"),
    NEXT_SWITCH_SOME("back up the source, and run roster migrate enable-writes. If no other namespace is "
            + "in use, you can instead kill all its servers at once, point its address at Roster, "
            + "and run roster migrate finish"),
    NEXT_COMPLETE_SWITCH("if you have switched the address, stop the source now and run roster migrate finish."
            + " Otherwise run roster migrate enable-writes, so that its consumers get Roster's "
            + "instances"),
    NEXT_RESOLVE_OR_ENABLE_WRITES("resolve the differences, and repeat roster migrate status. To send Roster's changes "
            + "to the source, back it up and run roster migrate enable-writes"),
    NEXT_RESOLVE_DIFFERENCES("resolve the differences, and keep both registries running"),
    NEXT_REDEPLOY("redeploy each application with only Roster's address, and then repeat roster migrate" + " status"),
    NEXT_CUT_OVER("add Roster's address to the gRPC clients, and then run roster migrate clients" + " --all"),
    NEXT_SWITCH_OTHERS("run roster migrate clients --expect 2, and point the remaining clients at Roster,"
            + " except those that need the source"),
    NEXT_CHECK_CLIENTS("redeploy each application with only Roster's address, and check yourself that none "
            + "uses the source. Then stop the source and run roster migrate finish, or keep it and "
            + "add --force"),
    NEXT_REMOVE_SOURCE("stop the source if nothing else uses it (consumers that poll over HTTP, such as Java"
            + " 1.x, are not counted), or make sure that the migrated clients cannot reach it. Then"
            + " run roster migrate finish"),
    NEXT_FINISH("if you have stopped the source permanently, run roster migrate finish"),
    NEXT_AWAIT_INSTANCES("to complete a switch, keep the source stopped, point its address at Roster, and "
            + "repeat roster migrate status until all instances have registered. Otherwise make the"
            + " source reachable again"),
    NEXT_RESTORE_SOURCE("make the source reachable again, because clients or data may still depend on it"),
    NEXT_COMPLETE_ROLLBACK("complete the rollback with roster migrate back, and with roster migrate clients"
            + " --expect 2 for clients that cannot be redirected. To cut over again instead, run"
            + " roster migrate clients --all"),
    NEXT_REMOVE_ROSTER("remove Roster's address from the clients or block it for them, and then run roster"
            + " migrate finish. To cut over again instead, run roster migrate clients --all"),
    NEXT_KEEP_APART("make sure that no client can reach both registries"),
    NEXT_KEEP_SOURCE_STOPPED("keep the source stopped as long as any client has its address"),
    NEXT_RETIRE_SOURCE(
            "make sure that the migrated clients cannot reach the source, and stop it if" + " nothing else uses it"),
    NEXT_RETIRE_ROSTER(
            "make sure that the source's clients cannot reach Roster, and stop Roster if" + " nothing else uses it"),
    SENDER_ENDED("the server that ran the cut-over has stopped or crashed"),
    SENDING_STOPPED("an operator has stopped it"),
    SENDING_ALREADY("a cut-over is already in progress"),
    NOT_SENDING("no cut-over is in progress"),
    NO_MIRROR("no migration is running"),
    MIRROR_RUNS("the migration is already running"),
    SOURCE_CHECK_RUNS("the check of {0} is still running"),
    SOURCE_NOT_CHECKED("the source registry was not checked in the last hour. Run roster migrate check ADDRESS first"),
    SIDES_DIFFER("the registries differ. See the differences with roster migrate status, or continue anyway"
            + " with --force"),
    CLIENTS_ON_BOTH_SIDES("both registries have clients ({0} in the source, {1} in Roster), which would no"
            + " longer find each other. Complete the cut-over first, or finish anyway with --force");

    private final String english;

    MigrationText(String english) {
        this.english = english;
    }

    @Override
    public String english() {
        return english;
    }
}
