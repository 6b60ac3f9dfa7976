// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceDiff;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.loop.RisingClock;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.protocol.nacos.model.ServiceInfo;
import io.roster.server.push.Encoder;
import io.roster.server.push.PushProtocol;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes lists for Nacos gRPC clients: always the full list, once for all clients with the same view. Thread: any. */
final class ServiceInfoEncoder implements Encoder {

    /** How often clients without a stream query the list again. */
    private static final int CACHE_MILLIS = 10_000;

    private final Supplier<String> pushIds;
    private final Limits limits;
    private final RisingClock clock;

    /**
     * @param pushIds creates ids that are unique among the messages of this server
     */
    ServiceInfoEncoder(Supplier<String> pushIds, Limits limits, RisingClock clock) {
        this.pushIds = pushIds;
        this.limits = limits;
        this.clock = clock;
    }

    /** The key of an encoded list among the values derived from its snapshot. */
    private record ListKey(View view) {}

    @Override
    public PushProtocol protocol() {
        return PushProtocol.NACOS_GRPC;
    }

    @Override
    public EncodedServiceInfo full(ServiceSnapshot snapshot, View view) {
        return snapshot.derived(view).get(new ListKey(view), () -> encode(snapshot, view));
    }

    /** Nacos clients only accept full lists. */
    @Override
    public @Nullable Object diff(ServiceDiff diff) {
        return null;
    }

    private EncodedServiceInfo encode(ServiceSnapshot snapshot, View view) {
        ServiceInfo info = ServiceInfo.ofGrpc(snapshot, view, CACHE_MILLIS, limits);
        byte[] rest = NacosJson.objectUpTo(EncodedServiceInfo.MAX_BYTES, info::writeWithoutClusters);
        if (rest != null) {
            // This drops the opening brace and doubles the closing one.
            System.arraycopy(rest, 1, rest, 0, rest.length - 1);
        }
        return new EncodedServiceInfo(snapshot, clock, view, pushIds.get(), rest);
    }
}
