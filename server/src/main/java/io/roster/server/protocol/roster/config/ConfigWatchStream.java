// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import com.google.common.collect.Sets;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.client.ClientHosts;
import io.roster.server.client.CloseReason;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentStore;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.config.ReturningListeners;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.ContentReads;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.protocol.roster.call.RosterContext;
import io.roster.server.security.Caller;
import io.roster.server.security.OpenCalls;
import io.roster.server.security.Role;
import io.roster.server.security.Standing;
import io.roster.server.text.ErrorText;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.StreamCall;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Watch call of the Config service. It keeps the keys of the configurations that the caller has not received yet; a slow
 * caller gets the latest version of each. Confined to its loop.
 */
final class ConfigWatchStream extends StreamCall<WatchConfigsRequest>
        implements OpenStreams.OpenStream, ListeningClients.Waiter {

    private static final Logger log = LoggerFactory.getLogger(ConfigWatchStream.class);

    /** Longer contents must be requested, because most callers do not need them at once. */
    private static final int MAX_CONTENT_BYTES = 64 << 10;

    private static final String WATCH = "Config.Watch";
    private static final int MAX_SELECTORS = 1_000;

    /** The memory of a place in {@link #changed}. */
    private static final long UNSENT_BYTES = 60;

    /** Configurations visited in one slice: well under a millisecond. */
    private static final int SLICE = 5_000;

    private static final long MAX_CATCH_UP_CHECK_MS = 2_000;

    private final RosterContext context;
    private final ConfigOperations configs;
    private final Acknowledgements acknowledgements;
    private final ServerCall<?, ?> call;
    private final WatchedVersions versions;
    private final WatchedSecrets secrets;
    private final Caller caller;
    private final Budget.Reservation memory;
    private final long openedAtMs;
    private final Set<ConfigKey> changed = new LinkedHashSet<>();

    /** The counted memory of the configurations that must be sent at first. */
    private long unsentBytes;

    private @Nullable WatchConfigsRequest request;

    /** What the caller wants; set before it is subscribed. */
    private volatile ConfigSelection selected = new ConfigSelection(List.of());

    /** These three are set before it is subscribed. */
    private volatile ConfigClient client = new ConfigClient("", "", ClientHosts.of(""), "", Map.of());

    private volatile boolean isResumed;
    private volatile long watchId;

    /** Whether the caller has announced that it ends the watch on purpose. */
    private boolean isLeaving;

    /** The revision until which the caller has everything when {@link #changed} is empty. */
    private long revision;

    /** The caller has been sent everything until this revision; -1 at first. Written by the loop. */
    private volatile long sent = -1;

    /** Whether the last event said that more would follow. */
    private boolean owesRevision;

    /** Whether a content is being read. */
    private boolean isReading;

    /** Whether unread responses have used up the memory for the next content. */
    private boolean isWaitingForRoom;

    /** Whether {@link #push} runs: a content in memory is sent within it, and then the next one is its turn. */
    private boolean isPushing;

    /** Whether everything was found that the caller needs at first. Before that, nothing is sent. */
    private boolean isWatching;

    private WatchStart from = WatchStart.NOTHING;
    /** Whether the caller has a higher revision than this server, and it is not known why. */
    private boolean isAhead;
    /** Whether the caller gets everything, whatever its revision. */
    private boolean isResync;
    /** Whether the next event must say that the complete state follows. */
    private boolean owesResync;
    /** What the caller keeps although this server has no trace of it. Replaced by the loop. */
    private volatile Set<ConfigKey> unconfirmed = Set.of();

    ConfigWatchStream(RosterContext context, Acknowledgements acknowledgements, ServerCall<?, Object> call) {
        super(call, context.shared().fanouts().here(), context.limits());
        this.context = context;

        this.configs = context.shared().operator().configs();
        this.caller = CallerAttributes.of(context.shared().access(), call.getAttributes());
        this.memory = context.shared().listening(caller);
        this.acknowledgements = acknowledgements;
        this.call = call;
        this.versions = new WatchedVersions(memory);
        this.secrets = new WatchedSecrets(configs.delivery(), caller);
        this.openedAtMs = context.shared().registry().clock().rising().nowMs();
    }

    @Override
    protected void handle(WatchConfigsRequest message) {
        request = message;
    }

    @Override
    protected void onHalfClosed() {
        whileOpen(this::watch);
    }

    private void watch() {
        WatchConfigsRequest wanted = request;
        if (wanted == null || wanted.getSelectorsCount() == 0 || wanted.getSelectorsCount() > MAX_SELECTORS) {
            throw RegistryException.invalid(
                    "selectors", wanted == null ? 0 : wanted.getSelectorsCount(), ErrorText.RANGE.of(1, MAX_SELECTORS));
        }
        selected = new ConfigSelection(
                wanted.getSelectorsList().stream().map(this::decode).toList());
        client = ConfigCalls.client(caller, wanted.getClientIp(), wanted.getProcess(), wanted.getLabelsMap());
        isResumed = wanted.getAfterRevision() != 0;
        watchId = wanted.getWatchId();
        if (wanted.getDecrypt()) {
            secrets.enable();
        }
        isResync = secrets.needsEverything();
        memory.add(Budget.bytes(client.labels())
                + 2L * client.process().length()
                + wanted.getSelectorsList().stream()
                        .mapToLong(each -> 2 * Budget.bytes(each.getNamespace(), each.getGroup(), each.getDataId()))
                        .sum());
        authorize();
        if (watchId != 0) {
            acknowledgements.add(client.user(), watchId, this);
        }
        // First the listener, so that no change is missed.
        if (selected.hasPrefix()) {
            configs.clients().add(selected::matches, this);
        } else {
            selected.keys().forEach(key -> configs.clients().add(key, this, ""));
        }
        context.streams().add(this);
        from = WatchStart.of(wanted, context.streams().hasSession(peer().address()));
        isAhead = from.revision() > configs.all().revision();
        if (isAhead) {
            out().send(ConfigEvent.newBuilder()
                    .setRevision(from.revision())
                    .setUnconfirmed(true)
                    .build());
            awaitCatchUp(configs.returning().mark(), ReturningListeners.BARRIER_INTERVAL_MS);
        } else {
            findNews();
        }
    }

    /** A lagging server reaches the caller's revision. One whose data has gone back catches up without reaching it. */
    private void awaitCatchUp(long mark, long delayMs) {
        loop().after(
                        delayMs,
                        () -> whileOpen(() -> {
                            if (!isAhead) {
                                return;
                            }
                            if (from.revision() <= configs.all().revision()
                                    || configs.returning().hasCaughtUp(mark, loop().nowMs())) {
                                findNews();
                            } else {
                                awaitCatchUp(mark, Math.min(2 * delayMs, MAX_CATCH_UP_CHECK_MS));
                            }
                        }));
    }

    /** Finds what the caller needs at first. */
    private void findNews() {
        isAhead = false;
        long reported = configs.clients().reported();
        revision = reported == 0 ? configs.all().revision() : reported;
        boolean isForeign = from.isForeignTo(configs.all().revision());
        if (isForeign || from.wantsResync()) {
            beginResync(isForeign);
        }
        loop().forEachInSlices(
                        selected.in(configs.all()),
                        SLICE,
                        key -> {
                            if (!hasEnded() && isNews(key) && changed.add(key)) {
                                countUnsent();
                            }
                        },
                        this::start);
    }

    private void beginResync(boolean isForeign) {
        isResync = true;
        owesResync = configs.returning().isAbsenceRemoval();
        versions.forgetReports();
        if (from.contents() == WatchStart.Contents.NONE) {
            return;
        }
        List<ConfigKey> absent = selected.names()
                .filter(key -> configs.all().resolve(key, client).entry() == null)
                .toList();
        if (owesResync) {
            changed.addAll(absent);
        } else if (isForeign || from.contents() == WatchStart.Contents.SOME) {
            unconfirmed = Set.copyOf(absent);
        }
    }

    /** One more configuration must be sent at first; there may be very many, and the caller may not read. */
    private void countUnsent() {
        try {
            memory.add(UNSENT_BYTES);
            unsentBytes += UNSENT_BYTES;
        } catch (RegistryException full) {
            refuse(full);
        }
    }

    private ConfigSelection.Selector decode(ConfigSelector selector) {
        ConfigKey key = new ConfigKey(
                context.decoder().limits().namespace(selector.getNamespace()),
                selector.getGroup().isEmpty() ? ServiceName.DEFAULT_GROUP : selector.getGroup(),
                selector.getDataId());
        return new ConfigSelection.Selector(key, selector.getPrefix());
    }

    private void start() {
        isWatching = true;
        if (!hasEnded() && changed.isEmpty()) {
            // So that the caller does not wait for more.
            send(ConfigEvent.newBuilder());
        }
        push();
    }

    /** Whether the caller needs the present version. One that has nothing needs no removals. */
    private boolean isNews(ConfigKey key) {
        ResolvedConfig wanted = configs.all().resolve(key, client);
        ConfigEntry entry = wanted.entry();
        return entry != null
                && (isResync
                        || entry.history().get(0).revision() > from.revision()
                        || inherits(key)
                        || WatchedVersions.hasRollout(wanted))
                && (from.revision() > 0 || wanted.version() != null);
    }

    /** Then a lower revision can follow a higher one: when a namespace removes its own configuration, or gets another parent. */
    private boolean inherits(ConfigKey key) {
        return configs.all().lineage().parentOf(key.namespace()) != null;
    }

    private void authorize() {
        selected.keys().forEach(key -> configs.authorize(caller, Role.READ, key, WATCH));
        secrets.checkGrants();
    }

    @Override
    public String protocol() {
        return "roster";
    }

    @Override
    public ClientHosts hosts() {
        return client.hosts();
    }

    @Override
    public ListeningClient describe(ConfigKey key, String md5) {
        ResolvedConfig wanted = configs.all().resolve(key, client);
        Long inRollout = versions.sentInRollout(key);
        boolean isCurrent = !secrets.failed().contains(key)
                && (inRollout == null ? wasSent(key, wanted) : inRollout == wanted.revision());
        long has = isCurrent ? wanted.revision() : Objects.requireNonNullElse(inRollout, 0L);
        String session = client.process().isEmpty() ? peer().address() : client.process();
        return new ListeningClient(
                client,
                peer().port(),
                new ListenerSession(session, openedAtMs, isResumed),
                watchId == 0 ? Delivery.unreported(has) : versions.reported(key, has),
                isCurrent ? wanted.md5() : "",
                wanted.gray(),
                isCurrent,
                false);
    }

    @Override
    public List<ConfigKey> rejected() {
        return versions.rejected()
                .filter(key -> describe(key, "").delivery().state() == Delivery.State.REJECTED)
                .toList();
    }

    @Override
    public Collection<ConfigKey> selectors() {
        return selected.keys();
    }

    private boolean wasSent(ConfigKey key, ResolvedConfig wanted) {
        ConfigEntry entry = wanted.entry();
        return entry == null
                ? sent >= 0 && !unconfirmed.contains(key)
                : entry.history().get(0).revision() <= sent && wanted.source() != ResolvedConfig.Source.ROLLOUT;
    }

    /** Takes a report of the caller. Completes with false if it does not watch the configuration. Any thread. */
    CompletableFuture<Boolean> acknowledge(ConfigKey key, Delivery report, boolean isLast) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (hasEnded() || !selected.matches(key)) {
                        return false;
                    }
                    if (report.revision() != 0) {
                        versions.onReport(key, secrets.withoutSecrets(report));
                    }
                    isLeaving |= isLast;
                    return true;
                },
                this::onLoop);
    }

    @Override
    public void onChange(ConfigKey key) {
        onLoop(() -> changed.add(key));
    }

    @Override
    public void onSecretsChanged() {
        onLoop(() -> {
            if (changed.addAll(secrets.failed())) {
                push();
            }
        });
    }

    /** Only now is it known which revision the caller has after these changes: a later one may concern it, too. */
    @Override
    public void onReported(long until) {

        onLoop(() -> {
            revision = Math.max(revision, until);
            if (isAhead && from.revision() <= until) {
                whileOpen(this::findNews);
            }
            push();
        });
    }

    /** Sends the next configurations, and after the last one the revision until which the caller has everything. */
    private void push() {
        if (!isWatching || isPushing) {
            return;
        }
        isPushing = true;
        try {
            while (!hasEnded() && !isWaitingForRoom && !isReading && out().isReady() && !changed.isEmpty()) {
                Iterator<ConfigKey> next = changed.iterator();
                ConfigKey key = next.next();
                next.remove();
                send(key);
            }
        } finally {
            isPushing = false;
        }
        if (changed.isEmpty()) {
            memory.remove(unsentBytes);
            unsentBytes = 0;
        }
        if (!hasEnded() && !isReading && changed.isEmpty() && (sent < revision || owesRevision)) {
            send(ConfigEvent.newBuilder());
        }
        if (!hasEnded() && !out().isReady()) {
            fanout().slowConsumers().add(out());
        }
    }

    private void send(ConfigKey key) {
        ResolvedConfig wanted = configs.all().resolve(key, client);
        if (hasAlready(key, wanted) && !secrets.failed().contains(key)) {
            return;
        }
        ConfigVersion version = wanted.version();
        if (version == null) {
            send(key, wanted, removal(key, wanted.entry()));
        } else if (!fitsInEvent(version.digest().length()) && !secrets.decrypts(wanted)) {
            send(key, wanted, ConfigEncoder.version(key, version).build());
        } else {
            isReading = true;
            SecretKeys keys = configs.delivery().keys();
            var unused = CompletableFuture.completedFuture(version)
                    .thenCompose(same -> read(key, wanted, version))
                    .whenComplete((config, failure) -> onLoop(() -> {
                        isReading = false;
                        if (failure != null) {
                            onUnreadable(key, failure, keys);
                        } else if (out().hasRoomFor(config)) {
                            send(key, wanted, config);
                        } else {
                            isWaitingForRoom = true;
                            changed.add(key);
                        }
                        push();
                    }));
        }
    }

    /** A caller whose password was changed cannot request a content, so it gets longer ones at once. */
    private boolean fitsInEvent(long bytes) {
        return bytes <= MAX_CONTENT_BYTES || (!ContentStore.isLarge(bytes) && standing() == Standing.SUPERSEDED);
    }

    private Standing standing() {
        return context.shared().access().authenticator().standing(caller);
    }

    private CompletableFuture<Configuration> read(ConfigKey key, ResolvedConfig wanted, ConfigVersion version) {
        if (!secrets.decrypts(wanted)) {
            return configs.content(version).thenApply(content -> ConfigEncoder.version(key, version, content));
        }
        return ContentReads.deliver(configs, caller, wanted, WATCH).thenApply(content -> {
            Configuration config = ConfigEncoder.delivered(key, version, content);
            return !fitsInEvent(config.getLength())
                    ? config.toBuilder().clearContent().build()
                    : config;
        });
    }

    /** @param tried the keys when the read began */
    private void onUnreadable(ConfigKey key, Throwable failure, SecretKeys tried) {
        if (!tried.equals(configs.delivery().keys())) {
            changed.add(key);
        } else if (ConfigDelivery.isWithheld(failure)) {
            onWithheld(key, failure);
        } else if (ConfigDelivery.isUndecryptable(failure)) {
            send(secrets.onFailure(key, failure));
        } else {
            log.error("the content of {} cannot be read", key, failure);
            refuse(RegistryException.of(
                    RegistryException.Code.INTERNAL, "a content cannot be read; see the log of the server"));
        }
    }

    /**
     * A secret needs a new login. The SDK of release 0.4 only watches again, with its newest token, when its watch has
     * ended. So a watch that follows nothing else ends, unless its caller says that it needs no such end.
     */
    private void onWithheld(ConfigKey key, Throwable failure) {
        if (standing() == Standing.REVOKED) {
            refuse(OpenCalls.revoked());
        } else if (selected.hasPrefix()
                || selected.keys().size() > 1
                || Objects.requireNonNull(request).getHandlesOutdatedLogin()) {
            send(secrets.onFailure(key, failure));
        } else {
            refuse(RegistryException.unavailable(ErrorText.LOGIN_OUTDATED.of()));
        }
    }

    private boolean hasAlready(ConfigKey key, ResolvedConfig wanted) {
        Long inRollout = versions.sentInRollout(key);
        if (WatchedVersions.hasRollout(wanted)) {
            return inRollout != null && inRollout == wanted.revision();
        }
        ConfigEntry entry = wanted.entry();
        return inRollout == null
                && entry != null
                && !isResync
                && !inherits(key)
                && isOutdated(entry.history().get(0));
    }

    /** The history has no removal if the key is no longer inherited, or has versions for other clients only. */
    private static Configuration removal(ConfigKey key, @Nullable ConfigEntry entry) {
        return entry != null && entry.history().get(0).isRemoval()
                ? ConfigEncoder.version(key, entry.history().get(0)).build()
                : Configuration.newBuilder()
                        .setKey(ConfigEncoder.key(key))
                        .setRemoved(true)
                        .build();
    }

    /**
     * Whether the caller has this change from a server that was ahead of this one. On a server that has lost data, new
     * changes have low revisions too, so the time decides.
     */
    private boolean isOutdated(ConfigVersion version) {
        return version.revision() <= from.revision() && version.change().atMs() < openedAtMs;
    }

    private void send(ConfigKey key, ResolvedConfig wanted, Configuration config) {
        // A revoked caller has no grants, so this may be the ciphertext.
        if (standing() == Standing.REVOKED) {
            refuse(OpenCalls.revoked());
            return;
        }
        versions.onSent(key, wanted);
        secrets.onSent(key);
        if (unconfirmed.contains(key)) {
            unconfirmed = Set.copyOf(Sets.difference(unconfirmed, Set.of(key)));
        }
        send(ConfigEvent.newBuilder().setConfig(config));
    }

    private void send(ConfigEvent.Builder event) {
        event.setResync(owesResync).setUnconfirmed(!unconfirmed.isEmpty());
        owesResync = false;
        out().send(event.setRevision(changed.isEmpty() ? revision : 0).build());
        owesRevision = !changed.isEmpty();
        if (changed.isEmpty()) {
            sent = revision;
        }
    }

    @Override
    protected void onWritable() {
        isWaitingForRoom = false;
        push();
    }

    @Override
    public void goAway(GoAway reason) {
        onLoop(() -> close(
                Status.UNAVAILABLE.withDescription("the server is stopping; watch again"),
                CloseReason.GRACEFUL,
                "the server asked it to leave"));
    }

    @Override
    public void reauthorize() {
        whileOpen(this::authorize);
    }

    @Override
    protected void onEnd(CloseReason reason, String message) {
        context.streams().remove(this);
        acknowledgements.remove(client.user(), watchId, this);
        versions.keysInRollout().forEach(key -> configs.endings().add(key, ending(), () -> describe(key, "")));
        configs.clients().remove(selected.keys(), this);
        memory.end();
        changed.clear();
    }

    /** A cancellation alone is not orderly: a proxy also cancels the calls of a client that has crashed. */
    private ListenerSession.End ending() {
        if (isLeaving) {
            return ListenerSession.End.ORDERLY;
        }
        return call.isCancelled() ? ListenerSession.End.BROKEN : ListenerSession.End.BY_SERVER;
    }
}
