// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.core.model.LargeValue;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.transport.grpc.EncodedMessage;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An encoded list. All clients share its bytes except for the beginning, which contains its time and the clusters as each client wrote them. Thread: any.
 */
final class EncodedServiceInfo implements LargeValue {

    /** The longest message that Nacos clients accept by default, without the part that is not shared. */
    static final int MAX_BYTES = (10 << 20) - (64 << 10);

    private final ServiceSnapshot snapshot;
    private final RisingClock clock;
    private final View view;
    private final String pushId;
    private final @Nullable EncodedMessage rest;

    /** The last push to a subscriber of all clusters: those of one millisecond are the same. */
    private volatile @Nullable Push shared;

    private record Push(long timeMs, EncodedMessage message) {}

    /**
     * @param pushId a unique id, which the acknowledgement of this list contains
     * @param rest the fields of the list without its clusters, and the two braces that end it and the message around
     *     it; null if they exceed {@link #MAX_BYTES}
     */
    EncodedServiceInfo(ServiceSnapshot snapshot, RisingClock clock, View view, String pushId, byte @Nullable [] rest) {
        this.snapshot = snapshot;
        this.clock = clock;
        this.view = view;
        this.pushId = pushId;
        this.rest = rest == null ? null : EncodedMessage.shared(rest);
    }

    ServiceName service() {
        return snapshot.service();
    }

    View view() {
        return view;
    }

    /** Whether clients would refuse the list and lose their connection. */
    boolean isTooLong() {
        return rest == null;
    }

    /**
     * Checks that clients can take the list.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if they cannot
     */
    void checkLength() {
        if (isTooLong()) {
            throw RegistryException.exhausted(
                    "the list of " + service() + " is too large; Nacos clients accept at most " + MAX_BYTES
                            + " bytes (select clusters, or shorten the metadata)");
        }
    }

    String pushId() {
        return pushId;
    }

    @Override
    public int bytes() {
        return rest == null ? 0 : rest.length();
    }

    /** The list as a push to a subscriber of these clusters. */
    EncodedMessage pushTo(String clusters) {
        long timeMs = snapshot.validAtMs(clock.nowMs());
        Push last = clusters.isEmpty() ? shared : null;
        if (last != null && last.timeMs() == timeMs) {
            return last.message();
        }
        String start = "{\"headers\":{},\"requestId\":\"" + pushId + "\",\"module\":\"naming\",";
        EncodedMessage push = message("NotifySubscriberRequest", start, clusters, timeMs);
        if (clusters.isEmpty()) {
            shared = new Push(timeMs, push);
        }
        return push;
    }

    /** The list as the response to a request for these clusters. */
    EncodedMessage answer(String type, String clusters) {
        long timeMs = snapshot.validAtMs(clock.nowMs());
        return message(
                type,
                "{\"resultCode\":200,\"errorCode\":0,\"message\":\"success\",\"success\":true,",
                clusters,
                timeMs);
    }

    private EncodedMessage message(String type, String start, String clusters, long timeMs) {
        String first = start + "\"serviceInfo\":{\"clusters\":\"" + NacosJson.escape(clusters) + "\",\"lastRefTime\":"
                + timeMs + ',';
        return Payloads.of(type, first.getBytes(StandardCharsets.UTF_8), Objects.requireNonNull(rest));
    }
}
