// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.ConfigWrite;
import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.GetWriteWarningsRequest;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.LoginRequest;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RemoveOverrideRequest;
import io.roster.proto.v1.ResolveHeldRemovalsRequest;
import io.roster.proto.v1.SetHealthRequest;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls all gRPC methods without credentials and with too small a role. */
class RoutePermissionsTest {

    private static final ConfigKey CONFIG =
            ConfigKey.newBuilder().setDataId("limits").build();

    private static final InstanceKey INSTANCE =
            InstanceKey.newBuilder().setIp("10.0.0.1").setPort(80).build();

    private final SecuredServer server;

    RoutePermissionsTest(@TempDir Path folder) throws IOException {
        server = new SecuredServer(folder);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** The status that each method returns for a call about public/orders, by the method's name. */
    private Map<String, Status.Code> walk(Channel as) {
        Map<String, Status.Code> found = new TreeMap<>();
        server.methods()
                .forEach(method -> found.put(method.getMethodDescriptor().getFullMethodName(), outcome(as, method)));
        return found;
    }

    @SuppressWarnings("unchecked") // The messages are built for this method.
    private static Status.Code outcome(Channel as, ServerMethodDefinition<?, ?> definition) {
        MethodDescriptor<?, ?> served = definition.getMethodDescriptor();
        Descriptors.MethodDescriptor schema =
                ((ProtoMethodDescriptorSupplier) served.getSchemaDescriptor()).getMethodDescriptor();
        MethodDescriptor<Message, Message> method = MethodDescriptor.<Message, Message>newBuilder()
                .setType(served.getType())
                .setFullMethodName(served.getFullMethodName())
                .setRequestMarshaller(
                        ProtoUtils.marshaller((Message) DynamicMessage.getDefaultInstance(schema.getInputType())))
                .setResponseMarshaller(
                        ProtoUtils.marshaller((Message) DynamicMessage.getDefaultInstance(schema.getOutputType())))
                .build();
        try {
            Iterator<Message> answers = ClientCalls.blockingServerStreamingCall(
                    as,
                    method.toBuilder()
                            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                            .build(),
                    CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS),
                    request(schema.getInputType()));
            if (answers.hasNext()) {
                answers.next();
            }
            return Status.Code.OK;
        } catch (StatusRuntimeException failure) {
            return failure.getStatus().getCode();
        }
    }

    /** A valid request about the service public/orders and an instance of it, as far as the type has such fields. */
    private static Message request(Descriptors.Descriptor type) {
        if (type.equals(GetWriteWarningsRequest.getDescriptor())) {
            return GetWriteWarningsRequest.newBuilder()
                    .addWrites(ConfigWrite.newBuilder().setKey(CONFIG))
                    .build();
        }
        if (type.equals(SetOverrideRequest.getDescriptor())) {
            return SetOverrideRequest.newBuilder()
                    .setService(SecuredServer.ORDERS)
                    .setInstance(INSTANCE)
                    .setEnabled(true)
                    .build();
        }
        if (type.equals(RemoveOverrideRequest.getDescriptor())) {
            return RemoveOverrideRequest.newBuilder()
                    .setService(SecuredServer.ORDERS)
                    .setInstance(INSTANCE)
                    .build();
        }
        if (type.equals(SetHealthRequest.getDescriptor())) {
            return SetHealthRequest.newBuilder()
                    .setService(SecuredServer.ORDERS)
                    .setInstance(INSTANCE)
                    .build();
        }
        if (type.equals(ExplainRequest.getDescriptor())) {
            return ExplainRequest.newBuilder()
                    .setService(SecuredServer.ORDERS)
                    .setInstance(INSTANCE)
                    .build();
        }
        if (type.equals(ResolveHeldRemovalsRequest.getDescriptor())) {
            return ResolveHeldRemovalsRequest.newBuilder()
                    .setService(SecuredServer.ORDERS)
                    .setDecision(ResolveHeldRemovalsRequest.Decision.DECISION_KEEP)
                    .build();
        }
        if (type.equals(PublishConfigRequest.getDescriptor())) {
            return PublishConfigRequest.newBuilder()
                    .setKey(CONFIG)
                    .setContent("any")
                    .build();
        }
        if (type.equals(StartRolloutRequest.getDescriptor())) {
            return StartRolloutRequest.newBuilder()
                    .setPublish((PublishConfigRequest) request(PublishConfigRequest.getDescriptor()))
                    .build();
        }
        if (type.equals(WatchConfigsRequest.getDescriptor())) {
            return WatchConfigsRequest.newBuilder()
                    .addSelectors(ConfigSelector.newBuilder().setDataId(CONFIG.getDataId()))
                    .build();
        }
        DynamicMessage.Builder request = DynamicMessage.newBuilder(type);
        Descriptors.FieldDescriptor key = type.findFieldByName("key");
        if (key != null && key.getMessageType().equals(ConfigKey.getDescriptor())) {
            request.setField(key, CONFIG);
        }
        Descriptors.FieldDescriptor service = type.findFieldByName("service");
        if (service != null && service.getJavaType() == Descriptors.FieldDescriptor.JavaType.MESSAGE) {
            request.setField(service, SecuredServer.ORDERS);
        }
        return request.build();
    }

