// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.roster.proto.v1.AckLevel;
import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.Member;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.ServiceSummary;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Single calls to one server of a cluster: each says what this server knows. Thread: any. */
public final class MemberCalls implements AutoCloseable {

    private final ManagedChannel channel;

    /**
     * @param port the gRPC port of the server
     */
    public MemberCalls(int port) {
        this.channel = Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build();
    }

    private RegistryGrpc.RegistryBlockingStub registry() {
        return RegistryGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(Timeouts.EVENT.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static ServiceRef ref(String service) {
        return ServiceRef.newBuilder().setName(service).build();
    }

    /** Registers an instance that ends when it gets no heartbeats. */
    void register(String service, String ip, AckLevel level) {
        register(service, Instance.newBuilder().setIp(ip), level);
    }

    /** Registers an instance that ends when it gets no heartbeats for this time. */
    void register(String service, String ip, Duration timeout, AckLevel level) {
        String ms = Long.toString(timeout.toMillis());
        register(
                service,
                Instance.newBuilder()
                        .setIp(ip)
                        .putMetadata("preserved.heart.beat.timeout", ms)
                        .putMetadata("preserved.ip.delete.timeout", ms),
                level);
    }

    void register(String service, Instance.Builder instance, AckLevel level) {
        var unused = registry()
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(ref(service))
                        .setInstance(instance.setPort(80))
                        .setAckLevel(level)
                        .build());
    }

    /** Removes an instance. */
    void deregister(String service, String ip, AckLevel level) {
        var unused = registry()
                .deregisterInstance(DeregisterInstanceRequest.newBuilder()
                        .setService(ref(service))
                        .setInstance(InstanceKey.newBuilder().setIp(ip).setPort(80))
                        .setAckLevel(level)
                        .build());
    }

    /** The addresses in the list of a service. */
    Set<String> addresses(String service) {
        Set<String> addresses = new TreeSet<>();
        registry()
                .listInstances(ListInstancesRequest.newBuilder()
                        .setService(ref(service))
                        .build())
                .getInstancesList()
                .forEach(instance -> addresses.add(instance.getIp()));
        return addresses;
    }

    /** The service without its instances. */
    ServiceSummary service(String service) {
        return registry()
                .getService(
                        GetServiceRequest.newBuilder().setService(ref(service)).build());
    }

    /** The calls of operators; they do not wait for their answers. */
    OperatorGrpc.OperatorFutureStub operator() {
        return OperatorGrpc.newFutureStub(channel).withDeadlineAfter(Timeouts.EVENT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The servers of the cluster, as this server sees them. */
    List<Member> members() {
        return OperatorGrpc.newBlockingStub(channel)
                .withDeadlineAfter(Timeouts.EVENT.toMillis(), TimeUnit.MILLISECONDS)
                .listMembers(ListMembersRequest.getDefaultInstance())
                .getMembersList();
    }

    /** Whether the server is connected to all others and knows their registrations. */
    public boolean isConnectedToAll() {
        return members().stream()
                .allMatch(member -> member.getState() == Member.State.STATE_SELF
                        || member.getState() == Member.State.STATE_CONNECTED);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
