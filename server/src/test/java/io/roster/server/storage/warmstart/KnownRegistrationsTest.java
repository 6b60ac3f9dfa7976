// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.warmstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredClaim;
import io.roster.proto.storage.v1.StoredClient;
import io.roster.proto.storage.v1.StoredKey;
import io.roster.proto.storage.v1.StoredService;
import io.roster.proto.storage.v1.StoredSettings;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownRegistrationsTest {

    private final List<Record> restored = new ArrayList<>();

    private static Record client(int index, String id, String session) {
        return Record.newBuilder()
                .setClient(StoredClient.newBuilder()
                        .setIndex(index)
                        .setClientId(id)
                        .setSessionSha256(session))
                .build();
    }

    private static StoredClaim claim(int client, int port, double weight) {
        return StoredClaim.newBuilder()
                .setClient(client)
                .setKey(StoredKey.newBuilder().setIp("10.0.0.1").setPort(port))
                .setWeight(weight)
                .build();
    }

    private static StoredService.Builder service(StoredClaim... claims) {
        return StoredService.newBuilder().setName("orders").addAllClaims(List.of(claims));
    }

    private static Record record(StoredService.Builder service) {
        return Record.newBuilder().setService(service).build();
    }

    @Test
    void theOtherServersKnowBetterWhichInstancesExist() {
        KnownRegistrations registrations = new KnownRegistrations(
                List.of(
                        client(0, "stays", ""),
                        client(1, "new", ""),
                        record(service(claim(0, 1, 5), claim(0, 3, 1), claim(1, 4, 1)))),
                restored::add);
        StoredSettings settings =
                StoredSettings.newBuilder().setProtectionThreshold(0.5).build();
        registrations.accept(client(7, "moved", "a"));
        registrations.accept(client(8, "stays", "b"));
        registrations.accept(record(service(claim(7, 2, 1), claim(8, 1, 1)).setSettings(settings)));
        registrations.finish();
        assertThat(restored)
                .containsExactly(
                        client(7, "moved", "a"),
                        client(8, "stays", "b"),
                        record(service(claim(8, 1, 5)).setSettings(settings)),
                        client(9, "new", ""),
                        record(service(claim(8, 3, 1), claim(9, 4, 1))));
    }
}
