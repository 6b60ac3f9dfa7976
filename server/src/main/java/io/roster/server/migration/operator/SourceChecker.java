// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.operator;

import com.google.common.base.Predicates;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveFinding.Kind;
import io.roster.proto.v1.SourceCheck;
import io.roster.proto.v1.SourceNamespace;
import io.roster.server.admin.api.Sentences;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.Steps;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.Threads;
import io.roster.server.migration.local.LocalConfigs;
import io.roster.server.migration.local.LocalNamespaces;
import io.roster.server.migration.local.LocalServices;
import io.roster.server.migration.local.SealedValueChecker;
import io.roster.server.migration.plan.Findings;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.ClientReader;
import io.roster.server.migration.source.ConfigReader;
import io.roster.server.migration.source.ServerReader;
import io.roster.server.migration.source.Source;
import io.roster.server.migration.source.SourceConnector;
import io.roster.server.migration.source.SourceReader;
import io.roster.server.migration.sync.AccountSync;
import io.roster.server.migration.sync.ConfigSync;
import io.roster.server.migration.sync.NamespaceSync;
import io.roster.server.migration.sync.ServerComparison;
import io.roster.server.migration.sync.ServiceSync;
import io.roster.server.migration.sync.SourceReplicas;
import io.roster.server.migration.sync.UsedNames;
import io.roster.server.migration.sync.WiderRights;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.UnservedFeature;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.Account;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out what a source has, and what would be different here. It changes nothing. Thread: any that may wait. */
public final class SourceChecker {
    private static final int MAX_FINDINGS = 1_000;
    private static final int MAX_VERSIONS = 100;

    /** A service and a configuration that do not exist: removing them shows whether the account may write. */
    private static final String PROBE = "roster-move-check";

    private static final Set<String> KEPT =
            Set.of(MigrationText.PERMISSION_NOT_COPIED.name(), MigrationText.ANONYMOUS_ONLY_HERE.name());

    private final SourceConnector connector;
    private final Registry registry;
    private final LocalServices localServices;
    private final LocalConfigs localConfigs;
    private final LocalNamespaces localNamespaces;
    private final AccessControl access;

    public SourceChecker(
            SourceConnector connector,
            Registry registry,
            LocalServices localServices,
            LocalConfigs localConfigs,
            LocalNamespaces localNamespaces,
            AccessControl access) {
        this.connector = connector;
        this.registry = registry;
        this.localServices = localServices;
        this.localConfigs = localConfigs;
        this.localNamespaces = localNamespaces;
        this.access = access;
    }

    SourceCheck check(MovePlan plan) {
        try (Source source = connector.open(plan)) {
            return new Run(source, plan).run();
        } catch (IOException | RegistryException failure) {
            return failed(plan, failure);
        }
    }

    /** Only finds out whether the account may write, and which users it can copy. */
    SourceCheck checkWriteAccess(MovePlan plan) {
        try (Source source = connector.open(plan)) {
            return new Run(source, plan).runForWriteAccess();
        } catch (IOException | RegistryException failure) {
            return failed(plan, failure);
        }
    }

    /** The findings that the status keeps showing, because no comparison finds them again. */
    static List<MoveFinding> lastingNotes(SourceCheck check) {
        return check.getFindingsList().stream()
                .filter(each -> KEPT.contains(each.getCodedText().getCode()))
                .map(each -> each.toBuilder().setKind(Kind.KIND_NOTE).build())
                .toList();
    }

    private static SourceCheck failed(MovePlan plan, Exception failure) {
        boolean needsAccount = failure instanceof RegistryException refusal
                && refusal.code() == RegistryException.Code.PERMISSION_DENIED
                && plan.getSource().getUser().isEmpty()
                && plan.getSource().getPassword().isEmpty();
        return SourceCheck.newBuilder()
                .addFindings(Findings.of(
                        Kind.KIND_PROBLEM,
                        MigrationText.SOURCE.of(plan.getSource().getSource()),
                        needsAccount
                                ? MigrationText.SOURCE_NEEDS_ACCOUNT.of(Sentences.of(failure))
                                : Sentences.of(failure)))
                .build();
    }

    /** One check, with its findings so far. */
    private final class Run {

