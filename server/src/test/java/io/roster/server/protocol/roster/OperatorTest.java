// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.proto.v1.ClientKind.CLIENT_KIND_CONNECTION;
import static io.roster.proto.v1.ClientKind.CLIENT_KIND_IP_PORT;
import static io.roster.server.protocol.roster.ClientMessages.instance;
import static io.roster.server.protocol.roster.ClientMessages.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.proto.v1.Claim;
import io.roster.proto.v1.ClientDetail;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ClientSummary;
import io.roster.proto.v1.GetClientRequest;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.HeldRemovals;
import io.roster.proto.v1.ListAuditEventsRequest;
import io.roster.proto.v1.ListChange;
import io.roster.proto.v1.ListChangesRequest;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.ListClientsRequest;
import io.roster.proto.v1.ListClientsResponse;
import io.roster.proto.v1.ListHeldRemovalsRequest;
import io.roster.proto.v1.ListInstancesAtRequest;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.proto.v1.ListSubscribersRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RemoveOverrideRequest;
import io.roster.proto.v1.ResolveHeldRemovalsRequest;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.ServiceSummary;
import io.roster.proto.v1.SetLogLevelRequest;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.SetServiceRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queries and commands of an operator. */
class OperatorTest {

    private final NativeWireServer wire = new NativeWireServer();
    private final TestStream provider = wire.greets(CLIENT_KIND_CONNECTION);

    @AfterEach
    void close() {
        wire.close();
    }

    @Test
    void theServerIsSummarizedInNumbers() {
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        provider.requestOk(ClientMessages.subscribe("bills"));
        wire.node().advance(1_234);
        ServerSummary server = wire.call(OperatorGrpc.getGetServerMethod(), GetServerRequest.getDefaultInstance());
        assertThat(server.getServerId()).isEqualTo("server-1");
        assertThat(server.getUptimeMs()).isEqualTo(1_234);
        assertThat(server.getStreams()).isEqualTo(1);
        assertThat(server.getClients()).isEqualTo(1);
        assertThat(server.getServices()).isEqualTo(1);
        assertThat(server.getClaims()).isEqualTo(1);
        assertThat(server.getSubscriptions()).isEqualTo(1);
        assertThat(server.getLimitsMap()).containsEntry("port", "1");
    }

    @Test
    void clientsAreListedByKindInPages() {
        wire.greets(CLIENT_KIND_CONNECTION);
        wire.greets(CLIENT_KIND_IP_PORT).requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        assertThat(clients(ListClientsRequest.newBuilder()).getClientsCount()).isEqualTo(4);
        assertThat(clients(ListClientsRequest.newBuilder().setKind(CLIENT_KIND_IP_PORT))
                        .getClientsList())
                .extracting(ClientSummary::getClientId)
                .containsExactly("10.0.0.1:80#true");
        ListClientsResponse page = clients(ListClientsRequest.newBuilder().setPageSize(3));
        ListClientsResponse rest =
                clients(ListClientsRequest.newBuilder().setPageSize(3).setPageToken(page.getNextPageToken()));
        assertThat(page.getClientsCount()).isEqualTo(3);
        assertThat(rest.getClientsCount()).isEqualTo(1);
        assertThat(rest.getNextPageToken()).isEmpty();
    }

    @Test
    void aNamespaceListsOnlyItsProvidersAndSubscribers() throws Exception {
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        wire.greets(CLIENT_KIND_CONNECTION).requestOk(ClientMessages.subscribe("orders"));
        wire.greets(CLIENT_KIND_CONNECTION);
        ListClientsResponse page = clientsIn("public");
        assertThat(page.getClientsList())
                .hasSize(2)
                .allMatch(client -> client.getRegistrations() + client.getSubscriptions() == 1);
        assertThat(page.getNextPageToken()).isEmpty();
        assertThat(page.getFiltered()).isTrue();
        assertThat(clientsIn("test").getClientsList()).isEmpty();
        assertThat(clients(ListClientsRequest.newBuilder().setAllServers(true)).getFiltered())
                .isFalse();
    }

