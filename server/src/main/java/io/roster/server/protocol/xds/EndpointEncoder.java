// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.protobuf.Any;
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
        byte[] resources = this == STATE_OF_THE_WORLD
                ? DiscoveryResponse.newBuilder().addResources(endpoints).build().toByteArray()
                : DeltaDiscoveryResponse.newBuilder()
                        .addResources(Resource.newBuilder()
                                .setName(ResourceNames.of(snapshot.service()))
                                .setVersion(version)
                                .setResource(endpoints))
                        .build()
                        .toByteArray();
        return new Encoded(snapshot.service(), version, resources);
    }

    /** xDS always sends all endpoints of a service. */
    @Override
    public @Nullable Object diff(ServiceDiff diff) {
        return null;
    }
}