        private final Source source;
        private final MovePlan plan;
        private final SourceCheck.Builder result = SourceCheck.newBuilder();
        private final Map<Kind, List<MoveFinding>> findings = new EnumMap<>(Kind.class);

        /** How the servers of the source differed when each service was first read. */
        private final Map<ServiceName, List<Sentence>> uneven = new TreeMap<>();

        Run(Source source, MovePlan plan) {
            this.source = source;
            this.plan = plan;
        }

        private SourceCheck runForWriteAccess() throws IOException {
            for (String id : chosen(
                    Sets.union(NamespaceSync.byId(source.reader().namespaces()).keySet(), localNamespaces.ids()))) {
                try {
                    probeWriteAccess(id);
                } catch (RegistryException refusal) {
                    addRefused(id, refusal);
                }
            }
            checkUsers(source.reader().clients());
            return build();
        }

        private SourceCheck run() throws IOException {
            result.setProduct(Text.shown(source.reader().product()));
            Map<String, Namespace> theirs = NamespaceSync.byId(source.reader().namespaces());
            Map<String, Namespace> ours = NamespaceSync.byId(localNamespaces.created());
            ClientReader.Usage used = UsedNames.find(
                    source.reader(), key -> isChosen(key.namespace()), service -> isChosen(service.namespace()));
            if (!used.unknown().isEmpty()) {
                add(Kind.KIND_NOTE, MigrationText.SOURCE_CLIENTS.of(), MigrationText.USAGE_UNKNOWN.of(used.unknown()));
            }
            Set<String> known = new TreeSet<>(Sets.union(theirs.keySet(), localNamespaces.ids()));
            used.configs().forEach(key -> known.add(key.namespace()));
            used.services().forEach(service -> known.add(service.namespace()));
            if (!localNamespaces.canBeCreated()) {
                add(Kind.KIND_PROBLEM, MigrationText.OWN_SERVER.of(), MigrationText.NEEDS_DURABLE_DATA.of());
            }
            if (theirs.isEmpty() && plan.getSource().getNamespacesCount() == 0) {
                add(
                        Kind.KIND_PROBLEM,
                        MigrationText.SOURCE.of(plan.getSource().getSource()),
                        MigrationText.NO_NAMESPACE_FOUND.of());
            }
            for (String id : chosen(known)) {
                Sentence subject = CommonText.NAMESPACE.of(id);
                SourceNamespace.Builder counts = SourceNamespace.newBuilder().setId(Text.shown(id));
                compare(
                        subject,
                        MigrationText.PART_NAME.of(),
                        NamespaceSync.digest(ours.get(id)),
                        NamespaceSync.digest(Maps.filterValues(theirs, NamespaceSync::isCreated)
                                .get(id)));
                NamespaceSync.missingParent(theirs.get(id), ours.get(id), MigrationText.PARENT_ONLY_WITH_RESERVE)
                        .ifPresent(text -> add(Kind.KIND_DIFFERENCE, subject, text));
                NamespaceSync.missingParent(
                                ours.get(id),
                                theirs.get(id),
                                isRoster()
                                        ? MigrationText.PARENT_ONLY_WITH_RESERVE
                                        : MigrationText.PARENT_MISSING_THERE)
                        .ifPresent(text -> add(Kind.KIND_NOTE, subject, text));
                Stream.ofNullable(theirs.get(id))
                        .forEach(there -> check(
                                subject, () -> registry.limits().namespace(id, there.name(), there.description())));
                try {
                    if (!plan.getReadOnly()) {
                        probeWriteAccess(id);
                    }
                    checkServices(
                            id,
                            Sets.filter(
                                    used.services(), each -> each.namespace().equals(id)),
                            counts);
                    checkConfigs(
                            id,
                            Sets.filter(used.configs(), each -> each.namespace().equals(id)),
                            counts);
                    if (!known.contains(id) && counts.getServices() == 0 && counts.getConfigs() == 0) {
                        add(Kind.KIND_PROBLEM, subject, LikelyNames.missingNamespace(id, theirs.values()));
                    }
                } catch (RegistryException refusal) {
                    addRefused(id, refusal);
                    continue;
                }
                result.addNamespaces(counts);
            }
            checkServers();
            checkClients(source.reader().clients());
            checkUsers(source.reader().clients());
            source.reader()
                    .clients()
                    .notes()
                    .forEach(note -> add(Kind.KIND_NOTE, Sentence.of(result.getProduct()), Sentence.of(note)));
            return build();
        }