    @Test
    void aClientIsShownWithItsRegistrationsAndSubscriptions() {
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        provider.requestOk(ClientMessages.subscribe("bills"));
        String id = provider.received().get(0).getWelcome().getClientId();
        ClientDetail detail = wire.call(
                OperatorGrpc.getGetClientMethod(),
                GetClientRequest.newBuilder().setClientId(id).build());
        assertThat(detail.getClient().getRegistrations()).isEqualTo(1);
        assertThat(detail.getClient().getSubscriptions()).isEqualTo(1);
        assertThat(detail.getRegistrations(0).getInstance().getIp()).isEqualTo("10.0.0.1");
        assertThat(detail.getSubscriptions(0).getService().getName()).isEqualTo("bills");
        RejectedStream.by(
                () -> wire.call(
                        OperatorGrpc.getGetClientMethod(),
                        GetClientRequest.newBuilder().setClientId("x").build()),
                Status.Code.NOT_FOUND,
                "",
                "client x");
    }

    @Test
    void subscribersAreListedWithTheirSentRevision() {
        provider.requestOk(ClientMessages.subscribe("orders"));
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        var subscribers = wire.call(
                OperatorGrpc.getListSubscribersMethod(),
                ListSubscribersRequest.newBuilder()
                        .setService(ClientMessages.service("orders"))
                        .build());
        assertThat(subscribers.getRevision()).isEqualTo(1);
        assertThat(subscribers.getSubscribersList()).singleElement().satisfies(each -> {
            assertThat(each.getSentRevision()).isEqualTo(1);
            assertThat(each.getPending()).isFalse();
        });
    }

    @Test
    void allClaimsOfAServiceAreListedEvenHiddenOnes() {
        provider.requestOk(
                ClientMessages.register("orders", instance("10.0.0.1", 80).setEnabled(false)));
        wire.greets(CLIENT_KIND_IP_PORT).requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        wire.node().advance(16_000);
        List<Claim> claims = wire.call(
                        OperatorGrpc.getListClaimsMethod(),
                        ListClaimsRequest.newBuilder()
                                .setService(ClientMessages.service("orders"))
                                .build())
                .getClaimsList();
        assertThat(claims).hasSize(2);
        assertThat(claims.get(0).getNewest()).isTrue();
        assertThat(claims.get(0).getHeartbeatTimedOut()).isTrue();
        assertThat(claims.get(0).getSinceHeartbeatMs()).isEqualTo(16_000);
        assertThat(claims.get(1).getNewest()).isFalse();
        assertThat(claims.get(1).hasSinceHeartbeatMs()).isFalse();
        assertThat(claims.get(1).getInstance().getEnabled()).isFalse();
    }

    @Test
    void anOverrideCanBeSetChangedListedAndRemoved() {
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        io.roster.proto.v1.InstanceOverride set = wire.call(
                OperatorGrpc.getSetOverrideMethod(), override().setWeight(7).build());
        assertThat(set.getWeight()).isEqualTo(7);
        assertThat(set.hasEnabled()).isFalse();
        io.roster.proto.v1.InstanceOverride amended = wire.call(
                OperatorGrpc.getSetOverrideMethod(), override().setEnabled(true).build());
        assertThat(amended.getWeight()).isEqualTo(7);
        assertThat(amended.getEnabled()).isTrue();
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80 weight 7.0");
        assertThat(overrides("orders")).isEqualTo(1);
        assertThat(overrides("bills")).isZero();
        RemoveOverrideRequest undo = RemoveOverrideRequest.newBuilder()
                .setService(ClientMessages.service("orders"))
                .setInstance(key("10.0.0.1", 80))
                .build();
        wire.call(OperatorGrpc.getRemoveOverrideMethod(), undo);
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80");
        RejectedStream.by(
                () -> wire.call(OperatorGrpc.getRemoveOverrideMethod(), undo),
                Status.Code.NOT_FOUND,
                "",
                "no override");
    }

