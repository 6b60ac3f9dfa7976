// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.server.security.TestAccess;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of the users file while Nacos clients have subscriptions. */
class RevokedPermissionTest {

    private final ApiToken auditor = ApiToken.random();
    private final ApiToken developer = ApiToken.random();
    private final ApiToken publisher = ApiToken.random();
    private final TestAccess access;

    @AutoClose
    private final NacosWireServer server;

    private final NacosWireServer.Client provider;
    private final NacosWireServer.Client consumer;
    private int published;

    RevokedPermissionTest(@TempDir Path folder) throws IOException {
        access = new TestAccess(folder, others().token(auditor, "auditor", "read *"));
        server = new NacosWireServer(access.control());
        provider = server.client();
        consumer = server.client();
    }

    @AfterEach
    void close() {
        access.close();
    }

    private UsersText others() {
        return new UsersText().token(developer, "developer", "read *").token(publisher, "publisher", "write *");
    }

    private void replaceUsers(UsersText users) throws IOException {
        access.becomes(users);
        server.loops.settle();
    }

    private void annMayReadOnlyStock() throws IOException {
        replaceUsers(others().token(auditor, "auditor", "read public stock"));
    }

    @Test
    void aSubscriptionWithoutPermissionEndsAndOthersOfItsConnectionContinue() throws IOException {
        subscribes(consumer, auditor, "orders");
        subscribes(consumer, auditor, "stock");
        annMayReadOnlyStock();
        publishes("orders");
        assertThat(lists(consumer)).isEmpty();
        publishes("stock");
        assertThat(lists(consumer)).singleElement().asString().contains("\"name\":\"stock\"", "10.0.0.");
        assertThat(consumer.stream.status()).isNull();
    }

    @Test
    void subscriptionsOfOtherConnectionsContinue() throws IOException {
        NacosWireServer.Client another = server.client();
        subscribes(consumer, auditor, "orders");
        subscribes(another, developer, "orders");
        annMayReadOnlyStock();
        publishes("orders");
        assertThat(another.received()).singleElement().asString().contains("\"name\":\"orders\"", "10.0.0.");
        assertThat(lists(consumer)).isEmpty();
    }

    @Test
    void eachSubscriptionIsCheckedWithTheUserWhoRequestedIt() throws IOException {
        subscribes(consumer, auditor, "orders");
        subscribes(consumer, developer, "orders-2");
        annMayReadOnlyStock();
        publishes("orders", "orders-2");
        assertThat(lists(consumer)).singleElement().asString().contains("\"name\":\"orders-2\"");
    }

    @Test
    void aRemovedUserLosesItsConnection() throws IOException {
        subscribes(consumer, auditor, "orders");
        subscribes(consumer, auditor, "stock");
        subscribes(consumer, developer, "orders-2");
        replaceUsers(others());
        publishes("orders", "stock", "orders-2");
        assertThat(lists(consumer)).isEmpty();
        assertThat(consumer.stream.status()).extracting(Status::getCode).isEqualTo(Status.Code.UNAUTHENTICATED);
    }

    @Test
    void aPendingListWithoutPermissionIsNotSent() throws IOException {
        subscribes(consumer, auditor, "orders");
        subscribes(consumer, auditor, "stock");
        consumer.stopReading(() -> publishes("stock"));
        publishes("orders", "stock");
        annMayReadOnlyStock();
        consumer.resumeReading();
        assertThat(lists(consumer)).singleElement().asString().contains("\"name\":\"stock\"");
    }

    @Test
    void aDelayedFirstPushWithoutPermissionIsNotSent() throws IOException {
        subscribe(consumer, auditor, "orders");
        subscribe(consumer, auditor, "stock");
        annMayReadOnlyStock();
        server.loops.advance(500);
        assertThat(lists(consumer)).singleElement().asString().contains("\"name\":\"stock\"");
    }

    @Test
    void anUnacknowledgedListWithoutPermissionIsNotRepeated() throws IOException {
        subscribes(consumer, auditor, "orders");
        subscribes(consumer, auditor, "stock");
        publishes("orders", "stock");
        assertThat(lists(consumer)).hasSize(2);
        annMayReadOnlyStock();
        server.loops.advance(5_000);
        assertThat(lists(consumer)).isNotEmpty().allMatch(list -> list.contains("\"name\":\"stock\""));
    }

    @Test
    void aUserWithRestoredPermissionCanSubscribeAgain() throws IOException {
        subscribes(consumer, auditor, "orders");
        annMayReadOnlyStock();
        publishes("orders");
        NacosWireServer.Client reconnected = server.client();
        assertThat(subscribe(reconnected, auditor, "orders")).contains("\"errorCode\":403");
        replaceUsers(others().token(auditor, "auditor", "read *"));
        assertThat(lists(consumer)).isEmpty();
        assertThat(subscribe(reconnected, auditor, "orders")).contains("10.0.0.");
        assertThat(reconnected.receivedAfterDelay()).singleElement().asString().contains("10.0.0.");
    }

