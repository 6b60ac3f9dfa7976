// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.udp;

import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceDiff;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.loop.RisingClock;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.protocol.nacos.model.ServiceInfo;
import io.roster.server.push.Encoder;
import io.roster.server.push.PushProtocol;
import io.roster.server.transport.ResponseSize;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes lists as datagrams of the Nacos 1.x protocol: always the full list, with gzip from 1,024 bytes on. Equal
 * encoders share their results.
 *
 * @param clusters the clusters as the client wrote them
 * @param isHealthyOnly whether the client has requested only healthy instances
 * @param ids creates the ids of the datagrams
 */
record UdpEncoder(
        String clusters, boolean isHealthyOnly, long cacheMs, Limits limits, LongSupplier ids, RisingClock clock)
        implements Encoder {

    private static final int COMPRESSED_FROM = 1_024;

    /** The longest datagram that clients can receive. */
    private static final int MAX_BYTES = 60_000;

    /** Longer lists never fit; encoding them would only block the loop. */
    private static final int MAX_HOSTS = 1_000;

    /** A list is copied about four times on its way into a datagram. */
    private static final int MAX_LIST_BYTES = ResponseSize.SHARED_BYTES / 2;

    /** Written out, like {@link #hashCode}: the JVM needs 20 ms for the first use of a generated one. */
    @Override
    public boolean equals(Object other) {
        return other instanceof UdpEncoder encoder
                && clusters.equals(encoder.clusters)
                && isHealthyOnly == encoder.isHealthyOnly
                && cacheMs == encoder.cacheMs
                && limits.equals(encoder.limits)
                && ids.equals(encoder.ids);
    }

    @Override
    public int hashCode() {
        return 31 * clusters.hashCode() + Boolean.hashCode(isHealthyOnly);
    }

    @Override
    public PushProtocol protocol() {
        return PushProtocol.NACOS_UDP;
    }

    @Override
    public Object full(ServiceSnapshot snapshot, View view) {
        long id = ids.getAsLong();
        byte[] bytes = snapshot.select(view).total() > MAX_HOSTS ? new byte[0] : encode(snapshot, view, id);
        return new UdpDatagram(id, snapshot.revision(), bytes.length > MAX_BYTES ? new byte[0] : bytes);
    }

    private byte[] encode(ServiceSnapshot snapshot, View view, long id) {
        View wanted = View.of(view.clusters(), isHealthyOnly);
        ServiceInfo info = ServiceInfo.of(snapshot, wanted, clusters, cacheMs, limits);
        byte[] list = NacosJson.objectUpTo(MAX_LIST_BYTES, json -> {
            json.writeStringField("clusters", clusters);
            json.writeNumberField("lastRefTime", snapshot.validAtMs(clock.nowMs()));
            info.writeWithoutClusters(json);
        });
        if (list == null) {
            return new byte[0];
        }
        byte[] frame = NacosJson.object(json -> {
            json.writeStringField("type", "dom");
            json.writeStringField("data", new String(list, StandardCharsets.UTF_8));
            json.writeNumberField("lastRefTime", id);
        });
        return frame.length < COMPRESSED_FROM ? frame : compress(frame);
    }

    private static byte[] compress(byte[] frame) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(frame.length / 4);
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(frame);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    @Override
    public @Nullable Object diff(ServiceDiff diff) {
        return null;
    }
}
