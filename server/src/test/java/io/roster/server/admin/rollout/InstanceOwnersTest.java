// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.ObservedInstance;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.core.model.ServiceName;
import io.roster.server.storage.format.StoredMapper;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InstanceOwnersTest {

    @ParameterizedTest
    @ValueSource(strings = {"2001:db8::7", "[2001:DB8:0:0:0:0:0:7]", "2001:db8::7%eth9"})
    void aListenerOwnsTheInstanceAtItsAddressInAnySpelling(String registered) {
        ListenerIdentity listener = new ListenerIdentity("public", "", "", "2001:db8:0:0:0:0:0:7", "");
        ObservedInstance instance = ObservedInstance.newBuilder()
                .setService(StoredMapper.name(new ServiceName("public", "g", "orders")))
                .setIp(registered)
                .build();

        assertThat(new InstanceOwners(Set.of(listener))
                        .match(List.of(instance), List.of())
                        .owned()
                        .get(listener))
                .containsExactly(instance);
    }

    @ParameterizedTest
    @CsvSource({"'','',true", "'',sdk-process,false", "orders,sdk-process,true"})
    void aNacosListenerOwnsTheInstanceOfAnSdkClientOnlyByName(String app, String process, boolean isOwned) {
        ListenerIdentity listener = new ListenerIdentity("public", "", app, "127.0.0.5", "");
        ObservedInstance instance = ObservedInstance.newBuilder()
                .setService(StoredMapper.name(new ServiceName("public", "g", "orders")))
                .setIp("127.0.0.5")
                .setClientApp("orders")
                .setClientProcess(process)
                .build();

        assertThat(new InstanceOwners(Set.of(listener))
                        .match(List.of(instance), List.of())
                        .owned()
                        .containsKey(listener))
                .isEqualTo(isOwned);
    }
}
