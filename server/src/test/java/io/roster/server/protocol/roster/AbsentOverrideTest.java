// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.proto.v1.ClientKind.CLIENT_KIND_CONNECTION;
import static io.roster.server.protocol.roster.ClientMessages.instance;
import static io.roster.server.protocol.roster.ClientMessages.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.SetOverrideRequest;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Overrides of operators wait for their instance for 30 days. */
class AbsentOverrideTest {

    private static final SetOverrideRequest DISABLED = SetOverrideRequest.newBuilder()
            .setService(ClientMessages.service("orders"))
            .setInstance(key("10.0.0.1", 80))
            .setEnabled(false)
            .build();

    private final NativeWireServer wire = new NativeWireServer();

    @AfterEach
    void close() {
        wire.close();
    }

    private TestStream register() {
        TestStream provider = wire.greets(CLIENT_KIND_CONNECTION);
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        return provider;
    }

    @Test
    void anInstanceCanBeDisabledBeforeItIsRegistered() {
        wire.call(OperatorGrpc.getSetOverrideMethod(), DISABLED);
        wire.node().advance(TimeUnit.HOURS.toMillis(1));
        register();
        assertThat(wire.node().list("orders")).isEmpty();
    }

    @Test
    void addedMetadataKeepsOtherKeysAndWaitsForItsInstance() {
        TestStream provider = register();
        SetOverrideRequest empty = DISABLED.toBuilder().clearEnabled().build();
        wire.call(
                OperatorGrpc.getSetOverrideMethod(),
                empty.toBuilder().putAddedMetadata("team", "shop").build());
        provider.requestOk(ClientMessages.deregister("orders", key("10.0.0.1", 80)));
        wire.node().advance(TimeUnit.HOURS.toMillis(1));
        register();

        var override = wire.call(
                OperatorGrpc.getSetOverrideMethod(),
                empty.toBuilder().putAddedMetadata("tier", "gold").build());
        assertThat(override.getMetadataMap()).containsOnlyKeys("team", "tier");
    }

    @Test
    void aDisabledInstanceThatReturnsAfterAnHourStaysDisabled() {
        TestStream provider = register();
        wire.call(OperatorGrpc.getSetOverrideMethod(), DISABLED);
        provider.requestOk(ClientMessages.deregister("orders", key("10.0.0.1", 80)));
        wire.node().advance(TimeUnit.HOURS.toMillis(1));
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        assertThat(wire.node().list("orders")).isEmpty();
    }
}
