// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.common.primitives.Bytes;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.xds.ClusterLoadAssignment;
import io.roster.proto.xds.DeltaDiscoveryResponse;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.proto.xds.Resource;
import io.roster.server.core.model.LargeValue;
import io.roster.server.core.model.ServiceDiff;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.push.Encoder;
import io.roster.server.push.PushProtocol;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Encodes the endpoints of a service once for all streams of a kind. Each stream adds the other fields of the response. */
enum EndpointEncoder implements Encoder {
    STATE_OF_THE_WORLD,
    DELTA;

    /** The endpoints of a service: the field {@code resources} of a response. */
    @SuppressWarnings("ArrayRecordComponent")
    record Encoded(ServiceName service, String version, byte[] resources) implements LargeValue {

        @Override
        public int bytes() {
            return resources.length;
        }
    }

    /** The version of a list: clients that come back with it need not get the list again. */
    static String version(long epoch, long revision) {
        return epoch + "." + revision;
    }

    @Override
    public PushProtocol protocol() {
        return PushProtocol.XDS;
    }

    @Override
    public Object full(ServiceSnapshot snapshot, View view) {
        Any endpoints = Any.pack(EndpointList.of(snapshot));
        String version = version(snapshot.epoch(), snapshot.revision());
        return new Encoded(
                snapshot.service(), version, resource(ResourceNames.of(snapshot.service()), version, endpoints));
    }

    /** The field {@code resources} with a list once for each name. Only the shortest name is encoded in advance. */
    byte[] named(Encoded list, Collection<String> names) {
        if (names.size() == 1 && names.contains(ResourceNames.of(list.service()))) {
            return list.resources();
        }
        Any endpoints = endpointsOf(list);
        return Bytes.concat(names.stream()
                .map(name -> resource(name, list.version(), renamed(endpoints, name)))
                .toArray(byte[][]::new));
    }

    private Any endpointsOf(Encoded list) {
        try {
            return this == STATE_OF_THE_WORLD
                    ? DiscoveryResponse.parseFrom(list.resources()).getResources(0)
                    : DeltaDiscoveryResponse.parseFrom(list.resources())
                            .getResources(0)
                            .getResource();
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** In protobuf the last value of a field wins, so the endpoints need not be parsed. */
    private static Any renamed(Any endpoints, String name) {
        ByteString field =
                ClusterLoadAssignment.newBuilder().setClusterName(name).build().toByteString();
        return endpoints.toBuilder()
                .setValue(endpoints.getValue().concat(field))
                .build();
    }

    private byte[] resource(String name, String version, Any endpoints) {
        return this == STATE_OF_THE_WORLD
                ? DiscoveryResponse.newBuilder().addResources(endpoints).build().toByteArray()
                : DeltaDiscoveryResponse.newBuilder()
                        .addResources(Resource.newBuilder()
                                .setName(name)
                                .setVersion(version)
                                .setResource(endpoints))
                        .build()
                        .toByteArray();
    }

    /** xDS always sends all endpoints of a service. */
    @Override
    public @Nullable Object diff(ServiceDiff diff) {
        return null;
    }
}
