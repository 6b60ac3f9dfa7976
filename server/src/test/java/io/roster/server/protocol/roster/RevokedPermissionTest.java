// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.server.protocol.roster.ClientMessages.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.security.TestAccess;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of the users file while native clients have subscriptions. */
class RevokedPermissionTest {

    private final ApiToken auditor = ApiToken.random();
    private final ApiToken developer = ApiToken.random();
    private final ApiToken publisher = ApiToken.random();
    private final TestAccess access;
    private final NativeWireServer wire;
    private final TestStream provider;

    RevokedPermissionTest(@TempDir Path folder) throws IOException {
        access = new TestAccess(folder, others().token(auditor, "auditor", "read *"));
        wire = NativeWireServer.secured(access.control());
        provider = wire.greets(publisher);
    }

    @AfterEach
    void close() {
        wire.close();
        access.close();
        assertThat(wire.node().fanouts().subscriptionCount()).isZero();
        assertThat(wire.node().clients().count()).isZero();
    }

    private UsersText others() {
        return new UsersText().token(developer, "developer", "read *").token(publisher, "publisher", "write *");
    }

    private void replaceUsers(UsersText users) throws IOException {
        access.becomes(users);
        wire.node().settle();
    }

    private void annMayReadOnlyStock() throws IOException {
        replaceUsers(others().token(auditor, "auditor", "read public stock"));
    }

    @Test
    void aStreamEndsIfItsCallerLosesThePermissionForASubscribedService() throws IOException {
        TestStream stream = subscribes(auditor, "orders", "stock");
        annMayReadOnlyStock();
        assertThat(end(stream.end()))
                .isEqualTo(
                        "PERMISSION_DENIED: auditor does not have the read permission for service public/DEFAULT_GROUP/orders;"
                                + " ask an operator for a grant such as read:public");
        assertThat(wire.node().fanouts().subscriptionCount()).isZero();
    }

    @Test
    void aWatchEndsIfItsCallerLosesThePermissionForTheService() throws IOException {
        ReceivedMessages<ServerMessage> watch = watches(auditor, "orders");
        annMayReadOnlyStock();
        assertThat(end(watch.end()))
                .isEqualTo(
                        "PERMISSION_DENIED: auditor does not have the read permission for service public/DEFAULT_GROUP/orders;"
                                + " ask an operator for a grant such as read:public");
        assertThat(wire.node().fanouts().subscriptionCount()).isZero();
    }

    @Test
    void streamsWithAllowedSubscriptionsStayOpen() throws IOException {
        TestStream stock = subscribes(auditor, "stock");
        TestStream unsubscribed = subscribes(auditor, "orders", "stock");
        unsubscribed.requestOk(ClientMessages.unsubscribe("orders"));
        TestStream ofDeveloper = subscribes(developer, "orders");
        ReceivedMessages<ServerMessage> watch = watches(auditor, "stock");
        ReceivedMessages<ServerMessage> watchOfDeveloper = watches(developer, "orders");
        TestStream ends = subscribes(auditor, "orders");
        annMayReadOnlyStock();
        assertThat(ends.end()).isNotNull();
        publishes("orders", "stock");
        assertOpenWithPushes(stock, 2);
        assertOpenWithPushes(unsubscribed, 3);
        assertOpenWithPushes(ofDeveloper, 2);
        assertThat(watch.messages()).hasSize(2);
        assertThat(watchOfDeveloper.messages()).hasSize(2);
        assertThat(ends.pushes()).hasSize(1);
    }

    @Test
    void theStreamsOfARemovedUserEnd() throws IOException {
        TestStream stream = subscribes(auditor, "orders");
        ReceivedMessages<ServerMessage> watch = watches(auditor, "orders");
        TestStream ofDeveloper = subscribes(developer, "orders");
        replaceUsers(others());
        assertThat(end(stream.end())).startsWith("UNAUTHENTICATED: the login, token or certificate was revoked");
        assertThat(end(watch.end())).startsWith("UNAUTHENTICATED: the login, token or certificate was revoked");
        publishes("orders");
        assertOpenWithPushes(ofDeveloper, 2);
    }

    @Test
    void aDifferentGrantWithTheSamePermissionKeepsTheStream() throws IOException {
        TestStream stream = subscribes(auditor, "orders");
        replaceUsers(others().token(auditor, "auditor", "read elsewhere", "write public ord"));
        publishes("orders");
        assertOpenWithPushes(stream, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "{\"tokens\":[{\"name\":\"auditor\"}]}", "{\"admins\":[]}"})
    void anInvalidUsersFileChangesNothing(String text) throws IOException {
        TestStream stream = subscribes(auditor, "orders");
        ReceivedMessages<ServerMessage> watch = watches(auditor, "orders");
        access.becomes(text);
        wire.node().settle();
        publishes("orders");
        assertOpenWithPushes(stream, 2);
        assertThat(watch.messages()).hasSize(2);
        assertThat(watch.end()).isNull();
    }

    private TestStream subscribes(ApiToken token, String... services) {
        TestStream stream = wire.greets(token);
        for (String service : services) {
            stream.requestOk(ClientMessages.subscribe(service));
        }
        return stream;
    }

    private ReceivedMessages<ServerMessage> watches(ApiToken token, String service) {
        return wire.watches(
                token,
                WatchRequest.newBuilder()
                        .setService(ClientMessages.service(service))
                        .build());
    }

    private void publishes(String... services) {
        for (String service : services) {
            provider.requestOk(ClientMessages.register(service, instance("10.0.0.1", 80)));
        }
    }

    /** Checks that the stream is open and has received this number of pushes in total. */
    private static void assertOpenWithPushes(TestStream stream, int messages) {
        stream.assertOpen();
        assertThat(stream.pushes()).hasSize(messages);
    }

    private static String end(@Nullable Status status) {
        return status == null ? "it goes on" : status.getCode() + ": " + status.getDescription();
    }
}
