// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.v1.ClientMessage;
import io.roster.server.admin.api.InstanceFields;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one stream that wait for its handshake or a catch-up. Flow control limits their number, and the budget
 * of the heap their size. Confined to the stream's loop.
 */
final class DeferredMessages {

    /** A message up to this size is always kept, so that a client can return to a server whose memory is full. */
    private static final int SMALL_BYTES = 1_024;

    private final Budget.Reservation memory;
    private final Queue<Supplier<InboundMessage>> messages = new ArrayDeque<>();

    DeferredMessages(Budget.Reservation memory) {
        this.memory = memory;
    }

    /** Adds a message. If there is no room for it, only its rejection waits, so that the replies keep their order. */
    void add(InboundMessage message) {
        try {
            messages.add(kept(message));
        } catch (RegistryException full) {
            InboundMessage rejected = new InboundMessage.Malformed(message.requestId(), full);
            messages.add(() -> rejected);
        }
    }

    private Supplier<InboundMessage> kept(InboundMessage message) {
        if (message instanceof InboundMessage.Decoded decoded) {
            // Parsed, it can be fifty times as large.
            charge(decoded.message().getSerializedSize());
            ByteString bytes = decoded.message().toByteString();
            return () -> parse(bytes);
        }
        if (message instanceof InboundMessage.RegisterFields register) {
            charge(bytes(register));
        }
        return () -> message;
    }

    private void charge(long bytes) {
        memory.add(bytes > SMALL_BYTES ? bytes : 0);
    }

    private static InboundMessage parse(ByteString bytes) {
        try {
            return InboundMessage.of(ClientMessage.parseFrom(bytes));
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static long bytes(InboundMessage.RegisterFields register) {
        long bytes = Budget.bytes(register.namespace(), register.group(), register.name());
        for (InstanceFields each : register.instances()) {
            bytes += Budget.bytes(each.ip(), each.cluster()) + MemoryLimits.of(each.metadata());
        }
        return bytes;
    }

    /** Removes the oldest message; null if there is none. */
    @Nullable
    InboundMessage poll() {
        return messages.isEmpty() ? null : messages.remove().get();
    }

    /** Releases the memory. */
    void end() {
        messages.clear();
        memory.end();
    }
}