        private boolean isChosen(String namespace) {
            List<String> only = plan.getSource().getNamespacesList();
            return only.isEmpty() || only.contains(namespace);
        }

        /** The operator may name a namespace that no list has: Nacos serves those that were never created. */
        private Iterable<String> chosen(Set<String> known) {
            List<String> only = plan.getSource().getNamespacesList();
            return Iterables.limit(new TreeSet<>(only.isEmpty() ? known : only), LocalNamespaces.MAX_NAMESPACES);
        }

        private void probeWriteAccess(String namespace) throws IOException {
            source.writer()
                    .deregister(
                            new ServiceName(namespace, ServiceName.DEFAULT_GROUP, PROBE), Instance.of("127.0.0.1", 1));
            ConfigReader configs = source.reader().configs();
            ConfigKey probe = new ConfigKey(namespace, ServiceName.DEFAULT_GROUP, PROBE);
            if (configs != null && configs.read(probe).isEmpty()) {
                source.writer().write(probe, "", null, null);
            }
        }

        private void addRefused(String namespace, RegistryException refusal) {
            MigrationText account = plan.getReadOnly() ? MigrationText.READING_ACCOUNT : MigrationText.WRITING_ACCOUNT;
            Sentence reason = refusal.sentence();
            add(
                    Kind.KIND_PROBLEM,
                    CommonText.NAMESPACE.of(namespace),
                    reason.equals(MigrationText.NEEDS_V1_ROUTES.of())
                            ? reason
                            : CommonText.EXPECTED.of(reason, account));
        }

        private SourceCheck build() {
            findings.values().stream().flatMap(List::stream).limit(MAX_FINDINGS).forEach(result::addFindings);
            return result.build();
        }

        private void add(Kind kind, Sentence subject, Sentence text) {
            List<MoveFinding> ofKind = findings.computeIfAbsent(kind, same -> new ArrayList<>());
            if (ofKind.size() < MAX_FINDINGS) {
                ofKind.add(Findings.of(kind, subject, text));
            }
        }

        /** Returns whether this server accepts something. */
        private boolean check(Sentence subject, Runnable check) {
            try {
                check.run();
                return true;
            } catch (RegistryException refusal) {
                add(Kind.KIND_DIFFERENCE, subject, MigrationText.NOT_COPIED_HERE.of(refusal.sentence()));
                return false;
            }
        }

        private void compare(Sentence subject, Sentence what, long here, long there) {
            if (here != there && here != SyncedDigests.ABSENT && there != SyncedDigests.ABSENT) {
                add(Kind.KIND_CONFLICT, subject, MigrationText.SIDES_CONFLICT.of(what));
            }
        }

        private void checkServices(String namespace, Set<ServiceName> used, SourceNamespace.Builder counts)
                throws IOException {
            Set<ServiceName> theirs = Sets.union(source.reader().services(namespace), used);

            counts.setServices(theirs.size());
            checkGroups(namespace, theirs.stream().map(ServiceName::group));
            for (ServiceName service : new TreeSet<>(
                    Sets.union(theirs, localServices.names(namespace).collect(Collectors.toSet())))) {
                Sentence subject = CommonText.SERVICE.of(service);
                if (!check(subject, () -> localServices.check(service))) {
                    continue;
                }
                Map<InstanceKey, Instance> ours = LocalServices.originals(localServices.claims(service));
                ours.values().stream()
                        .map(each -> source.reader().objection(service, each))
                        .filter(Objects::nonNull)
                        .distinct()
                        .forEach(objection ->
                                add(Kind.KIND_DIFFERENCE, subject, MigrationText.NOT_COPIED_THERE.of(objection)));
                SourceReader.Details there =
                        theirs.contains(service) ? source.reader().details(service) : null;
                if (there != null) {
                    uneven.put(
                            service,
                            ServerComparison.differences(source.reader().cluster(), service));
                    if (source.reader().mislabelsInstances(service)) {
                        add(Kind.KIND_DIFFERENCE, subject, MigrationText.LISTED_AS_EPHEMERAL.of());
                    }
                    checkSettings(service, there.settings());
                    checkInstances(
                            service,
                            ours,
                            there.instances().stream()
                                    .filter(each -> !MigrationMarks.isCopy(each))
                                    .toList(),
                            counts);
                }
            }
        }

