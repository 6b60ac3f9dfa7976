// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Deregister;
import io.roster.proto.v1.Have;
import io.roster.proto.v1.Heartbeat;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.Query;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.Subscribe;
import io.roster.proto.v1.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Roster's native protocol: all messages of a client use one Connect stream. */
public final class NativeProtocol implements WireProtocol {

    private final Security security;
    private final long gracePeriodMs;
    private final String namespace;

    /** Clients without a grace period: the server removes their registrations as soon as a connection ends. */
    public NativeProtocol(Security security) {
        this(security, 0);
    }

    public NativeProtocol(Security security, long gracePeriodMs) {
        this(security, gracePeriodMs, "");
    }

    /** @param namespace that of the services; empty for the default one */
    public NativeProtocol(Security security, long gracePeriodMs, String namespace) {
        this.namespace = namespace;
        this.security = security;
        this.gracePeriodMs = gracePeriodMs;
    }

    @Override
    public String name() {
        return "native";
    }

    @Override
    public int portOffset() {
        return GRPC_OFFSET;
    }

    @Override
    public int depth() {
        return MAX_SLOTS;
    }

    @Override
    public boolean hasSlots() {
        return true;
    }

    @Override
    public boolean hasPushes() {
        return true;
    }

    @Override
    public boolean hasDiffs() {
        return true;
    }

    @Override
    public ClientTransport connect(ConnectionFactory factory, TransportListener listener) {
        return new NativeTransport(factory.connection(security), listener).start(security.headers());
    }

    @Override
    public int kindOf(byte[] request) {
        return NativeFrame.kindOf(request);
    }

    @Override
    public byte[] hello(Lifetime lifetime) {
        ClientKind kind =
                lifetime == Lifetime.CONNECTION ? ClientKind.CLIENT_KIND_CONNECTION : ClientKind.CLIENT_KIND_IP_PORT;
        return request()
                .setHello(Hello.newBuilder()
                        .setProtocolVersion(1)
                        .setClientKind(kind)
                        .setNamespace(namespace)
                        .setGracePeriodMs(lifetime == Lifetime.CONNECTION ? gracePeriodMs : 0)
                        .setApp("roster-bench")
                        .setAcceptsParts(true))
                .build()
                .toByteArray();
    }

    @Override
    public byte[] confirmingHello() {
        return request()
                .setHello(Hello.newBuilder()
                        .setProtocolVersion(1)
                        .setClientKind(ClientKind.CLIENT_KIND_CONNECTION)
                        .setSendsReceipts(true))
                .build()
                .toByteArray();
    }

    @Override
    public byte[] register(String service, Address instance, String version) {
        return registration(service, List.of(instance), version);
    }

    @Override
    public List<byte[]> registerAll(String service, List<Address> instances, String version) {
        return List.of(registration(service, instances, version));
    }

    private static byte[] registration(String service, List<Address> instances, String version) {
        Register.Builder register = Register.newBuilder().setService(service(service));
        for (Address instance : instances) {
            register.addInstances(Instance.newBuilder()
                    .setIp(instance.ip())
                    .setPort(instance.port())
                    .putMetadata(Listed.VERSION, version));
        }
        return request().setRegister(register).build().toByteArray();
    }

    @Override
    public boolean hasDurableWrites() {
        return true;
    }

    @Override
    public byte[] publish(String name, String content) {
        return NativeTransport.publishing(PublishConfigRequest.newBuilder()
                .setKey(ConfigKey.newBuilder().setDataId(name))
                .setContent(content)
                .build());
    }

    @Override
    public byte[] registerPersistent(String service, Address instance, String version) {
        return request()
                .setRegister(Register.newBuilder()
                        .setService(service(service))
                        .addInstances(Instance.newBuilder()
                                .setIp(instance.ip())
                                .setPort(instance.port())
                                .setEphemeral(false)
                                .putMetadata(Listed.CHECK, "none")
                                .putMetadata(Listed.VERSION, version)))
                .build()
                .toByteArray();
    }

    /** A request that registers an instance on this machine with a health check; instances differ by their clusters. */
    public static byte[] registerChecked(String service, int port, String cluster, String check) {
        return request()
                .setRegister(Register.newBuilder()
                        .setService(service(service))
                        .addInstances(Instance.newBuilder()
                                .setIp("127.0.0.1")
                                .setPort(port)
                                .setCluster(cluster)
                                .putMetadata(Listed.CHECK, check)))
                .build()
                .toByteArray();
    }

    @Override
    public byte[] deregister(String service, Address instance) {
        return request()
                .setDeregister(Deregister.newBuilder()
                        .setService(service(service))
                        .addInstances(
                                InstanceKey.newBuilder().setIp(instance.ip()).setPort(instance.port())))
                .build()
                .toByteArray();
    }

    @Override
    public byte[] heartbeat(String service, Address instance) {
        return request().setHeartbeat(Heartbeat.getDefaultInstance()).build().toByteArray();
    }

    @Override
    public byte[] subscribe(String service) {
        return request()
                .setSubscribe(Subscribe.newBuilder().setService(service(service)))
                .build()
                .toByteArray();
    }

    /** A subscription that prefers the instances of a version. */
    public static byte[] subscribePreferring(String service, String version) {
        View.Builder view =
                View.newBuilder().putMetadata(Listed.VERSION, version).setPreferMetadata(true);
        return request()
                .setSubscribe(
                        Subscribe.newBuilder().setService(service(service)).setView(view))
                .build()
                .toByteArray();
    }

    @Override
    public byte[] resume(String service, long epoch, long revision) {
        return request()
                .setSubscribe(Subscribe.newBuilder()
                        .setService(service(service))
                        .setHave(Have.newBuilder().setEpoch(epoch).setRevision(revision)))
                .build()
                .toByteArray();
    }

    @Override
    public byte[] query(String service) {
        return request()
                .setQuery(Query.newBuilder().setService(service(service)))
                .build()
                .toByteArray();
    }

    @Override
    public boolean isSuccess(byte[] reply) {
        return NativeFrame.codeOf(reply) == 1;
    }

    @Override
    public String describe(byte[] reply) {
        Reply parsed = parse(reply).getReply();
        return parsed.getCode().name().substring("CODE_".length()) + ": " + parsed.getMessage();
    }

    @Override
    public long revision(byte[] reply) {
        return parse(reply).getReply().getRevision();
    }

    @Override
    public @Nullable ListUpdate decodeList(byte[] message) {
        return NativeListDecoder.of(parse(message));
    }

    private static ServerMessage parse(byte[] message) {
        try {
            return ServerMessage.parseFrom(Gzip.unpack(message));
        } catch (InvalidProtocolBufferException failure) {
            throw new IllegalArgumentException(
                    "message of " + message.length + " bytes: invalid ServerMessage", failure);
        }
    }

    /**
     * A request whose first field is the request id. The transport overwrites the id with the slot when it sends the
     * request.
     */
    private static ClientMessage.Builder request() {
        return ClientMessage.newBuilder().setRequestId(1);
    }

    private static ServiceRef service(String name) {
        return ServiceRef.newBuilder().setName(name).build();
    }
}
