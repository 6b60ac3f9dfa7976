// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.admin.configs.ConfigDecoder;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerEndings;
import io.roster.server.config.ListenerSession;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.ResolvedConfig;
import io.roster.server.security.principal.Caller;
import io.roster.server.transport.grpc.PeerAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One watch as operators and rollouts see it. Written by the watch's loop; any thread may read. */
final class WatchListener {

    private final ConfigStore store;
    private final ListenerEndings endings;
    private final WatchedVersions versions;
    private final WatchedSecrets secrets;
    private final WatchProgress progress;
    private final PeerAddress peer;
    private final long openedAtMs;

    /** These four are set before the watch is subscribed. */
    private volatile ConfigClient client = new ConfigClient("", "", ClientHosts.of(""), "", Map.of());

    private volatile boolean isResumed;
    private volatile long watchId;
    private volatile boolean isObserver;

    /** Whether the caller has announced that it ends the watch on purpose. */
    private boolean isLeaving;

    WatchListener(
            ConfigStore store,
            ListenerEndings endings,
            WatchedVersions versions,
            WatchedSecrets secrets,
            WatchProgress progress,
            PeerAddress peer,
            long openedAtMs) {
        this.store = store;
        this.endings = endings;
        this.versions = versions;
        this.secrets = secrets;
        this.progress = progress;
        this.peer = peer;
        this.openedAtMs = openedAtMs;
    }

    void identify(Caller caller, WatchConfigsRequest request) {
        client = ConfigDecoder.client(caller, request.getClientIp(), request.getProcess(), request.getLabelsMap());
        isResumed = request.getAfterRevision() != 0;
        watchId = request.getWatchId();
        isObserver = request.getObserver();
    }

    ConfigClient client() {
        return client;
    }

    /** Whether operators and rollouts do not see it. */
    boolean isObserver() {
        return isObserver;
    }

    /** 0 if the caller sends no reports. */
    long watchId() {
        return watchId;
    }

    ListeningClient describe(ConfigKey key) {
        ResolvedConfig wanted = store.configs().resolve(key, client);
        Long inRollout = versions.sentInRollout(key);
        boolean isCurrent = !secrets.failed().contains(key)
                && (inRollout == null ? progress.wasSent(key, wanted) : inRollout == wanted.revision());
        long has = isCurrent ? wanted.revision() : Objects.requireNonNullElse(inRollout, 0L);
        String session = client.process().isEmpty() ? peer.address() : client.process();
        ListeningClient listener = new ListeningClient(
                client,
                peer.port(),
                new ListenerSession(session, openedAtMs, isResumed),
                watchId == 0 ? Delivery.unreported(has) : versions.reported(key, has),
                isCurrent ? wanted.md5() : "",
                wanted.gray(),
                isCurrent,
                false,
                !secrets.decrypts(wanted));
        // A report is believed: the starter of 0.9 ignores ciphertext without announcing it.
        return watchId == 0 ? secrets.describeUnreported(wanted, listener) : listener;
    }

    /** The configurations whose last sent version the caller has rejected. */
    List<ConfigKey> rejected() {
        return versions.rejected()
                .filter(key -> describe(key).delivery().state() == Delivery.State.REJECTED)
                .toList();
    }

    Map<ConfigKey, Delivery> lastReports() {
        return versions.lastReports();
    }

    /** @param isLast whether the caller ends the watch on purpose */
    void onReport(ConfigKey key, Delivery report, boolean isLast) {
        if (report.revision() != 0 || report.state() != Delivery.State.APPLIED) {
            versions.onReport(key, secrets.withoutSecrets(report));
        } else if (!isLast && store.configs().resolve(key, client).version() == null) {
            versions.forgetReport(key);
        }
        isLeaving |= isLast;
    }

    /** Tells the running rollouts how the watch has ended. */
    void onEnd(boolean isCancelled) {
        if (!isObserver) {
            versions.keysInRollout().forEach(key -> endings.add(key, ending(isCancelled), () -> describe(key)));
        }
    }

    /** A cancellation alone is not orderly: a proxy also cancels the calls of a client that has crashed. */
    private ListenerSession.End ending(boolean isCancelled) {
        if (isLeaving) {
            return ListenerSession.End.ORDERLY;
        }
        return isCancelled ? ListenerSession.End.BROKEN : ListenerSession.End.BY_SERVER;
    }
}