        /** A difference counts if it is still there after a change would have spread. */
        private void checkServers() throws IOException {
            ServerReader servers = source.reader().cluster();
            if (uneven.isEmpty()) {
                servers.refresh();
            }
            uneven.values().removeIf(List::isEmpty);
            Threads.sleep(uneven.isEmpty() ? 0 : SourceReplicas.SPREAD_MS, "comparing");
            uneven.forEach((service, first) -> ServerComparison.differences(servers, service).stream()
                    .filter(first::contains)
                    .forEach(text -> add(Kind.KIND_DIFFERENCE, CommonText.SERVICE.of(service), text)));
            servers.warnings().forEach(text -> add(Kind.KIND_NOTE, MigrationText.SOURCE_SERVERS.of(), text));
        }

        private void checkGroups(String namespace, Stream<String> groups) {
            groups.distinct().sorted().forEach(group -> {
                UnservedFeature feature = UnservedFeature.ofGroup(group);
                if (feature != null) {
                    add(
                            Kind.KIND_DIFFERENCE,
                            CommonText.NAMESPACE.of(namespace),
                            MigrationText.UNSERVED_DATA.of(group, feature.text()));
                }
            });
        }

        private void checkSettings(ServiceName service, ServiceSettings listed) {
            Sentence subject = CommonText.SERVICE.of(service);
            ServiceSettings here = MetadataView.settings(registry.settings(service));
            ServiceSettings there = ServiceSync.withSelectorOf(here, listed, source.reader());
            check(
                    MigrationText.PART_OF.of(subject, MigrationText.PART_SETTINGS),
                    () -> ServiceSync.command(registry.limits(), service, here, there));
            compare(subject, MigrationText.PART_SETTINGS.of(), ServiceSync.digest(here), ServiceSync.digest(there));
            if (!listed.selector().isEmpty()) {
                MigrationText text = source.reader().appliesSelectors()
                        ? MigrationText.SELECTOR_NOT_COPIED
                        : MigrationText.SELECTOR_IGNORED;
                add(Kind.KIND_DIFFERENCE, subject, text.of());
            }
            there.clusters().forEach((name, cluster) -> {
                check(
                        MigrationText.PART_OF.of(subject, MigrationText.PART_CLUSTER.of(name)),
                        () -> ServiceSync.command(registry.limits(), service, name, cluster));
                compare(
                        subject,
                        MigrationText.PART_CLUSTER.of(name),
                        ServiceSync.digest(here.clusters().getOrDefault(name, ClusterSettings.DEFAULT)),
                        ServiceSync.digest(cluster));
            });
        }

        private void checkInstances(
                ServiceName service,
                Map<InstanceKey, Instance> ours,
                List<Instance> theirs,
                SourceNamespace.Builder counts) {
            for (Instance there : theirs) {
                Sentence subject = MigrationText.PART_OF.of(
                        CommonText.SERVICE.of(service),
                        MigrationText.PART_INSTANCE.of(
                                Text.address(there.key().ip(), there.key().port())));
                check(subject, () -> localServices.check(there));
                Instance here = ours.get(there.key());
                if (there.isPersistent()) {
                    counts.setPersistentInstances(counts.getPersistentInstances() + 1);
                    compare(
                            subject,
                            MigrationText.PART_VALUES.of(),
                            ServiceSync.digest(here),
                            ServiceSync.digest(there));
                    if (!registry.limits().checked().allows(there.key().ip())) {
                        add(Kind.KIND_DIFFERENCE, subject, MigrationText.COPY_UNCHECKED.of());
                    }
                } else {
                    counts.setEphemeralInstances(counts.getEphemeralInstances() + 1);
                }
            }
            if (!theirs.isEmpty()
                    && ours.values().stream()
                            .anyMatch(
                                    here -> here.isPersistent() != theirs.get(0).isPersistent())) {
                add(Kind.KIND_DIFFERENCE, CommonText.SERVICE.of(service), MigrationText.MIXED_KINDS.of());
            }
        }

