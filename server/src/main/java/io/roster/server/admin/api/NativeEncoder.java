// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import static io.roster.proto.v1.ListState.LIST_STATE_INCOMPLETE;
import static io.roster.proto.v1.ListState.LIST_STATE_STALE;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import io.roster.proto.v1.Diff;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.Snapshot;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.LargeValue;
import io.roster.server.core.model.ListState;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceDiff;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.push.Encoder;
import io.roster.server.push.PushProtocol;
import io.roster.server.transport.ResponseSize;
import io.roster.server.transport.grpc.EncodedMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes lists and differences for the native protocol. A list is encoded once, up to
 * {@link ResponseSize#SHARED_BYTES}; pushes, replies to queries and
 * unary responses share the bytes. A list of more than {@value #PART_BYTES} bytes is split into several messages for clients
 * that accept parts, because clients limit the size of a message. Stateless; thread: any.
 */
public final class NativeEncoder implements Encoder {

    /** For clients that join the parts of a long list. */
    private static final NativeEncoder IN_PARTS = new NativeEncoder(true);

    /** For other clients: each list is one message. */
    private static final NativeEncoder WHOLE = new NativeEncoder(false);

    /** The size at which a part of a list ends. The smallest limit of clients is 4 MiB. */
    private static final int PART_BYTES = 1 << 20;

    private static final byte[] NONE = new byte[0];

    private final boolean inParts;

    private NativeEncoder(boolean inParts) {
        this.inParts = inParts;
    }

    /** The encoder for a client that joins the parts of a long list, or that does not. */
    public static NativeEncoder of(boolean acceptsParts) {
        return acceptsParts ? IN_PARTS : WHOLE;
    }

    @Override
    public PushProtocol protocol() {
        return PushProtocol.ROSTER;
    }

    /** The key of an encoded list in the cache of its snapshot. */
    private record ListKey(View view, boolean inParts) {}

    /** An encoded list: one Snapshot message, or several parts. */
    private record EncodedList(List<EncodedMessage> parts) implements LargeValue {

        @Override
        public int bytes() {
            return parts.stream().mapToInt(EncodedMessage::length).sum();
        }

        /** One message for each part, linked. */
        EncodedMessage messages(UnaryOperator<EncodedMessage> message) {
            EncodedMessage next = null;
            for (int i = parts.size() - 1; i >= 0; i--) {
                next = message.apply(parts.get(i)).followedBy(next);
            }
            return Objects.requireNonNull(next);
        }
    }

    @Override
    public EncodedMessage full(ServiceSnapshot snapshot, View view) {
        return encodedList(snapshot, view, inParts)
                .messages(part ->
                        part.withHead(EncodedMessage.fieldHead(ServerMessage.SNAPSHOT_FIELD_NUMBER, part.length())));
    }

    @Override
    public EncodedMessage incomplete(ServiceSnapshot snapshot, View view, List<InstanceKey> removed) {
        byte[] fields = withRemoved(Snapshot.newBuilder().setStartupGrace(true), removed);
        return encodedList(snapshot, view, inParts)
                .messages(part -> part.withHead(Bytes.concat(
                        EncodedMessage.fieldHead(ServerMessage.SNAPSHOT_FIELD_NUMBER, fields.length + part.length()),
                        fields)));
    }

    /** The fields of a Snapshot that have its state. They precede the shared bytes of the list. */
    private static byte[] stateFields(ListState state, List<InstanceKey> removed) {
        return switch (state) {
            case COMPLETE -> NONE;
            case INCOMPLETE -> withRemoved(Snapshot.newBuilder().setState(LIST_STATE_INCOMPLETE), removed);
            case STALE ->
                Snapshot.newBuilder().setState(LIST_STATE_STALE).build().toByteArray();
        };
    }

    private static byte[] withRemoved(Snapshot.Builder fields, List<InstanceKey> removed) {
        return fields.addAllRemoved(Lists.transform(removed, NativeEncoder::key))
                .build()
                .toByteArray();
    }

    /** A difference that is longer than a part of a list is replaced by the list. */
    @Override
    public @Nullable EncodedMessage diff(ServiceDiff change) {
        SelectedInstances listing = change.to().select(change.view());
        Diff.Builder diff = Diff.newBuilder()
                .setService(ref(change.to().service()))
                .setEpoch(change.to().epoch())
                .setFromRevision(change.fromRevision())
                .setToRevision(change.to().revision())
                .setDigest(listing.digest())
                .setProtected(listing.isProtected())
                .setSelfPreservation(change.to().isSelfPreserving());
        if (!change.view().isAll()) {
            diff.setView(view(change.view()));
        }
        long bytes = 0;
        for (Instance instance : change.upserted()) {
            io.roster.proto.v1.Instance message = instance(instance);
            bytes += message.getSerializedSize();
            if (bytes > PART_BYTES) {
                return null;
            }
            diff.addUpserted(message);
        }
        change.removed().forEach(key -> diff.addRemoved(key(key)));
        ServerMessage message = ServerMessage.newBuilder().setDiff(diff).build();
        return message.getSerializedSize() > PART_BYTES ? null : EncodedMessage.shared(message.toByteArray());
    }

    /** A list as the response to a unary call. */
    public static EncodedMessage list(ServiceSnapshot snapshot, View view, ListState state, List<InstanceKey> removed) {
        EncodedMessage list = encodedList(snapshot, view, false).parts().get(0);
        return state == ListState.COMPLETE ? list : list.withPlainHead(stateFields(state, removed));
    }

    /**
     * The reply to a successful request. It is by far the most frequent message, so it is encoded without a message
     * object.
     */
    public static EncodedMessage ok(long requestId, long revision) {
        return new EncodedMessage(replyHead(requestId, revision, 0, 0), NONE);
    }

    /** A list as the reply to a query on a stream. */
    public EncodedMessage reply(
            long requestId, ServiceSnapshot snapshot, View view, ListState state, List<InstanceKey> removed) {
        byte[] fields = stateFields(state, removed);
        return encodedList(snapshot, view, inParts).messages(part -> {
            int length = fields.length + part.length();
            int listHead = CodedOutputStream.computeTagSize(Reply.SNAPSHOT_FIELD_NUMBER)
                    + CodedOutputStream.computeUInt32SizeNoTag(length);
            return part.withPlainHead(
                    Bytes.concat(replyHead(requestId, snapshot.revision(), listHead, length), fields));
        });
    }

    /**
     * The bytes of an OK reply up to its list.
     *
     * @param listHead the length of the list's tag and length prefix, or 0 for a reply without a list
     */
    private static byte[] replyHead(long requestId, long revision, int listHead, int listLength) {
        int own = CodedOutputStream.computeUInt64Size(Reply.REQUEST_ID_FIELD_NUMBER, requestId)
                + CodedOutputStream.computeEnumSize(Reply.CODE_FIELD_NUMBER, Reply.Code.CODE_OK_VALUE)
                + CodedOutputStream.computeUInt64Size(Reply.REVISION_FIELD_NUMBER, revision);
        int length = own + listHead + listLength;
        byte[] head = new byte
                [CodedOutputStream.computeTagSize(ServerMessage.REPLY_FIELD_NUMBER)
                        + CodedOutputStream.computeUInt32SizeNoTag(length)
                        + own
                        + listHead];
        try {
            CodedOutputStream output = CodedOutputStream.newInstance(head);
            output.writeTag(ServerMessage.REPLY_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            output.writeUInt32NoTag(length);
            output.writeUInt64(Reply.REQUEST_ID_FIELD_NUMBER, requestId);
            output.writeEnum(Reply.CODE_FIELD_NUMBER, Reply.Code.CODE_OK_VALUE);
            output.writeUInt64(Reply.REVISION_FIELD_NUMBER, revision);
            if (listHead > 0) {
                output.writeTag(Reply.SNAPSHOT_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
                output.writeUInt32NoTag(listLength);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return head;
    }

    private static EncodedList encodedList(ServiceSnapshot snapshot, View view, boolean inParts) {
        EncodedList list =
                snapshot.derived(view).get(new ListKey(view, true), () -> encode(snapshot, view, PART_BYTES));
        return inParts || list.parts().size() == 1
                ? list
                : snapshot.derived(view).get(new ListKey(view, false), () -> encode(snapshot, view, Integer.MAX_VALUE));
    }

    private static EncodedList encode(ServiceSnapshot snapshot, View view, int partBytes) {
        SelectedInstances listing = snapshot.select(view);
        List<Instance> instances = listing.instances();
        Snapshot.Builder fields = start(snapshot, view, listing);
        List<EncodedMessage> parts = new ArrayList<>(1);
        long total = 0;
        int next = 0;
        do {
            int first = next;
            long bytes = 0;
            List<byte[]> kept = new ArrayList<>();
            for (; next < instances.size(); next++) {
                byte[] element = element(instances.get(next));
                if (next > first && bytes + element.length > partBytes) {
                    break;
                }
                bytes += element.length;
                total += element.length;
                if (total <= ResponseSize.SHARED_BYTES) {
                    kept.add(element);
                }
            }
            byte[] head = fields.setMore(next < instances.size()).build().toByteArray();
            if (total <= ResponseSize.SHARED_BYTES) {
                kept.add(0, head);
                parts.add(EncodedMessage.shared(Bytes.concat(kept.toArray(byte[][]::new))));
            } else {
                List<byte[]> elements = Lists.transform(instances.subList(first, next), NativeEncoder::element);
                parts.add(EncodedMessage.streamed(Iterables.concat(List.of(head), elements), head.length + bytes));
            }
        } while (next < instances.size());
        return new EncodedList(List.copyOf(parts));
    }

    /** An instance as an element of the repeated field of a Snapshot. */
    private static byte[] element(Instance instance) {
        io.roster.proto.v1.Instance message = instance(instance);
        byte[] element = new byte[CodedOutputStream.computeMessageSize(Snapshot.INSTANCES_FIELD_NUMBER, message)];
        try {
            CodedOutputStream.newInstance(element).writeMessage(Snapshot.INSTANCES_FIELD_NUMBER, message);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return element;
    }

    private static Snapshot.Builder start(ServiceSnapshot snapshot, View view, SelectedInstances listing) {
        Snapshot.Builder message = Snapshot.newBuilder()
                .setService(ref(snapshot.service()))
                .setEpoch(snapshot.epoch())
                .setRevision(snapshot.revision())
                .setDigest(listing.digest())
                .setProtected(listing.isProtected())
                .setSelfPreservation(snapshot.isSelfPreserving());
        if (!view.isAll()) {
            message.setView(view(view));
        }
        return message;
    }

    public static ServiceRef ref(ServiceName name) {
        return ServiceRef.newBuilder()
                .setNamespace(name.namespace())
                .setGroup(name.group())
                .setName(name.name())
                .build();
    }

    public static io.roster.proto.v1.View view(View view) {
        return io.roster.proto.v1.View.newBuilder()
                .addAllClusters(view.clusters())
                .setHealthyOnly(view.healthyOnly())
                .putAllMetadata(view.metadata())
                .setPreferMetadata(view.prefersMetadata())
                .build();
    }

    public static io.roster.proto.v1.InstanceKey key(InstanceKey key) {
        return io.roster.proto.v1.InstanceKey.newBuilder()
                .setIp(key.ip())
                .setPort(key.port())
                .setCluster(key.cluster())
                .build();
    }

    public static io.roster.proto.v1.Instance instance(Instance instance) {
        return io.roster.proto.v1.Instance.newBuilder()
                .setIp(instance.key().ip())
                .setPort(instance.key().port())
                .setCluster(instance.key().cluster())
                .setWeight(instance.weight())
                .setEnabled(instance.isEnabled())
                .setHealthy(instance.isHealthy())
                .setEphemeral(!instance.isPersistent())
                .putAllMetadata(instance.metadata())
                .build();
    }
}