    private static final List<String> OPEN = List.of(
            "BiRequestStream/requestBiStream",
            "Request/request",
            "grpc.health.v1.Health/Check",
            "grpc.health.v1.Health/List",
            "grpc.health.v1.Health/Watch");

    /** These methods check each command, or leave out what the caller may not read. */
    private static final List<String> JUDGED_INSIDE = List.of(
            "envoy.service.discovery.v3.AggregatedDiscoveryService/DeltaAggregatedResources",
            "envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources",
            "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo",
            "roster.v1.Config/CountListeners",
            "roster.v1.Config/Export",
            "roster.v1.Config/List",
            "roster.v1.Config/ListDeleted",
            "roster.v1.Config/ListQuotas",
            "roster.v1.Config/ListRollouts",
            "roster.v1.Config/Search",
            "roster.v1.Overview/GetTimeline",
            "roster.v1.Overview/ListProblems",
            "roster.v1.Registry/Connect",
            "roster.v1.Registry/ListServices",
            "roster.v1.Registry/Search",
            "roster.v1.Registry/WatchServices",
            "roster.v1.Secrets/ResealValue");

    @Test
    void withoutCredentialsOnlyHealthAndLoginAreOpen() {
        Map<String, Status.Code> found = walk(server.channel());
        assertThat(found).hasSizeGreaterThan(25);
        // These logins are open, but this server has no provider.
        assertThat(found.remove("roster.v1.Auth/StartDeviceLogin")).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(found.remove("roster.v1.Auth/PollDeviceLogin")).isEqualTo(Status.Code.FAILED_PRECONDITION);
        found.keySet().removeAll(OPEN);
        assertThat(found).allSatisfy((method, code) -> assertThat(code).isEqualTo(Status.Code.UNAUTHENTICATED));
    }

    @Test
    @Tag("security")
    void anonymousGrantsOpenOnlyTheCallsOfClients() throws IOException {
        Map<String, Status.Code> before = walk(server.channel());
        server.replaceUsers(new UsersText().anonymous("write *"));

        assertThat(Maps.difference(before, walk(server.channel()))
                        .entriesDiffering()
                        .keySet())
                .map(method -> method.substring(method.lastIndexOf('.') + 1))
                .containsExactlyInAnyOrder(
                        "AggregatedDiscoveryService/DeltaAggregatedResources",
                        "AggregatedDiscoveryService/StreamAggregatedResources",
                        "Config/Acknowledge",
                        "Config/Delete",
                        "Config/Get",
                        "Config/Publish",
                        "Config/Watch",
                        "Registry/Connect",
                        "Registry/DeregisterInstance",
                        "Registry/GetService",
                        "Registry/Heartbeat",
                        "Registry/ListInstances",
                        "Registry/ListServices",
                        "Registry/RegisterInstance",
                        "Registry/Watch",
                        "Registry/WatchServices");
        unknownCredentialsAreRefused();
    }