    /** Without this, a mistake of a few seconds in the users file would cut the client off from all later changes. */
    @Test
    void aClientWithoutPermissionIsAskedToConnectAgainAndKeepsItsInstancesMeanwhile() throws IOException {
        subscribes(consumer, auditor, "orders");
        assertThat(consumer.ask(
                        publisher,
                        "InstanceRequest",
                        "{\"serviceName\":\"stock\",\"type\":\"registerInstance\",\"instance\":{\"ip\":\"10.9.9.9\"}}"))
                .contains("\"resultCode\":200");
        annMayReadOnlyStock();
        server.loops.advance(300);
        assertThat(consumer.received()).singleElement().asString().startsWith("ConnectResetRequest");
        consumer.disconnect();
        server.loops.settle();
        assertThat(server.node.list("stock")).containsExactly("10.9.9.9:0");
        server.loops.advance(5_000);
        assertThat(server.node.list("stock")).isEmpty();
    }

    /** Parsing is the expensive part of a request, so a caller without credentials must not cause it. */
    @Test
    void theCallerIsAuthorizedBeforeTheBodyIsParsed() {
        assertThat(consumer.ask("InstanceRequest", "{malformed")).contains("\"errorCode\":403");
        assertThat(consumer.ask(auditor, "InstanceRequest", "{malformed")).contains("\"errorCode\":502");
    }

    /** The lists that a client has received. */
    private static List<String> lists(NacosWireServer.Client client) {
        return client.received().stream()
                .filter(message -> message.startsWith("NotifySubscriberRequest"))
                .toList();
    }

    @Test
    void pendingNamesWithoutPermissionAreNotSent() throws IOException {
        watchesNames();
        consumer.stopReading(() -> publishes("first"));
        publishes("orders", "stock");
        annMayReadOnlyStock();
        consumer.resumeReading();
        assertThat(consumer.received())
                .singleElement()
                .asString()
                .contains("@@stock")
                .doesNotContain("orders");
    }

    @Test
    void pendingBatchesOfNamesAreBuiltAgain() throws IOException {
        publishes("orders", "stock");
        subscribes(consumer, developer, "orders-2");
        consumer.stopReading(() -> publishes("orders-2"));
        watchesNames();
        annMayReadOnlyStock();
        consumer.resumeReading();
        assertThat(consumer.received())
                .hasSize(2)
                .noneMatch(message -> message.contains("orders"))
                .anyMatch(message -> message.contains("@@stock"))
                .anyMatch(message -> message.contains("FINISH_FUZZY_WATCH_INIT_NOTIFY"));
    }

    private void watchesNames() {
        assertThat(consumer.ask(
                        auditor,
                        "NamingFuzzyWatchRequest",
                        "{\"groupKeyPattern\":\"public>>DEFAULT_GROUP>>*\",\"watchType\":\"WATCH\","
                                + "\"receivedGroupKeys\":[],\"initializing\":true}"))
                .contains("\"resultCode\":200");
        consumer.received();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "{\"tokens\":[{\"name\":\"auditor\"}]}", "{\"admins\":[]}"})
    void anInvalidUsersFileChangesNothing(String text) throws IOException {
        subscribes(consumer, auditor, "orders");
        access.becomes(text);
        server.loops.settle();
        publishes("orders");
        assertThat(consumer.received()).singleElement().asString().contains("\"name\":\"orders\"", "10.0.0.");
    }

    /** Subscribes and reads the first list. */
    private static void subscribes(NacosWireServer.Client client, ApiToken token, String service) {
        assertThat(subscribe(client, token, service)).contains("\"resultCode\":200");
        assertThat(client.receivedAfterDelay()).hasSize(1);
    }

    private static String subscribe(NacosWireServer.Client client, ApiToken token, String service) {
        return client.ask(token, "SubscribeServiceRequest", "{\"serviceName\":\"" + service + "\",\"subscribe\":true}");
    }

    /** Changes the list of each service. */
    private void publishes(String... services) {
        for (String service : services) {
            String instance = "{\"ip\":\"10.0.0." + ++published + "\",\"port\":80}";
            assertThat(provider.ask(
                            publisher,
                            "InstanceRequest",
                            "{\"serviceName\":\"" + service + "\",\"type\":\"registerInstance\",\"instance\":"
                                    + instance + "}"))
                    .contains("\"resultCode\":200");
        }
    }
}