        private void checkConfigs(String namespace, Set<ConfigKey> used, SourceNamespace.Builder counts)
                throws IOException {
            ConfigReader configs = source.reader().configs();
            if (configs == null) {
                return;
            }
            Set<ConfigKey> keys = Sets.union(configs.keys(namespace), used);
            counts.setConfigs(keys.size());
            checkGroups(namespace, keys.stream().map(ConfigKey::group));
            for (ConfigKey key :
                    new TreeSet<>(Sets.union(keys, localConfigs.keys(namespace).collect(Collectors.toSet())))) {
                Sentence subject = CommonText.CONFIGURATION.of(key);
                Map<String, ConfigReader.Version> ours = localConfigs.versions(localConfigs.find(key));
                Set<String> unreadable = Set.of();
                if (keys.contains(key)
                        && check(subject, () -> ConfigSync.check(registry.limits(), key))
                        && check(subject, () -> localConfigs.checkNewName(key))) {
                    unreadable = checkConfig(configs, key, ours, counts);
                }
                Maps.filterKeys(ours, Predicates.not(unreadable::contains)).forEach((gray, here) -> {
                    if (here.rule() != null && !configs.knows(gray, here.rule())) {
                        add(Kind.KIND_DIFFERENCE, subject, MigrationText.GRAY_UNSUPPORTED.of(gray));
                    } else if (!keys.contains(key) && !isRoster()) {
                        check(
                                subject,
                                () -> new SealedValueChecker(localConfigs, key, gray).checkCopyThere(here, null));
                    }
                });
            }
        }

        private boolean isRoster() {
            return plan.getSource().getSource().startsWith("roster:");
        }

        /** Returns the names of its gray versions that cannot be read. */
        private Set<String> checkConfig(
                ConfigReader configs,
                ConfigKey key,
                Map<String, ConfigReader.Version> ours,
                SourceNamespace.Builder counts)
                throws IOException {
            Sentence subject = CommonText.CONFIGURATION.of(key);
            try {
                configs.read(key).forEach((gray, there) -> {
                    if (Steps.isRolloutName(gray)) {
                        add(Kind.KIND_DIFFERENCE, subject, MigrationText.ROLLOUT_NOT_COPIED.of(gray));
                        return;
                    }
                    Sentence version = gray.isEmpty()
                            ? subject
                            : MigrationText.PART_OF.of(subject, MigrationText.PART_GRAY.of(gray));
                    counts.setGrayVersions(counts.getGrayVersions() + (gray.isEmpty() ? 0 : 1));
                    check(version, () -> ConfigSync.publication(key, gray, there, ConfigCommand.Condition.NONE));
                    SealedValueChecker secrets = new SealedValueChecker(localConfigs, key, gray);
                    check(
                            version,
                            isRoster()
                                    ? () -> secrets.checkReadable(there)
                                    : () -> secrets.checkCopyHere(there, ConfigSync.served(ours, gray)));
                    compare(
                            version,
                            MigrationText.PART_CONTENT.of(),
                            ConfigSync.digest(ours.get(gray)),
                            ConfigSync.digest(there));
                });
                counts.setVersions(counts.getVersions() + configs.countVersions(key));
                Set<String> unreadable = configs.unreadableGrays(key);
                Sets.difference(unreadable, ours.keySet())
                        .forEach(gray -> add(Kind.KIND_DIFFERENCE, subject, MigrationText.GRAY_NOT_COPIED.of(gray)));
                return unreadable;
            } catch (RegistryException refusal) {
                add(
                        refusal.code() == RegistryException.Code.PERMISSION_DENIED
                                ? Kind.KIND_PROBLEM
                                : Kind.KIND_DIFFERENCE,
                        subject,
                        MigrationText.NOT_COPIED.of(refusal.sentence()));
                return Set.of();
            }
        }

