// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.GoAway;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.admin.configs.Acknowledgements;
import io.roster.server.admin.configs.ConfigDelivery;
import io.roster.server.admin.configs.ConfigEncoder;
import io.roster.server.client.ClientHosts;
import io.roster.server.client.CloseReason;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ListeningClients;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.config.ReturningListeners;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.roster.call.OpenStreams;
import io.roster.server.security.authentication.OpenCalls;
import io.roster.server.security.authentication.Standing;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Role;
import io.roster.server.text.ErrorText;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.StreamCall;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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
        implements OpenStreams.OpenStream, ListeningClients.Waiter, Acknowledgements.Watch {

    private static final Logger log = LoggerFactory.getLogger(ConfigWatchStream.class);

    static final String WATCH = "Config.Watch";
    private static final int MAX_SELECTORS = 1_000;

    /** The memory of a place in {@link #changed}. */
    private static final long UNSENT_BYTES = 60;

    /** Configurations visited in one slice: well under a millisecond. */
    private static final int SLICE = 5_000;

    private static final long MAX_CATCH_UP_CHECK_MS = 2_000;

    private final ConfigWatchParts parts;
    private final ServerCall<?, ?> call;
    private final WatchProgress progress;
    private final WatchContents contents;
    private final WatchListener listener;
    private final WatchedSecrets secrets;
    private final Caller caller;
    private final Budget.Reservation memory;
    private final Set<ConfigKey> changed = new LinkedHashSet<>();

    /** The counted memory of {@link #changed}. */
    private long unsentBytes;

    /** Whether the caller keeps its watch when its login is outdated. */
    private boolean handlesOutdatedLogin;

    /** What the caller wants; set before it is subscribed. */
    private volatile ConfigSelection selected = new ConfigSelection(List.of());

    /** What the caller has asked for, if it gets only the readable parts of that; else null. */
    private @Nullable ConfigSelection requested;

    /** Whether the next event must say that the watch selects less than the caller has asked for. */
    private boolean owesSelection;

    /** Whether a content is being read. */
    private boolean isReading;

    /** Whether unread responses have used up the memory for the next content. */
    private boolean isWaitingForRoom;

    /** Whether {@link #push} runs: a content in memory is sent within it, and then the next one is its turn. */
    private boolean isPushing;

    /** Whether everything was found that the caller needs at first. Before that, nothing is sent. */
    private boolean isWatching;

    /** Whether the caller has a higher revision than this server, and it is not known why. */
    private boolean isAhead;

    /** Whether {@link WithheldWatches} has taken over the listener and its memory. */
    private boolean isStillListed;

    ConfigWatchStream(ConfigWatchParts parts, ServerCall<?, Object> call) {

        super(call, parts.fanouts().here(), parts.limits());
        this.parts = parts;

        this.caller = CallerAttributes.of(parts.access(), call.getAttributes());
        this.memory = parts.listening().reservation(caller.authenticatedName());
        this.call = call;
        this.secrets = new WatchedSecrets(parts.delivery(), caller);
        this.contents = new WatchContents(
                parts.contentReads(), parts.delivery(), secrets, parts.access().authenticator(), caller);
        long openedAtMs = parts.clock().nowMs();
        WatchedVersions versions = new WatchedVersions(memory);
        this.progress =
                new WatchProgress(parts.store(), parts.listeningClients(), parts.returning(), versions, openedAtMs);
        this.listener =
                new WatchListener(parts.store(), parts.endings(), versions, secrets, progress, peer(), openedAtMs);
    }

    /** Starts at once: a request that waited for the half-close would hold memory that no budget counts. */
    @Override
    protected void handle(WatchConfigsRequest message) {
        whileOpen(() -> watch(message));
    }

    @Override
    protected void onHalfClosed() {
        if (selected.keys().isEmpty()) {
            refuse(invalidSelectors(0));
        }
    }

    private static RegistryException invalidSelectors(int count) {
        return RegistryException.invalid("selectors", count, ErrorText.RANGE.of(1, MAX_SELECTORS));
    }

    private void watch(WatchConfigsRequest wanted) {
        if (!selected.keys().isEmpty()) {
            throw RegistryException.invalid("request", "several", "one WatchConfigsRequest");
        }
        if (wanted.getSelectorsCount() == 0 || wanted.getSelectorsCount() > MAX_SELECTORS) {
            throw invalidSelectors(wanted.getSelectorsCount());
        }
        handlesOutdatedLogin = wanted.getHandlesOutdatedLogin();
        selected = new ConfigSelection(
                wanted.getSelectorsList().stream().map(this::decode).toList());
        if (wanted.getOnlyReadable()) {
            narrow();
        }
        listener.identify(caller, wanted);
        ConfigClient client = listener.client();
        if (wanted.getDecrypt()) {
            secrets.enable(wanted.getIgnoresCiphertext());
        } else if (wanted.getRejectsSealed()) {
            secrets.denyAll();
        }
        memory.add(Budget.bytes(client.labels())
                + 2L * client.process().length()
                + wanted.getSelectorsList().stream()
                        .mapToLong(each -> 2 * Budget.bytes(each.getNamespace(), each.getGroup(), each.getDataId()))
                        .sum());
        authorize();
        if (listener.watchId() != 0) {
            parts.acknowledgements().add(client.user(), listener.watchId(), this);
        }
        // First the listener, so that no change is missed.
        if (selected.hasPrefix()) {
            parts.listeningClients().add(selected::matches, this);
        } else {
            selected.keys().forEach(key -> parts.listeningClients().add(key, this, ""));
            selected.keys().forEach(key -> parts.withheld().onWatch(client, peer().address(), key));
        }
        selected.names().forEach(key -> parts.endings().onListen(client.process(), key));
        parts.streams().add(this);
        progress.start(WatchStart.of(wanted), secrets.needsEverything());
        isAhead = progress.startRevision() > parts.store().configs().revision();
        if (isAhead) {
            out().send(ConfigEvent.newBuilder()
                    .setRevision(progress.startRevision())
                    .setUnconfirmed(true)
                    .build());
            awaitCatchUp(parts.returning().mark(), ReturningListeners.FIRST_CHECK_MS);
        } else {
            // The first events are a read. They need no mark, because the watch sends what they have missed.
            var unused = parts.returning().readIndex().beforeRead().thenRun(() -> whileOpen(this::awaitRollouts));
        }
    }

    private void narrow() {
        ConfigSelection whole = selected;
        requested = whole;
        selected = readablePartsOf(whole);
        owesSelection = !selected.keys().equals(whole.keys());
        memory.add(selected.keys().stream().mapToLong(ConfigKey::bytes).sum());
    }

    private ConfigSelection readablePartsOf(ConfigSelection whole) {
        return whole.narrowed(prefix -> parts.permissions().readableParts(caller, prefix));
    }

    /** A caller that has no content yet may get a place in a rollout. */
    private void awaitRollouts() {
        if (progress.startRevision() != 0 || listener.isObserver()) {
            findNews();
            return;
        }
        var unused = CompletableFuture.allOf(selected.names()
                        .map(key -> parts.starting().beforeRead(key, listener.client()))
                        .toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> whileOpen(this::findNews));
    }

    /** A lagging server reaches the caller's revision. One whose data has gone back catches up without reaching it. */
    private void awaitCatchUp(long mark, long delayMs) {
        loop().after(
                        delayMs,
                        () -> whileOpen(() -> {
                            if (!isAhead) {
                                return;
                            }
                            if (progress.startRevision()
                                            <= parts.store().configs().revision()
                                    || parts.returning().hasCaughtUp(mark)) {
                                findNews();
                            } else {
                                awaitCatchUp(mark, Math.min(2 * delayMs, MAX_CATCH_UP_CHECK_MS));
                            }
                        }));
    }

    /** Finds what the caller needs at first. */
    private void findNews() {
        isAhead = false;
        changed.addAll(progress.begin(selected, listener.client()));
        loop().forEachInSlices(
                        selected.in(parts.store().configs()),
                        SLICE,
                        key -> {
                            if (!hasEnded() && progress.isNews(key, resolve(key)) && changed.add(key)) {
                                countUnsent();
                            }
                        },
                        this::start);
    }

    /** Charges for the configurations that wait to be sent; there may be very many, and the caller may not read. */
    private void countUnsent() {
        long more = Math.max(0, changed.size() * UNSENT_BYTES - unsentBytes);
        try {
            memory.add(more);
            unsentBytes += more;
        } catch (RegistryException full) {
            refuse(full);
        }
    }

    private ConfigSelection.Selector decode(ConfigSelector selector) {
        ConfigKey key = new ConfigKey(
                parts.decoder().limits().namespace(selector.getNamespace()),
                selector.getGroup().isEmpty() ? ServiceName.DEFAULT_GROUP : selector.getGroup(),
                selector.getDataId());
        return new ConfigSelection.Selector(key, selector.getPrefix());
    }

    private static ConfigSelector encode(ConfigSelection.Selector selector) {
        return ConfigSelector.newBuilder()
                .setNamespace(selector.key().namespace())
                .setGroup(selector.key().group())
                .setDataId(selector.key().dataId())
                .setPrefix(selector.isPrefix())
                .build();
    }

    private void start() {
        isWatching = true;
        if (!hasEnded() && changed.isEmpty()) {
            // So that the caller does not wait for more.
            send(ConfigEvent.newBuilder());
        }
        push();
    }

    private ResolvedConfig resolve(ConfigKey key) {
        return parts.store().configs().resolve(key, listener.client());
    }

    private void authorize() {
        if (requested != null && !readablePartsOf(requested).keys().equals(selected.keys())) {
            throw RegistryException.unavailable("the permissions have changed; watch again");
        }
        selected.keys().forEach(key -> parts.permissions().authorize(caller, Role.READ, key, WATCH));
        secrets.checkGrants();
    }

    @Override
    public String protocol() {
        return "roster";
    }

    @Override
    public ClientHosts hosts() {
        return listener.client().hosts();
    }

    @Override
    public @Nullable ListeningClient describe(ConfigKey key, String md5) {
        return listener.isObserver() ? null : listener.describe(key);
    }

    @Override
    public boolean lacksSecretsGrant(ConfigKey stored) {
        return secrets.lacksGrant(stored);
    }

    @Override
    public List<ConfigKey> rejected() {
        return listener.rejected();
    }

    @Override
    public Map<ConfigKey, Delivery> lastReports() {
        return listener.lastReports();
    }

    @Override
    public Collection<ConfigKey> selectors() {
        return selected.keys();
    }

    /** Takes a report of the caller. Completes with false if it does not watch the configuration. Any thread. */
    @Override
    public CompletableFuture<Boolean> acknowledge(ConfigKey key, Delivery report, boolean isLast) {
        return CompletableFuture.supplyAsync(
                () -> {
                    if (hasEnded() || !selected.matches(key)) {
                        return false;
                    }
                    listener.onReport(key, report, isLast);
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
            progress.onReported(until);
            if (isAhead && progress.startRevision() <= until) {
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
        } else if (selected.hasPrefix() && (isWaitingForRoom || !out().isReady())) {
            // The charge for a selector covers one key. A caller that keeps up needs no more memory.
            countUnsent();
        }
        if (!hasEnded() && !isReading && changed.isEmpty() && progress.owesRevision()) {
            send(ConfigEvent.newBuilder());
        }
        if (!hasEnded() && !out().isReady()) {
            fanout().slowConsumers().add(out());
        }
    }

    private void send(ConfigKey key) {
        ResolvedConfig wanted = resolve(key);
        if (progress.hasAlready(key, wanted) && !secrets.failed().contains(key)) {
            return;
        }
        Configuration known = contents.withoutRead(key, wanted);
        if (known != null) {
            send(key, wanted, known);
        } else {
            isReading = true;
            SecretKeys keys = parts.delivery().keys();
            var unused = CompletableFuture.completedFuture(wanted)
                    .thenCompose(same -> contents.read(key, wanted))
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

    private Standing standing() {
        return parts.access().authenticator().standing(caller);
    }

    /** @param tried the keys when the read began */
    private void onUnreadable(ConfigKey key, Throwable failure, SecretKeys tried) {
        if (!tried.equals(parts.delivery().keys())) {
            changed.add(key);
        } else if (ConfigDelivery.isWithheld(failure)) {
            onWithheld(key, failure);
        } else if (ConfigDelivery.isDenial(failure)) {
            refuse(WatchedSecrets.grantChanged());
        } else if (ConfigDelivery.isUndecryptable(failure)) {
            send(secrets.onFailure(key, failure));
        } else {
            log.error("the content of {} cannot be read", key, failure);
            refuse(RegistryException.of(
                    RegistryException.Code.INTERNAL, "the content cannot be read; see the server's log"));
        }
    }

    /**
     * A secret needs a new login. A client that cannot log in again only watches again, with its newest token, when its
     * watch has ended. So a watch that follows nothing else ends, unless its caller says that it needs no such end.
     */
    private void onWithheld(ConfigKey key, Throwable failure) {
        if (standing() == Standing.REVOKED) {
            refuse(OpenCalls.revoked());
        } else if (selected.hasPrefix() || selected.keys().size() > 1 || handlesOutdatedLogin) {
            send(secrets.onFailure(key, failure));
        } else if (!hasEnded()) {
            secrets.failed().add(key);
            isStillListed = true;
            parts.withheld().add(key, listener, memory, out().connection(), peer().address(), loop());
            refuse(RegistryException.unavailable(ErrorText.LOGIN_OUTDATED.of()));
        }
    }

    private void send(ConfigKey key, ResolvedConfig wanted, Configuration config) {
        // A revoked caller has no grants, so this may be the ciphertext.
        if (standing() == Standing.REVOKED) {
            refuse(OpenCalls.revoked());
            return;
        }
        progress.onSent(key, wanted);
        secrets.onSent(key);
        send(ConfigEvent.newBuilder().setConfig(ConfigEncoder.shownTo(caller, config)));
    }

    private void send(ConfigEvent.Builder event) {
        if (owesSelection) {
            owesSelection = false;
            selected.selectors().map(ConfigWatchStream::encode).forEach(event::addNarrowedTo);
        }
        boolean isLast = changed.isEmpty();
        out().send(progress.stamped(event, isLast));
        progress.onEventSent(isLast);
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
        parts.streams().remove(this);
        parts.acknowledgements().remove(listener.client().user(), listener.watchId(), this);
        listener.onEnd(call.isCancelled());
        parts.listeningClients().remove(selected.keys(), this);
        if (!isStillListed) {
            memory.end();
        }
        changed.clear();
    }
}
