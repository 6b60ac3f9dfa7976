// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.cli.Reference.row;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.outcome.Problem.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates {@code problems.md} from the kinds of problems, and their definitions in the API. */
final class ProblemsPage {

    private static final Path PROTO = Path.of("../proto/src/main/proto/roster/v1/operator.proto");

    private ProblemsPage() {}

    static String text() throws IOException {
        String proto = Files.readString(PROTO).split("message MemberProblem ", -1)[1];
        String rows = Stream.of(Kind.values())
                .sorted(Comparator.comparing(Kind::label))
                .map(kind -> row('`' + kind.label() + '`', definition(kind, proto), guide(kind)))
                .collect(Collectors.joining());
        return """
        # Server problems

        When an alert fires for the metric `roster_problem`, look up its label `kind` here. Then run `roster status`, which
        prints the cause and the remedy for your case. To set up the alerts, see [Monitor Roster](monitoring.md#problems).

        | Kind | Meaning | See |
        |---|---|---|
        %s""".formatted(rows);
    }

    private static String definition(Kind kind, String proto) {
        Matcher comment =
                Pattern.compile("((?: *// .*\n)+) *KIND_" + kind.name() + " =").matcher(proto);
        assertThat(comment.find()).as("%s needs a comment in %s", kind, PROTO).isTrue();
        return comment.group(1).replaceAll("\\s*// ", " ").strip();
    }

    private static String guide(Kind kind) {
        return switch (kind) {
            case AUDIT_LOG -> "[Audit log](audit.md)";
            case BUDGET -> "[Budgets](limits.md#budgets)";
            case CERTIFICATE -> "[TLS](security.md#enable-tls)";
            case CLOCK -> "[Clocks](clocks.md)";
            case CONFIG_HISTORY -> "[History budget](limits.md#history-budget)";
            case DATA_LOST -> "[Missing log](data-directory.md#if-the-raft-log-is-missing)";
            case DISK, DISK_SPACE -> "[Disk](limits.md#disk)";
            case FILE_RELOAD -> "[Security](security.md)";
            case IDENTITY_PROVIDER -> "[LDAP](ldap.md), [single sign-on](single-sign-on.md)";
            case LOG_NOT_APPLIED, REPLICA -> "[Recovery](disaster-recovery.md)";
            case MEMBER_LIST, VOTERS -> "[Members](cluster-members.md)";
            case MEMBER_UNREACHABLE, STALE -> "[Cluster failures](cluster-failures.md)";
            case STANDBY_DIFFERS, STANDBY_SILENT -> "[Standby](multi-datacenter.md#monitor)";
            case QUORUM_LOST -> "[Lost quorum](disaster-recovery.md#recover-from-lost-quorum)";
            case RAFT_SNAPSHOT, REGISTRY_SNAPSHOT -> "[Data directory](data-directory.md)";
            case SECRETS -> "[Missing key](secrets.md#if-a-key-is-missing)";
        };
    }
}
