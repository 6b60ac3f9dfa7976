// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import com.google.common.primitives.Longs;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import io.roster.server.cluster.member.Member;
import io.roster.server.core.model.IpNetwork;
import io.roster.server.transport.grpc.PeerAddress;
import java.net.InetAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets members learn from each other's calls where they are: a restarted pod calls the others before DNS has its new address.
 * Thread: any.
 */
final class CallerAddresses implements ClientInterceptor, ServerInterceptor {
    /** The start of the caller, its name and, unless it listens on all its addresses, that address. */
    private static final Metadata.Key<String> CALLER =
            Metadata.Key.of("roster-caller", Metadata.ASCII_STRING_MARSHALLER);

    private final Member self;
    private final Map<String, GrpcTransport> transports = new ConcurrentHashMap<>();
    private volatile ClientInterceptor header = MetadataUtils.newAttachHeadersInterceptor(new Metadata());

    /** One run of a member. */
    record Run(long startMs, String address) {}

    CallerAddresses(Member self) {
        this.self = self;
    }

    /**
     * The cluster port listens on this address from now on.
     *
     * @param startMs distinguishes this run from the server's earlier ones
     */
    void onBound(InetAddress address, long startMs) {
        String own = startMs + " " + self.name();
        Metadata headers = new Metadata();
        headers.put(CALLER, address.isAnyLocalAddress() ? own : own + ' ' + address.getHostAddress());
        header = MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** The member that makes a call; empty if the call does not say it. */
    static String name(Metadata headers) {
        String[] words = words(headers);
        return words.length < 2 ? "" : words[1];
    }

    private static String[] words(Metadata headers) {
        return Objects.requireNonNullElse(headers.get(CALLER), "").split(" ", 3);
    }

    void add(Member member, GrpcTransport transport) {
        transports.put(member.name(), transport);
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return header.interceptCall(method, options, next);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String[] words = words(headers);
        GrpcTransport transport = words.length < 2 ? null : transports.get(words[1]);
        Long startMs = Longs.tryParse(words[0]);
        String address = words.length == 3
                ? words[2]
                : PeerAddress.of(call.getAttributes()).host();
        if (transport != null && startMs != null && IpNetwork.literal(address) != null) {
            transport.onCall(new Run(startMs, address));
        }
        return next.startCall(call, headers);
    }
}
