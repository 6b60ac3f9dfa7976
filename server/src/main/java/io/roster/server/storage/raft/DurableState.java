// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import com.google.common.collect.Iterators;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.proto.storage.v1.StoredMembers;
import io.roster.proto.storage.v1.StoredRequests;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigState;
import io.roster.server.config.ContentStore;
import io.roster.server.config.HistoryLimits;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Lineage;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.NetworkMap;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.Zones;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.AccountCommand;
import io.roster.server.security.authentication.Accounts;
import io.roster.server.storage.format.AccountMapper;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.storage.format.RecordFile;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.storage.format.UnusableRecordsException;
import io.roster.server.text.CommonText;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Quantity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All durable data in memory: the effect of the commands in the log. Only the thread that applies the log changes it.
 * Thread: any; guarded by this object's monitor.
 */
final class DurableState implements DurableData {

    private static final Logger log = LoggerFactory.getLogger(DurableState.class);

    private final DurableServices services;
    private final TreeMap<String, Namespace> namespaces = new TreeMap<>();
    private Accounts accounts = Accounts.NONE;
    private final ConfigState configs;
    private final AppliedRequests requests = new AppliedRequests();
    private volatile long changedIndex;
    private volatile boolean isUnused = true;
    private volatile StoredMembers members = StoredMembers.getDefaultInstance();

    /** The digest of the rest without configurations; null after a change. */
    private @Nullable Long othersDigest;

    /** The keys of configurations that have changed since {@link #takeChangedConfigs}. */
    private Set<ConfigKey> changedConfigs = new HashSet<>();

    /**
     * @param contents stores the contents of configurations
     */
    DurableState(ContentStore contents) {
        this(contents, Budget.unlimited(), new Zones(NetworkMap.EMPTY));
    }

    /**
     * @param configMemory counts the memory of configurations
     * @param zones those that held drains select
     */
    DurableState(ContentStore contents, Budget configMemory, Zones zones) {
        this.services = new DurableServices(zones);
        this.configs = new ConfigState(contents, configMemory);
    }

    /**
     * A command that fails because of its content fails on all servers, and at each start. So it counts as refused, and the log goes on.
     * A failure of the disk is this server's alone, and must stop it.
     */
    static RuntimeException asRefusal(RuntimeException failure) {
        if (failure instanceof RegistryException
                || failure instanceof UncheckedIOException
                || failure instanceof RejectedExecutionException) {
            return failure;
        }
        log.error("an entry of the Raft log could not be applied, and counts as rejected", failure);
        return RegistryException.serverFailed();
    }

    @Override
    public synchronized long digest() {
        Long others = othersDigest;
        if (others == null) {
            others = StateDigest.of(namespaces.values(), accounts, configs);
            othersDigest = others;
        }
        return services.digest() + others + configs.digest();
    }

    /**
     * Decodes a command of the log and applies it. This is the only way from the log to the state: on every member, the
     * submitting one too, at a start, and for a backup.
     *
     * @param index its position in the log
     * @throws IllegalArgumentException if it is malformed
     */
    Effect apply(StoredCommand stored, long index) {
        Long earlier = requests.revision(stored.getRequestKey());
        if (earlier != null) {
            // The response to a repeated request also waits until the registry shows the first one.
            return stored.hasService()
                    ? Effect.of(Map.of(StoredMapper.name(stored.getService()), new ServiceChange()), null)
                    : Effect.at(earlier);
        }
        StateChange change = CommandMapper.change(stored);
        if (isUnused && UnusedLog.isOfUsers(stored)) {
            isUnused = false;
        }
        services.beforeCommand(stored.getAtMs());
        try {
            Effect effect = change.applyTo(this, index);
            requests.add(stored.getRequestKey(), effect.outcome().revision());
            changedIndex = index;
            return effect;
        } catch (RegistryException refusal) {
            return Effect.refused(refusal);
        }
    }

    /** Applies a record of the backup that the log was made from. */
    synchronized Effect apply(Record record) {
        if (record.hasService()) {
            return services.apply(record.getService());
        }
        restore(record);
        if (record.hasConfig()) {
            changedConfigs.add(ConfigMapper.key(record.getConfig().getKey()));
        }
        return Effect.at(0);
    }

    /** Replaces the members, unless another change came first. */
    synchronized Effect apply(StoredMembers next) {
        if (next.getRevision() != members.getRevision() + 1) {
            throw RegistryException.aborted(ErrorText.MEMBERS_CHANGED.of());
        }
        members = next;
        return Effect.at(next.getRevision());
    }

