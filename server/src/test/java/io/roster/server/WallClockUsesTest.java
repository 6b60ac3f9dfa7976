// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The wall clock can jump, so each class that reads it or a file's time is classified here. Measure a duration with
 * {@code EventLoop.nowMs}, order with the {@code RisingClock}, and expire stored data with {@code ServerClock.olderThan}.
 */
@Tag("server")
class WallClockUsesTest {

    private static final Pattern READS = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.System\\.currentTimeMillis\\(\\)",
            "java\\.time\\.\\w+\\.(now|system\\w*Zone|systemUTC)\\(.*",
            "java\\.time\\.(Clock|InstantSource)\\.system\\(.*",
            "java\\.util\\.(Date\\.<init>|Calendar\\.getInstance)\\(\\)",
            "java\\..*\\.(lastModified|lastModifiedTime|getLastModifiedTime|creationTime)\\(.*",
            "io\\.roster\\..*\\.wallClockMs\\(\\)"));

    /** They show a time to people, search by one, or make a name unique with it. */
    private static final String LABELS = """
            Catalogs EurekaRegistrations
            AuditCommand DiagnosisCommands DiscoveryStream DrainCalls Explainer FailedCalls Fanout Handshake Histories
            HttpConnections InstanceCalls LogLine LogPreparation Main NacosClientCalls NacosConnection
            NacosTransferCalls Outbox PlainApi PropagationCheck PublishedList RegistryCalls RegistryShard RemoteClients
            ReplicaOwners RolloutChecks ScrapeTargets ServerBase ServiceDirectory ServiceSnapshot SetupBody
            SnapshotReader StateText TimeArgument Timeline UdpPush WatchCommand WatchStream WriteLogCommands
            InstanceStates LoadTestCommand
            """;

    /** They provide the clocks. */
    private static final String CLOCKS =
            "ClockFile Cluster EventLoop Feed Members Membership RegistryNode RisingClock ServerClock";

    /** They expire or order something, and the named test lets the clock jump. */
    private static final String GUARDED = String.join(
            " ",
            // HistoryAgeTest
            "ConfigPublisher",
            // ClockJumpTest
            "SavedCopies",
            // MovedMemberTest
            "ClusterGroup",
            // WrongClockTest, ConfigStateTest
            "ConfigSync ContentFiles ContentPacks DurableFiles",
            // RevocationClockTest
            "LoginRevoker",
            // SlowStartTest
            "DurableStore LogApplier RegistryUpdater SlowStarts",
            // RolloutClockTest
            "LocalEvidence",
            // PlanTimesTest, WriteLogTest
            "CutOver CutOverRun Migration MigrationOperations SharedPlan",
            // AuditStoreTest
            "AuditLog",
            // OutdatedClientsTest, RecentRollbacksTest
            "OutdatedClients RecentRollbacks",
            // SamplesTest
            "OverviewCalls");

    /** They compare with a time from outside the process, and have no other source for it. */
    private static final String FOREIGN_TIMES = String.join(
            " ",
            // Credentials and certificates expire by the time of their issuer.
            "AccessControl Features IssuedToken Issuers SingleSignOn",
            // As in Eureka, the server's time stands in for a missing timestamp of the client.
            "LeaseCalls",
            // A client's timestamp from before the start can only make lists incomplete during the startup grace.
            "EurekaProtocol",
            // A time of the source from before an upgrade can only make a change be held.
            "MigrationRunner",
            // The time of a connection only decides whether a version that a paired site has created again is held.
            "Synchronizer",
            // A file's time only shows that it has changed.
            "FileWatcher JournalFile");

    @Test
    void eachClassThatReadsTheWallClockIsClassified() throws IOException {
        Set<String> readers;
        try (Stream<Path> registry = Files.walk(Path.of("registry/target/classes"));
                Stream<Path> server = Files.walk(Path.of("target/classes/io/roster/server"))) {
            readers = Stream.concat(registry, server)
                    .filter(file -> file.toString().endsWith(".class"))
                    .flatMap(WallClockUsesTest::imported)
                    .filter(WallClockUsesTest::readsWallClock)
                    .map(type -> type.getName().replaceAll(".*\\.|\\$.*", ""))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
        assertThat(readers).as("the rule finds calls and method references").contains("EventLoop", "AuditLog");

        Stream.of(LABELS, CLOCKS, GUARDED, FOREIGN_TIMES)
                .flatMap(Pattern.compile("\\s+")::splitAsStream)
                .forEach(readers::remove);

        assertThat(readers)
                .as("classes that read the wall clock and are not classified")
                .isEmpty();
    }

    /** One class without those that it uses: all together need hundreds of megabytes. */
    private static Stream<JavaClass> imported(Path file) {
        return ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter().importPath(file).stream();
        });
    }

    private static boolean readsWallClock(JavaClass type) {
        return type.getCodeUnitAccessesFromSelf().stream()
                .<AccessTarget>map(access -> access.getTarget())
                .anyMatch(target -> READS.matcher(target.getFullName()).matches());
    }
}