        private void checkClients(ClientReader clients) {
            result.setServers(1).setServersUnknown(true);
            try {
                result.setServers(clients.servers().size()).setServersUnknown(false);
                List<ClientReader.Remote> all = Objects.requireNonNullElse(clients.all(), List.of());
                for (ClientReader.Remote client : all) {
                    String version = result.getClientsCount() < MAX_VERSIONS ? Text.shown(client.version()) : "others";
                    result.putClients(version, result.getClientsOrDefault(version, 0) + 1);
                }
                for (UnservedFeature feature : UnservedFeature.values()) {
                    List<ClientReader.Remote> users = all.stream()
                            .filter(client -> client.unserved() == feature)
                            .toList();
                    if (!users.isEmpty()) {
                        add(
                                Kind.KIND_DIFFERENCE,
                                MigrationText.SOURCE_CLIENTS.of(),
                                MigrationText.UNSERVED_CLIENTS.of(
                                        users.size(),
                                        feature.text(),
                                        Text.shown(users.get(0).id())));
                    }
                }
                long unable = all.stream()
                        .filter(client -> !client.canBeSent() && client.unserved() == null)
                        .count();
                if (unable > 0) {
                    add(Kind.KIND_NOTE, MigrationText.SOURCE_CLIENTS.of(), MigrationText.CANNOT_BE_SENT.of(unable));
                }
            } catch (IOException | RegistryException failure) {
                add(
                        Kind.KIND_DIFFERENCE,
                        MigrationText.SOURCE_CLIENTS.of(),
                        MigrationText.CANNOT_BE_COUNTED.of(Sentences.of(failure)));
            }
        }

        private void checkUsers(ClientReader clients) throws IOException {
            result.setLogin(clients.needsLogin());
            if (result.getLogin() != access.isOn() && !access.anonymous().haveGrants()) {
                add(
                        Kind.KIND_DIFFERENCE,
                        MigrationText.SOURCE_USERS.of(),
                        result.getLogin() ? MigrationText.LOGIN_ONLY_THERE.of() : MigrationText.LOGIN_ONLY_HERE.of());
            } else if (result.getLogin() && access.anonymous().haveGrants()) {
                add(Kind.KIND_NOTE, MigrationText.SOURCE_USERS.of(), MigrationText.ANONYMOUS_ONLY_HERE.of());
            }
            // By default, Nacos 3 has users although its clients need no login.
            if ((!result.getLogin() && clients.token().isEmpty()) || !access.isOn()) {
                return;
            }
            if (!clients.token().isEmpty() && !access.authenticator().acceptsSignatureOf(clients.token())) {
                add(Kind.KIND_DIFFERENCE, MigrationText.LOGIN_TOKENS.of(), MigrationText.SOURCE_TOKENS_REJECTED.of());
            }
            try {
                ClientReader.Users users = clients.users();
                users.leftOut()
                        .forEach((role, permission) -> add(
                                Kind.KIND_DIFFERENCE,
                                CommonText.ROLE.of(role),
                                MigrationText.PERMISSION_NOT_COPIED.of(permission)));
                WiderRights wider = new WiderRights(users, access.editor(), Set.of());
                wider.differences().forEach((subject, text) -> add(Kind.KIND_DIFFERENCE, subject, text));
                wider.notes().forEach((subject, text) -> add(Kind.KIND_NOTE, subject, text));
                for (Account user : users.accounts()) {
                    Account present = access.editor().accounts().find(user.name());
                    if (present != null && present.secret().equals(user.secret())) {
                        // A hash has a random salt, so this user was copied earlier.
                        continue;
                    }
                    CharSequence objection = present != null
                            ? ErrorText.EXISTS_ALREADY.of(user.name())
                            : AccountSync.objection(access.editor(), user);
                    if (objection == null) {
                        result.setUsers(result.getUsers() + 1);
                    } else {
                        add(
                                Kind.KIND_DIFFERENCE,
                                CommonText.USER.of(user.name()),
                                MigrationText.NOT_COPIED.of(objection));
                    }
                }
            } catch (RegistryException refusal) {
                result.setUsersUnknown(true);
                add(
                        Kind.KIND_DIFFERENCE,
                        MigrationText.SOURCE_USERS.of(),
                        MigrationText.NONE_COPIED.of(refusal.sentence()));
            }
        }
    }
}