    /** See {@link UnusedLog}. */
    boolean isUnused() {
        return isUnused;
    }

    StoredMembers members() {
        return members;
    }

    /** Applies a command about namespaces; see {@link DurableServices#apply}. */
    synchronized void apply(NamespaceCommand command) {
        othersDigest = null;
        if (command instanceof NamespaceCommand.Put put) {
            put.check(namespaces.get(put.id()));
            String parent = put.namespace().parent();
            if (!parent.isEmpty()) {
                lineage().checkParent(command.id(), parent);
            } else if (!put.removesParent()) {
                parent = Objects.requireNonNullElse(lineage().parentOf(command.id()), "");
            }
            put(put.namespace().withParent(parent));
        } else {
            lineage().checkChildless(command.id());
            if (namespaces.remove(command.id()) == null) {
                throw noNamespace(command.id());
            }
            configs.forgetOwners(command.id());
            configs.use(new Lineage(namespaces.values()));
        }
    }

    private synchronized void put(Namespace namespace) {
        namespaces.put(namespace.id(), namespace);
        if (!namespace.parent().equals(Objects.requireNonNullElse(lineage().parentOf(namespace.id()), ""))) {
            configs.use(new Lineage(namespaces.values()));
        }
    }

    Lineage lineage() {
        return configs.lineage();
    }

    /** Applies a command about accounts; see {@link DurableServices#apply}. */
    synchronized void apply(AccountCommand command, long index) {
        othersDigest = null;
        try {
            accounts = accounts.after(command, index);
        } catch (RuntimeException failure) {
            throw asRefusal(failure);
        }
    }

    /** Applies a command about configurations and returns its revision; see {@link DurableServices#apply}. */
    long apply(ConfigCommand command, HistoryLimits limits) {
        Set<ConfigKey> changed;
        try {
            changed = configs.apply(command, limits);
        } catch (RuntimeException failure) {
            throw asRefusal(failure);
        }
        synchronized (this) {
            othersDigest = command instanceof ConfigCommand.SetQuota ? null : othersDigest;
            changedConfigs.addAll(changed);
        }
        return configs.revision();
    }

    DurableServices services() {
        return services;
    }

    /** The index of the latest command that was not rejected. Any thread. */
    long changedIndex() {
        return changedIndex;
    }

    AppliedRequests requests() {
        return requests;
    }

    @Override
    public Set<ServiceName> serviceNames() {
        return services.names();
    }

    @Override
    public ShownService service(ServiceName name) {
        return services.shown(name);
    }

    @Override
    public ConfigState configs() {
        return configs;
    }

    /** Returns the keys of the configurations that have changed since the last call. */
    synchronized Set<ConfigKey> takeChangedConfigs() {
        if (changedConfigs.isEmpty()) {
            return Set.of();
        }
        Set<ConfigKey> taken = changedConfigs;
        changedConfigs = new HashSet<>();
        return taken;
    }

    /** The users, tokens and roles. */
    synchronized Accounts accounts() {
        return accounts;
    }

    private static RegistryException noNamespace(String id) {
        return RegistryException.notFound(ErrorText.DOES_NOT_EXIST.of(CommonText.NAMESPACE.of(id)));
    }

    /** The namespaces that operators have created, sorted by id. */
    @Override
    public synchronized List<Namespace> namespaces() {
        return List.copyOf(namespaces.values());
    }

    @Override
    public synchronized @Nullable Namespace namespace(String id) {
        return namespaces.get(id);
    }