    @Test
    void heldRemovalsAreListedAndResolved() {
        for (int stream = 0; stream < 2; stream++) {
            TestStream heartbeats = wire.greets(CLIENT_KIND_IP_PORT);
            for (int i = 0; i < 5; i++) {
                heartbeats.requestOk(ClientMessages.register("orders", instance("10.0.0." + stream, i)));
            }
        }
        wire.node().advance(15_000);
        assertThat(heldRemovals("orders")).singleElement().satisfies(each -> {
            assertThat(each.getService().getName()).isEqualTo("orders");
            assertThat(each.getExpected()).isEqualTo(10);
            assertThat(each.getAlive()).isZero();
            assertThat(each.getHeld()).isEqualTo(5);
            assertThat(each.getKept()).isFalse();
        });
        assertThat(heldRemovals("bills")).isEmpty();
        ServerSummary server = wire.call(OperatorGrpc.getGetServerMethod(), GetServerRequest.getDefaultInstance());
        assertThat(server.getHeldRemovals()).isEqualTo(5);
        assertThat(server.getSelfPreservationActivations()).isEqualTo(1);
        List<Claim> claims = wire.call(
                        OperatorGrpc.getListClaimsMethod(),
                        ListClaimsRequest.newBuilder()
                                .setService(ClientMessages.service("orders"))
                                .build())
                .getClaimsList();
        assertThat(claims).filteredOn(Claim::getHeld).hasSize(5).noneMatch(Claim::getHeartbeatTimedOut);
        resolve("orders", ResolveHeldRemovalsRequest.Decision.DECISION_KEEP);
        assertThat(heldRemovals("orders")).singleElement().matches(HeldRemovals::getKept);
        resolve("orders", ResolveHeldRemovalsRequest.Decision.DECISION_REMOVE);
        assertThat(heldRemovals("orders")).isEmpty();
        assertThat(wire.node().list("orders")).hasSize(10).allMatch(each -> each.endsWith("unhealthy"));
        RejectedStream.by(
                () -> resolve("orders", ResolveHeldRemovalsRequest.Decision.DECISION_REMOVE),
                Status.Code.NOT_FOUND,
                "",
                "has no suspended evictions");
        RejectedStream.invalid(
                () -> resolve("orders", ResolveHeldRemovalsRequest.Decision.DECISION_UNSPECIFIED),
                "decision",
                "DECISION_REMOVE or DECISION_KEEP");
    }

    @Test
    void aClientOfAnotherNamespaceIsAlsoFoundByItsShortId() {
        ClientMessage.Builder register = ClientMessages.register("orders", instance("10.0.0.1", 80));
        register.getRegisterBuilder().getServiceBuilder().setNamespace("n1");
        wire.greets(CLIENT_KIND_IP_PORT).requestOk(register);
        for (String id : List.of("10.0.0.1:80#true", "10.0.0.1:80#true@n1")) {
            ClientDetail detail = wire.call(
                    OperatorGrpc.getGetClientMethod(),
                    GetClientRequest.newBuilder().setClientId(id).build());
            assertThat(detail.getClient().getClientId()).isEqualTo("10.0.0.1:80#true@n1");
        }
    }

    private List<HeldRemovals> heldRemovals(String service) {
        return wire.call(
                        OperatorGrpc.getListHeldRemovalsMethod(),
                        ListHeldRemovalsRequest.newBuilder()
                                .setService(ClientMessages.service(service))
                                .build())
                .getHeldRemovalsList();
    }

    private void resolve(String service, ResolveHeldRemovalsRequest.Decision decision) {
        wire.call(
                OperatorGrpc.getResolveHeldRemovalsMethod(),
                ResolveHeldRemovalsRequest.newBuilder()
                        .setService(ClientMessages.service(service))
                        .setDecision(decision)
                        .build());
    }

    @Test
    void aServiceCanBeConfigured() {
        provider.requestOk(
                ClientMessages.register("orders", instance("10.0.0.1", 80).setHealthy(false)));
        ServiceSummary summary = wire.call(
                OperatorGrpc.getSetServiceMethod(),
                service().setProtectionThreshold(0.5).setHealthCheck(false).build());
        assertThat(summary.getProtectionThreshold()).isEqualTo(0.5);
        assertThat(summary.getProtected()).isTrue();
    }

    @Test
    void setLogLevelReturnsThePreviousLevel() {
        setLogLevel("DEBUG");
        assertThat(setLogLevel("INFO")).isEqualTo("DEBUG");
    }

    private String setLogLevel(String level) {
        return wire.call(
                        OperatorGrpc.getSetLogLevelMethod(),
                        SetLogLevelRequest.newBuilder()
                                .setLogger("io.roster.test.unused")
                                .setLevel(level)
                                .build())
                .getPrevious();
    }