    @Test
    void unknownCredentialsAreRefused() {
        for (String authorization : List.of(
                "Bearer ",
                "Bearer x",
                "Bearer " + ApiToken.random().secret(),
                "Basic YWxpY2U6c2VjcmV0",
                server.operator.secret(),
                "Bearer a.b.c")) {
            Map<String, Status.Code> found = walk(server.bearing(authorization));
            // These methods do not check credentials.
            found.keySet()
                    .removeIf(method -> method.startsWith("grpc.health.") || method.startsWith("roster.v1.Auth/"));
            assertThat(found).allSatisfy((method, code) -> assertThat(code).isEqualTo(Status.Code.UNAUTHENTICATED));
        }
    }

    @Test
    void grantsForAnotherNamespaceAreNotEnough() {
        for (ApiToken token : List.of(server.outsider, server.partly)) {
            Map<String, Status.Code> found = walk(server.as(token));
            found.keySet().removeAll(OPEN);
            found.keySet().removeAll(JUDGED_INSIDE);
            found.keySet().removeIf(method -> method.startsWith("roster.v1.Auth/"));
            assertThat(found).allSatisfy((method, code) -> assertThat(code).isEqualTo(Status.Code.PERMISSION_DENIED));
        }
    }

    @Test
    void readersMayOnlyReadAndWritersMayNotOperate() {
        List<String> reads = List.of(
                "roster.v1.Config/Acknowledge",
                "roster.v1.Config/Get",
                "roster.v1.Config/GetWriteWarnings",
                "roster.v1.Config/History",
                "roster.v1.Config/Watch",
                "roster.v1.Dependencies/GetDependencies",
                "roster.v1.Overview/ListInstancePage",
                "roster.v1.Overview/ListServiceConfigs",
                "roster.v1.Registry/GetService",
                "roster.v1.Registry/ListInstances",
                "roster.v1.Registry/Watch");
        List<String> writes = List.of(
                "roster.v1.Config/Apply",
                "roster.v1.Config/Delete",
                "roster.v1.Config/GetDelivery",
                "roster.v1.Config/Import",
                "roster.v1.Config/ListListeners",
                "roster.v1.Config/Publish",
                "roster.v1.Config/Rollback",
                "roster.v1.Overview/ListReachedServices",
                "roster.v1.Secrets/Seal",
                "roster.v1.Registry/RegisterInstance",
                "roster.v1.Registry/DeregisterInstance",
                "roster.v1.Registry/Heartbeat");
        for (ApiToken token : List.of(server.reader, server.writer)) {
            Map<String, Status.Code> found = walk(server.as(token));
            found.keySet().removeAll(OPEN);
            found.keySet().removeAll(JUDGED_INSIDE);
            found.keySet().removeIf(method -> method.startsWith("roster.v1.Auth/"));
            List<String> let = new ArrayList<>(reads);
            if (token.equals(server.writer)) {
                let.addAll(writes);
            }
            assertThat(found.keySet()).containsAll(let);
            found.forEach((method, code) -> {
                if (let.contains(method)) {
                    assertThat(code).as(method).isNotIn(Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED);
                } else {
                    assertThat(code).as(method).isEqualTo(Status.Code.PERMISSION_DENIED);
                }
            });
        }
    }

    @Test
    void operatorsMayCallEverything() {
        assertThat(walk(server.as(server.operator)).values())
                .doesNotContain(Status.Code.PERMISSION_DENIED)
                .satisfies(codes -> assertThat(codes.stream().filter(Status.Code.UNAUTHENTICATED::equals))
                        .as("login and change of a password without a user name, and logout without a token")
                        .hasSize(3));
    }

    @Test
    void aLoginTokenHasThePermissionsOfItsUser() {
        String token = ClientCalls.blockingUnaryCall(
                        server.channel(),
                        AuthGrpc.getLoginMethod(),
                        CallOptions.DEFAULT,
                        LoginRequest.newBuilder()
                                .setUser("deployer")
                                .setPassword("secret")
                                .build())
                .getAccessToken();
        assertThat(walk(server.bearing("bearer " + token)).values()).doesNotContain(Status.Code.PERMISSION_DENIED);
    }
}
