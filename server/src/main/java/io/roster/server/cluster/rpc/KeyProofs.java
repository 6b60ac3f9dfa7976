// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.roster.proto.xds.Listener;
import io.roster.server.transport.grpc.PeerAddress;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Both sides of each call between members prove in its headers that they have the {@link ClusterKey}.
 *
 * <pre>
 *   call:    run, nonce, sign("call", called member, run)
 *   answer:  run,        sign("answer", called member, nonce)
 * </pre>
 *
 * <p>The run is a random text that the called server chooses at its start; the nonce is new in each call. So a program that listens
 * on the port of an ended member learns nothing that it could use later, and no clock is needed. A caller that does not know the run
 * yet gets UNAUTHENTICATED with the run, and repeats its call. A caller without the key gets PERMISSION_DENIED. Thread: any.
 */
public final class KeyProofs implements ServerInterceptor {

    private static final Logger log = LoggerFactory.getLogger(KeyProofs.class);

    private static final Metadata.Key<String> RUN = Metadata.Key.of("roster-run", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> NONCE = Metadata.Key.of("roster-nonce", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> PROOF = Metadata.Key.of("roster-proof", Metadata.ASCII_STRING_MARSHALLER);

    private final ClusterKey key;
    private final String self;
    private final String run = UUID.randomUUID().toString();
    private final AtomicLong refusals = new AtomicLong();

    /**
     * @param self the name of this server among the members
     */
    public KeyProofs(ClusterKey key, String self) {
        this.key = key;
        this.self = self;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Metadata answer = new Metadata();
        answer.put(RUN, run);
        // Fixed text: members of all releases sign it.
        answer.put(PROOF, key.sign("answer " + self + ' ' + headers.get(NONCE)));
        Status status = key.isRequired() ? check(call, headers) : Status.OK;
        if (!status.isOk()) {
            call.close(status, answer);
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata sent) {
                        sent.merge(answer);
                        super.sendHeaders(sent);
                    }
                },
                headers);
    }

    private Status check(ServerCall<?, ?> call, Metadata headers) {
        if (key.isSignature(headers.get(PROOF), "call " + self + ' ' + headers.get(RUN))) {
            return run.equals(headers.get(RUN))
                    ? Status.OK
                    : Status.UNAUTHENTICATED.withDescription(self + " has started and needs a new proof of token.key");
        }
        long count = refusals.incrementAndGet();
        // Only the 1st, 2nd, 4th, 8th and so on: a caller must not fill the log.
        if (Long.bitCount(count) == 1) {
            log.warn(
                    "{} was rejected on the cluster port: it does not have the token.key of the members"
                            + " (rejected calls so far: {})",
                    PeerAddress.of(call.getAttributes()).address(),
                    count);
        }
        return Status.PERMISSION_DENIED.withDescription(
                self + " accepts only servers with the token.key of the cluster");
    }

    /** For all calls of this server to a member. */
    ClientInterceptor callsTo(String member) {
        return new Calls(member);
    }

    /** Adds a proof to the calls to one member. */
    private final class Calls implements ClientInterceptor {

        private final String member;
        private volatile String runOfMember = "unknown";

        Calls(String member) {
            this.member = member;
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    Answer<R> answer = new Answer<>(listener);
                    String known = runOfMember;
                    headers.put(RUN, known);
                    headers.put(NONCE, answer.nonce);
                    headers.put(PROOF, key.sign("call " + member + ' ' + known));
                    super.start(answer, headers);
                }
            };
        }

        /** Checks the proof of the member. */
        private final class Answer<R> extends SimpleForwardingClientCallListener<R> {

            private final String nonce = UUID.randomUUID().toString();
            private boolean isProved;

            Answer(ClientCall.Listener<R> listener) {
                super(listener);
            }

            @Override
            public void onHeaders(Metadata headers) {
                read(headers);
                key.onAnswer(member, isProved);
                super.onHeaders(headers);
            }

            @Override
            public void onMessage(R message) {
                if (isStranger()) {
                    // gRPC cancels a call whose listener throws.
                    throw refusal().asRuntimeException();
                }
                super.onMessage(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                read(trailers);
                // A stranger must not make this server believe that its own key is wrong.
                boolean isFalse = status.getCode() == Status.Code.PERMISSION_DENIED && isStranger();
                super.onClose(isFalse ? refusal() : status, trailers);
            }

            private void read(Metadata answer) {
                String named = answer.get(RUN);
                // Fixed text: members of all releases sign it.
                if (named != null && key.isSignature(answer.get(PROOF), "answer " + member + ' ' + nonce)) {
                    isProved = true;
                    runOfMember = named;
                }
            }

            private boolean isStranger() {
                return !isProved && key.isRequired();
            }

            private Status refusal() {
                return Status.UNAVAILABLE.withDescription(
                        "the server at " + member + " does not have the token.key of the cluster");
            }
        }
    }
}
