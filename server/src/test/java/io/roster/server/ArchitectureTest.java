// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.roster.server.outcome.Ack;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The rules for dependencies between the server's packages, checked on the compiled classes. */
@Tag("server")
@Tag("gate")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {

    private static final String ROOT = "io.roster.server";

    /** The layers, the highest first, each with its packages. A layer uses only those below it. */
    private static final List<List<String>> LAYERS = List.of(
            List.of(".cli.."),
            List.of("", ".settings"),
            List.of(".node"),
            List.of(".migration.."),
            List.of(".protocol.."),
            List.of(".admin.."),
            List.of(".cluster.."),
            List.of(".storage.."),
            List.of(".transport..", ".security.."),
            List.of(".core..", ".client", ".push", ".health..", ".config..", ".worker"),
            List.of(".loop", ".files", ".outcome", ".text", ".budget", ".shared"));

    /** The methods with which libraries start to parse or expand bytes. */
    private static final Pattern PARSERS = Pattern.compile(String.join(
            "|",
            "org\\.snakeyaml\\.engine\\.v2\\.(api|parser|scanner|composer)\\.",
            "com\\.fasterxml\\.jackson\\.dataformat\\.",
            "com\\.fasterxml\\.jackson\\.[\\w.]+\\.(create\\w*Parser|readTree|readValue|reader)",
            "com\\.google\\.gson\\.",
            "org\\.apache\\.commons\\.compress\\.",
            "com\\.google\\.protobuf\\.util\\.JsonFormat\\$Parser",
            "com\\.nimbusds\\.[\\w.]+\\.parse\\(",
            "com\\.github\\.difflib\\.",
            "org\\.xbill\\.DNS\\.Message\\.<init>\\((\\[B|java\\.nio)",
            "javax\\.xml\\.",
            "java\\.util\\.zip\\.(Inflater|GZIPInputStream|ZipInputStream|ZipFile)"));

    /** Commands are left out, because they run in their user's process. */
    private static final List<String> CALLERS_OF_PARSERS = List.of(
            // Contents and archives: within a Work.
            "config.ConfigSyntax",
            "config.YamlEvents",
            "config.archive.ArchiveWriter",
            "config.archive.ZipEntries",
            "config.secret.SealedValue",
            // Requests: their decoded form is reserved from the port's budget.
            "protocol.eureka.RegistrationParser",
            "protocol.nacos.model.JsonReader",
            "protocol.roster.http.HttpMethod",
            // Messages and tokens of some kilobytes at most.
            "protocol.dns.DnsQuery",
            "security.authentication.LoginTokens",
            "security.oidc.IssuedToken",
            // It only decodes characters, and its callers bound the input.
            "files.TextBytes",
            // What the server has compressed itself.
            "protocol.eureka.GzipPart",
            // The operator's files, and responses of servers that the operator has named.
            "admin.rollout.PrometheusDecoder",
            "migration.nacos.NacosHttp",
            "security.authentication.IssuerEntry",
            "security.authentication.UsersEditor",
            "security.authentication.UsersFile",
            "security.audit.AuditLines",
            "security.oidc.Endpoints",
            "security.oidc.IssuerKeys",
            "security.oidc.LoginFlows");

    private static final Pattern STARTS_THREADS = Pattern.compile(String.join(
            "|",
            "java\\.lang\\.Thread\\.<init>",
            "java\\.util\\.Timer\\.",
            "java\\.util\\.concurrent\\.(Executors\\.new|\\w*ThreadPoolExecutor\\.<init>|ForkJoinPool\\.)",
            "[\\w.]+EventLoopGroup\\.<init>",
            "[\\w.]+\\.Threads\\.(named|oneEach|pool)\\("));

    /** Besides the process, the workers and the Raft log. */
    private static final List<String> OWNERS_OF_THREADS = List.of(
            "transport.netty.NettyEventLoops",
            // It may wait for days, and would occupy a worker.
            "DelayedStart",
            // It reads for as long as the server runs.
            "protocol.nacos.udp.UdpSocket",
            // Logins and identity providers.
            "security.authentication.Issuers",
            "security.authentication.PasswordChecks",
            "security.oidc.IssuerKeys");

    /** A future for each registration or heartbeat would cost too much. All other results are futures. */
    private static final List<String> USERS_OF_CALLBACKS = List.of(
            "admin.drain.Deregistrations",
            "admin.drain.Removal",
            "cluster.rpc.ConfirmedCommands",
            "storage.raft.DurableCommands",
            "storage.raft.OverrideExpiry",
            "storage.raft.RegistryUpdater",
            "protocol.nacos.grpc.NacosResponseWriter",
            "protocol.nacos.grpc.RequestHandlers",
            "protocol.roster.registry.ConnectSession",
            "protocol.roster.registry.RegistryCalls",
            "protocol.roster.registry.ReplyWriter",
            "security.AuthorizedRegistry",
            "transport.http.Exchange");

    /** They rename a file or a directory to keep it. To replace a file, use {@code AtomicFiles}. */
    private static final List<String> CLASSES_THAT_SET_FILES_ASIDE = List.of(
            "storage.raft.DurableFiles",
            "storage.raft.UnusedLog",
            "storage.raft.UpgradeBackup",
            "storage.raft.ratis.LogFiles",
            "migration.writelog.WriteLog",
            "storage.warmstart.SnapshotFile");

    /** Not static: it takes about 150 MB, which the other tests in this JVM need afterwards. */
    private final JavaClasses server = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);

    @Test
    void everyPackageHasALayer() {
        classes()
                .should()
                .resideInAnyPackage(
                        LAYERS.stream().flatMap(List::stream).map(ROOT::concat).toArray(String[]::new))
                .check(server);
    }

    @Test
    void packagesUseLowerLayersOnly() {
        for (int i = 1; i < LAYERS.size(); i++) {
            String[] higher = LAYERS.subList(0, i).stream()
                    .flatMap(List::stream)
                    .map(ROOT::concat)
                    .toArray(String[]::new);
            for (String name : LAYERS.get(i)) {
                noClasses()
                        .that()
                        .resideInAPackage(ROOT + name)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(higher)
                        .check(server);
            }
        }
    }

    /** Both jars are automatic modules, and Java rejects a package that is in two modules. */
    @Test
    void noPackageIsInBothTheRegistryAndTheServer() {
        Path sources = Path.of("src/main/java");
        Set<String> ofRegistry = new TreeSet<>();
        Set<String> ofServer = new TreeSet<>();
        for (JavaClass each : server.that(JavaClass.Predicates.TOP_LEVEL_CLASSES)) {
            boolean isOfServer = Files.exists(sources.resolve(each.getName().replace('.', '/') + ".java"));
            (isOfServer ? ofServer : ofRegistry).add(each.getPackageName());
        }
        assertThat(ofRegistry).contains(ROOT + ".core.state").doesNotContainAnyElementsOf(ofServer);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("(" + ROOT + "..)").should().beFreeOfCycles().check(server);
    }

    /** So the package reads from top to bottom, in the order of the start. A nested class is a part of its owner. */
    @Test
    void theClassesThatAssembleTheServerHaveNoCycles() {
        SliceAssignment byClass = new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return type.getPackageName().equals(ROOT)
                        ? SliceIdentifier.of(type.getName().replaceFirst("\\$.*", ""))
                        : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "the classes of " + ROOT;
            }
        };
        slices().assignedFrom(byClass).should().beFreeOfCycles().check(server);
    }

    @Test
    void protocolFamiliesAreIndependent() {
        slices().matching(ROOT + ".protocol.(*)..")
                .should()
                .notDependOnEachOther()
                .check(server);
    }

    /** So each is left out by removing its line there. The migration shares the spelling of Nacos's names. */
    @Test
    void onlyTheListOfFeaturesKnowsNacosAndTheMigration() {
        String[] optional = {ROOT + ".protocol.nacos..", ROOT + ".migration.."};
        noClasses()
                .that()
                .resideOutsideOfPackages(optional)
                .and()
                .doNotBelongToAnyOf(Features.class, NacosFeature.class, ServerData.class)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(optional)
                .check(server);
        // The journal must listen before the log is opened, which is before the features exist.
        noClasses()
                .that()
                .belongToAnyOf(ServerData.class)
                .should()
                .dependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(optional)
                        .and(resideOutsideOfPackage(ROOT + ".migration.journal")))
                .check(server);
        noClasses()
                .that()
                .resideInAPackage(ROOT + ".migration..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(ROOT + ".protocol.nacos.grpc..", ROOT + ".protocol.nacos.http..")
                .check(server);
    }

    @Test
    void onlyOnePackageUsesRatis() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + ".storage.raft.ratis")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(server);
    }

    /** A new parser must be listed, and so somebody must think about what bounds its cost. */
    @Test
    void onlyListedClassesCallParsers() {
        assertThat(callers(PARSERS, ".cli..")).containsExactlyInAnyOrderElementsOf(CALLERS_OF_PARSERS);
    }

    @Test
    void transportsDoNotDependOnProtocols() {
        noClasses()
                .that()
                .resideInAPackage(ROOT + ".transport..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        ROOT + ".protocol..",
                        "io.roster.proto.v1..",
                        "io.roster.proto.nacos..",
                        "io.roster.proto.xds..")
                .check(server);
    }

    /** The registry has no dependency on Netty, gRPC, protobuf or JSON, so it can be tested without a network. */
    @Test
    void theRegistryUsesOnlyTheJdk() {
        for (String name : List.of(".outcome", ".loop", ".client", ".core", ".health", ".push", ".node")) {
            classes()
                    .that()
                    .resideInAPackage(ROOT + name + "..")
                    .should()
                    .onlyDependOnClassesThat()
                    .resideInAnyPackage("java..", "org.slf4j..", "org.jspecify..", ROOT + "..")
                    .check(server);
        }
    }

    @Test
    void featuresRunTheirWorkInLanes() {
        assertThat(callers(STARTS_THREADS, ".cli..", ".worker", ".loop", ".storage.raft.."))
                .containsExactlyInAnyOrderElementsOf(OWNERS_OF_THREADS);
    }

    @Test
    void noFeatureUsesTheCommonPool() {
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + ".cli..", ROOT + ".storage.raft.ratis")
                .should()
                .callMethodWhere(describe("a method that lacks an executor", ArchitectureTest::usesCommonPool))
                .check(server);
    }

    @Test
    void onlyTheWayOfRegistryCommandsUsesCallbacks() {
        Set<String> users = new TreeSet<>();
        for (JavaClass each : outside(".outcome", ".core..", ".health..")) {
            if (each.getDirectDependenciesFromSelf().stream()
                    .anyMatch(use -> use.getTargetClass().isEquivalentTo(Ack.class))) {
                users.add(name(each));
            }
        }
        assertThat(users).containsExactlyInAnyOrderElementsOf(USERS_OF_CALLBACKS);
    }

    @Test
    void onlyQuestionsSendBytesToOtherMembers() {
        Pattern rawCalls = Pattern.compile("[\\w.]+\\.OtherServers\\.(call|answer)\\(");
        assertThat(callers(rawCalls)).containsOnly("cluster.member.Question", "cluster.member.OtherServers");
    }

    @Test
    void filesAreReplacedInOnePlace() {
        assertThat(callers(Pattern.compile("java\\.nio\\.file\\.Files\\.move\\("), ".files"))
                .containsExactlyInAnyOrderElementsOf(CLASSES_THAT_SET_FILES_ASIDE);
    }

    @Test
    void noTwoClassesShareAName() {
        assertThat(server.stream().filter(JavaClass::isTopLevelClass).map(JavaClass::getSimpleName))
                .filteredOn(name -> !name.equals("package-info"))
                .doesNotHaveDuplicates();
    }

    @Test
    void staticFieldsAreConstants() {
        fields().that()
                .areStatic()
                .and()
                .haveNameNotStartingWith("$")
                .should()
                .beFinal()
                .check(server);
    }

    /** The classes outside some packages that call a method whose full name begins with a pattern. */
    private Set<String> callers(Pattern methods, String... exceptPackages) {
        Set<String> callers = new TreeSet<>();
        for (JavaClass each : outside(exceptPackages)) {
            if (each.getCodeUnitAccessesFromSelf().stream()
                    .anyMatch(call ->
                            methods.matcher(call.getTarget().getFullName()).lookingAt())) {
                callers.add(name(each));
            }
        }
        return callers;
    }

    private JavaClasses outside(String... packages) {
        return server.that(
                resideOutsideOfPackages(Stream.of(packages).map(ROOT::concat).toArray(String[]::new)));
    }

    /** The name of its top-level class, below the root package. */
    private static String name(JavaClass type) {
        return type.getName().substring(ROOT.length() + 1).replaceFirst("\\$.*", "");
    }

    private static boolean usesCommonPool(JavaMethodCall call) {
        return call.getTargetOwner().isAssignableTo(CompletionStage.class)
                && call.getName().matches(".*Async|delayedExecutor")
                && call.getTarget().getRawParameterTypes().stream()
                        .noneMatch(type -> type.isEquivalentTo(Executor.class));
    }
}