    /** Replaces a namespace or an account, or adds to a service what a record has of it. */
    synchronized void restore(Record record) {
        if (UnusedLog.isOfUsers(record)) {
            isUnused = false;
        }
        othersDigest = null;
        switch (record.getKindCase()) {
            case CLIENT -> throw new IllegalArgumentException("it is a server's registry snapshot, not a backup");
            case NAMESPACE -> put(StoredMapper.namespace(record.getNamespace()));
            case ACCOUNT -> accounts = accounts.with(AccountMapper.account(record.getAccount()));
            case ROLE -> accounts = accounts.with(AccountMapper.role(record.getRole()));
            case REVOCATION -> accounts = accounts.with(AccountMapper.revocation(record.getRevocation()));
            case LOGOUT -> accounts = accounts.with(AccountMapper.logout(record.getLogout()));
            case REVOKED_TOKENS ->
                accounts = accounts.withRevokedTokens(record.getRevokedTokens().getSha256List());
            case REQUESTS -> requests.restore(record.getRequests());
            case MEMBERS -> members = record.getMembers();
            case CONTENT ->
                configs.contents()
                        .restore(
                                record.getContentSha256().toByteArray(),
                                record.getContent().toByteArray());
            case CONFIG -> configs.restore(ConfigMapper.entry(record.getConfig()));
            case CONFIG_QUOTA -> configs.restore(ConfigMapper.quota(record.getConfigQuota()));
            case CONFIG_REVISION -> configs.restoreRevision(record.getConfigRevision());
            case HELD_DRAINS -> services.restore(record.getHeldDrains());
            case SERVICE -> services.restore(record.getService());
            default -> throw new IllegalArgumentException("a record of an unknown kind");
        }
    }

    /** Writes a backup. */
    void save(Path file) throws IOException {
        snapshot(records()).writeTo(file);
    }

    /** See {@link CommandLog.Applier#snapshot}. */
    CommandLog.Snapshot snapshot() {
        // A backup has no members, so that recover and restore begin with those of the lists.
        List<Record> ofCluster = members.getRevision() == 0
                ? List.of()
                : List.of(Record.newBuilder().setMembers(members).build());
        Iterator<Record> all = Iterators.concat(records(), requests.records().iterator(), ofCluster.iterator());
        return file -> snapshot(DataDisk.leavingRoom(file, all)).writeTo(file);
    }

    private static CommandLog.Snapshot snapshot(Iterator<Record> records) {
        return file -> {
            try {
                new RecordFile(file).write(records);
            } catch (UncheckedIOException failure) {
                throw new IOException(failure.getMessage(), failure.getCause());
            }
        };
    }

    /**
     * Replaces everything by the content of a file that {@link #snapshot} has written.
     *
     * @throws IOException if it is damaged or has other content
     */
    void load(Path file) throws IOException {
        RecordFile records = new RecordFile(file);
        try {
            records.check();
            clear();
            records.read(kind -> kind != Record.CONTENT_FIELD_NUMBER, this::restore);
            if (!configs.hasAllContents()) {
                records.read(kind -> kind == Record.CONTENT_FIELD_NUMBER, this::restore);
            }
        } catch (UnusableRecordsException | IllegalArgumentException | RegistryException unusable) {
            throw new IOException(file + ": " + unusable.getMessage(), unusable);
        }
    }

    private synchronized void clear() {
        services.clear();
        namespaces.clear();
        accounts = Accounts.NONE;
        configs.clear();
        configs.use(Lineage.NONE);
        requests.restore(StoredRequests.getDefaultInstance());
        members = StoredMembers.getDefaultInstance();

        othersDigest = null;
    }

    /** How much there is, for operators. */
    synchronized String describe() {
        return Quantity.of(services.names().size(), "service") + ", "
                + Quantity.of(services.instanceCount(), "persistent instance") + ", "
                + Quantity.of(namespaces.size(), "namespace") + ", "
                + Quantity.of(accounts.all().size(), "account") + " and "
                + Quantity.of(configs.all().size(), "configuration");
    }

    /** Everything as records. They are created lazily from a copy that is made now. */
    synchronized Iterator<Record> records() {
        List<Stream<Record>> all = new ArrayList<>();
        all.add(List.copyOf(namespaces.values()).stream().map(DurableRecords::of));
        // Roles first: accounts refer to them.
        all.add(accounts.roles().stream()
                .map(role ->
                        Record.newBuilder().setRole(AccountMapper.stored(role)).build()));
        all.add(accounts.all().stream()
                .map(account -> Record.newBuilder()
                        .setAccount(AccountMapper.stored(account))
                        .build()));
        all.add(accounts.revocations().all().stream()
                .map(revocation -> Record.newBuilder()
                        .setRevocation(AccountMapper.stored(revocation))
                        .build()));
        all.add(accounts.logouts().all().stream()
                .map(logout -> Record.newBuilder()
                        .setLogout(AccountMapper.stored(logout))
                        .build()));
        all.add(AccountMapper.stored(accounts.revokedTokens())
                .map(part -> Record.newBuilder().setRevokedTokens(part).build()));
        all.addAll(services.records());
        return Iterators.concat(
                Iterators.concat(all.stream().map(Stream::iterator).iterator()), DurableRecords.of(configs));
    }
}
