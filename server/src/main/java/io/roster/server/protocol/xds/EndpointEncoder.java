// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Longs;
import com.google.protobuf.Any;
import com.google.protobuf.Message;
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
import io.roster.server.transport.grpc.EncodedMessage;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes the endpoints of a service once for all streams of a kind. Each stream adds the other fields of the response. */
record EndpointEncoder(EndpointEncoder.Variant variant, EndpointPort port) implements Encoder {

    /** The variants of the protocol. */
    enum Variant {
        STATE_OF_THE_WORLD,
        DELTA
    }

    /** The endpoints of a service, and the start of their resource under its shortest name. */
    @SuppressWarnings("ArrayRecordComponent")
    record Encoded(ServiceName service, String version, byte[] start, EncodedMessage endpoints) implements LargeValue {

        @Override
        public int bytes() {
            return start.length + endpoints.length();
        }
    }

    /** The version of a list: clients that come back with it need not get the list again. */
    static String version(long epoch, long revision) {
        return epoch + "." + revision;
    }

    /** The epoch of a version; -1 if it is from another kind of server. */
    static long epochOf(String version) {
        Long epoch = Longs.tryParse(version.substring(0, Math.max(0, version.indexOf('.'))));
        return epoch == null ? -1 : epoch;
    }

    @Override
    public PushProtocol protocol() {
        return PushProtocol.XDS;
    }

    @Override
    public Object full(ServiceSnapshot snapshot, View view) {
        EncodedMessage endpoints = EndpointList.of(snapshot, port);
        String version = version(snapshot.epoch(), snapshot.revision());
        return new Encoded(
                snapshot.service(),
                version,
                start(ResourceNames.of(snapshot.service()), version, endpoints),
                endpoints);
    }

    /** A response with a list once for each name, after the other fields. The endpoints are not copied. */
    EncodedMessage response(byte[] head, Encoded list, Collection<String> names) {
        if (names.size() == 1 && names.contains(ResourceNames.of(list.service()))) {
            return list.endpoints().withPlainHead(Bytes.concat(head, list.start()));
        }
        List<EncodedMessage> resources = names.stream()
                .map(name -> list.endpoints().withPlainHead(start(name, list.version(), list.endpoints())))
                .toList();
        return EncodedMessage.streamed(
                        Iterables.concat(Lists.transform(resources, EncodedMessage::pieces)),
                        resources.stream().mapToLong(EncodedMessage::length).sum())
                .withPlainHead(head);
    }

    /** An element of the field {@code resources} up to its endpoints, which are last in each nested message. */
    private byte[] start(String name, String version, EncodedMessage endpoints) {
        byte[] assignment =
                ClusterLoadAssignment.newBuilder().setClusterName(name).build().toByteArray();
        byte[] any = nest(
                Any.newBuilder().setTypeUrl(DiscoveryType.ENDPOINTS.url()),
                Any.VALUE_FIELD_NUMBER,
                assignment,
                endpoints);
        if (variant == Variant.STATE_OF_THE_WORLD) {
            return nest(DiscoveryResponse.newBuilder(), DiscoveryResponse.RESOURCES_FIELD_NUMBER, any, endpoints);
        }
        byte[] resource = nest(
                Resource.newBuilder().setName(name).setVersion(version),
                Resource.RESOURCE_FIELD_NUMBER,
                any,
                endpoints);
        return nest(
                DeltaDiscoveryResponse.newBuilder(),
                DeltaDiscoveryResponse.RESOURCES_FIELD_NUMBER,
                resource,
                endpoints);
    }

    /** The start of a message whose last field consists of {@code inner} and the endpoints. */
    private static byte[] nest(Message.Builder outer, int field, byte[] inner, EncodedMessage endpoints) {
        return Bytes.concat(
                outer.build().toByteArray(), EncodedMessage.fieldHead(field, inner.length + endpoints.length()), inner);
    }

    /** xDS always sends all endpoints of a service. */
    @Override
    public @Nullable Object diff(ServiceDiff diff) {
        return null;
    }
}
