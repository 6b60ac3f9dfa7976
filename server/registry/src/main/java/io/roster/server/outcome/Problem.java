// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.outcome;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A lasting failure of this server that an operator must look at. Each part of the server derives its own from its
 * present state. Status, the console, health endpoints and metrics only show them.
 */
public record Problem(Kind kind, String reason, String remedy) {

    private static final String LOG = "find the error in its log";

    /** The kinds that explain why a server is behind the others, the deepest cause first. */
    private static final List<Kind> CAUSES = List.of(Kind.QUORUM_LOST, Kind.DISK, Kind.REPLICA, Kind.STALE);

    /** What fails. {@code MemberProblem.Kind} in operator.proto defines each. */
    public enum Kind {
        RAFT_SNAPSHOT("has a problem with its Raft snapshots", "free or repair its disk; it tries again by itself"),
        REGISTRY_SNAPSHOT(
                "cannot write registry snapshots",
                "free or repair its disk; restart it only if the directory was unusable at its start"),
        AUDIT_LOG(
                "cannot write all audit events",
                "free or repair its disk, or find a flood of events with roster audit --kind denied"),
        SECRETS("cannot decrypt secrets", "add the missing key to the file that its --secret-keys names"),
        FILE_RELOAD("has rejected a changed file", "fix the file before the next restart"),
        IDENTITY_PROVIDER("cannot use an identity provider", "check that it reaches the provider, and " + LOG),
        LOG_NOT_APPLIED(
                "has stopped applying the Raft log",
                "check its disk and its connection to the other members, and " + LOG),
        CLOCK("has an unsteady clock", "check the time synchronization of its machine"),
        MEMBER_LIST(
                "has a different member list",
                "give all servers the same --cluster-members; a list takes effect when most voters have it"),
        DISK("cannot write durable data", "free or repair its disk; writes resume by themselves"),
        STALE("may have stale data", "fix the other problems first; if there are none, " + LOG),
        REPLICA(
                "has no usable copy of the Raft log",
                "start the members that have the data, and run roster status at one of them"),
        QUORUM_LOST("has lost its quorum", "see Recover from lost quorum in the manual"),
        VOTERS("lacks voters", "start or repair the missing members; each votes again when it has caught up"),
        MEMBER_UNREACHABLE("is not connected to all members", "start or reconnect them"),
        DATA_LOST(
                "has lost its durable data",
                "stop all servers, and put the directory durable back or run roster restore"),
        CONFIG_HISTORY(
                "drops old versions of configurations early",
                "give the history more room, or lower --config-history-versions or --config-history-days"),
        DISK_SPACE("rejects publishes of configurations", "enlarge or free its disk; publishes resume by themselves"),
        CERTIFICATE(
                "has an expiring or invalid certificate",
                "renew it, or remove a CA that is no longer used; the server reloads the files by itself"),
        BUDGET(
                "has nearly used up a budget",
                "check whether its largest user leaks; otherwise raise the heap or the limit of that budget"),
        STANDBY_SILENT(
                "has lost contact with the other site",
                "repair the site or the link; if the site is gone for good, run roster migrate finish --force"),
        STANDBY_DIFFERS(
                "differs from the other site",
                "run roster migrate status and roster migrate held at the site that has started the pairing");

        private final String summary;
        private final String remedy;

        Kind(String summary, String remedy) {
            this.summary = summary;
            this.remedy = remedy;
        }

        /** Continues a sentence that begins with the name of the server. */
        public String summary() {
            return summary;
        }

        /** The usual remedy. */
        public String remedy() {
            return remedy;
        }

        /** The name in metrics and health endpoints. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        /** The problem with this reason; none if the reason is empty. */
        public Stream<Problem> because(String reason) {
            return because(reason, remedy);
        }

        /** The same with a remedy of its own. */
        public Stream<Problem> because(String reason, String ownRemedy) {
            return reason.isEmpty() ? Stream.empty() : Stream.of(new Problem(this, reason, ownRemedy));
        }

        private boolean followsFrom(Kind cause) {
            return this == STALE || this == LOG_NOT_APPLIED || (this == MEMBER_LIST && cause == QUORUM_LOST);
        }
    }

    /** A problem with the usual remedy. */
    public Problem(Kind kind, String reason) {
        this(kind, reason, kind.remedy);
    }

    /** Gives the symptoms among one server's problems the remedy of their cause, because their own would not help. */
    public static List<Problem> traced(List<Problem> all) {
        return CAUSES.stream()
                .flatMap(kind -> all.stream().filter(each -> each.kind == kind))
                .findFirst()
                .map(cause -> all.stream()
                        .map(each -> each.kind.followsFrom(cause.kind)
                                ? new Problem(each.kind, each.reason, cause.remedy)
                                : each)
                        .toList())
                .orElse(all);
    }
}