    @Test
    void badRequestsNameTheField() {
        RejectedStream.invalid(
                () -> wire.call(OperatorGrpc.getSetOverrideMethod(), override().build()),
                "enabled",
                "expected: enabled, weight or metadata");
        RejectedStream.invalid(
                () -> wire.call(
                        OperatorGrpc.getSetOverrideMethod(),
                        override().setWeight(-1).build()),
                "weight",
                "-1");
        RejectedStream.invalid(
                () -> wire.call(
                        OperatorGrpc.getSetOverrideMethod(),
                        override().setInstance(key("", 1)).setWeight(1).build()),
                "instance.ip",
                "an IP address");
        RejectedStream.invalid(
                () -> wire.call(
                        OperatorGrpc.getSetServiceMethod(),
                        service().setProtectionThreshold(1.5).build()),
                "protection_threshold",
                "1.5");
        RejectedStream.invalid(
                () -> wire.call(OperatorGrpc.getListClaimsMethod(), ListClaimsRequest.getDefaultInstance()),
                "service.name",
                "a service name");
        RejectedStream.invalid(() -> clients(ListClientsRequest.newBuilder().setPageSize(-1)), "page_size", "-1");
        assertThat(wire.node().registry().stats().heldServices()).isZero();
    }

    private ListClientsResponse clients(ListClientsRequest.Builder request) {
        return wire.call(OperatorGrpc.getListClientsMethod(), request.build());
    }

    /** Waits, because another thread filters by namespace. */
    private ListClientsResponse clientsIn(String namespace) throws Exception {
        var request = ListClientsRequest.newBuilder()
                .setAllServers(true)
                .setNamespace(namespace)
                .setPageSize(2);
        return wire.start(OperatorGrpc.getListClientsMethod(), request.build()).get(1, TimeUnit.MINUTES);
    }

    private int overrides(String service) {
        return wire.call(
                        OperatorGrpc.getListOverridesMethod(),
                        ListOverridesRequest.newBuilder()
                                .setService(ClientMessages.service(service))
                                .build())
                .getOverridesCount();
    }

    private static SetOverrideRequest.Builder override() {
        return SetOverrideRequest.newBuilder()
                .setService(ClientMessages.service("orders"))
                .setInstance(key("10.0.0.1", 80));
    }

    private static SetServiceRequest.Builder service() {
        return SetServiceRequest.newBuilder().setService(ClientMessages.service("orders"));
    }

    @Test
    void anEarlierListCanBeReadWhileItIsKnown() {
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        List<ListChange> changes = wire.call(
                        OperatorGrpc.getListChangesMethod(),
                        ListChangesRequest.newBuilder()
                                .setService(ClientMessages.service("orders"))
                                .build())
                .getChangesList();
        assertThat(changes).singleElement().satisfies(change -> {
            assertThat(change.getReason()).isEqualTo(ListChange.Reason.REASON_REGISTERED);
            assertThat(change.hasBefore()).isFalse();
            assertThat(change.getAfter().getIp()).isEqualTo("10.0.0.1");
        });
        long addedAtMs = changes.get(0).getAtMs();
        provider.requestOk(ClientMessages.deregister("orders"));
        assertThat(listAt(addedAtMs)).isEqualTo(1);
        assertThat(listAt(Long.MAX_VALUE)).isZero();
        RejectedStream.by(
                () -> listAt(1), Status.Code.FAILED_PRECONDITION, "", "earlier changes are not known any more");
    }

    private int listAt(long atMs) {
        return wire.call(
                        OperatorGrpc.getListInstancesAtMethod(),
                        ListInstancesAtRequest.newBuilder()
                                .setService(ClientMessages.service("orders"))
                                .setAtMs(atMs)
                                .build())
                .getInstancesCount();
    }

    @Test
    void changesOfOperatorsAreListed() {
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        wire.call(OperatorGrpc.getSetOverrideMethod(), override().setWeight(7).build());
        assertThat(wire.call(OperatorGrpc.getListAuditEventsMethod(), ListAuditEventsRequest.getDefaultInstance())
                        .getEvents(0))
                .satisfies(event -> {
                    assertThat(event.getAction()).isEqualTo("SetOverride");
                    assertThat(event.getTarget()).contains("orders");
                    assertThat(event.getOutcome()).isEqualTo("OK");
                });
    }
}
