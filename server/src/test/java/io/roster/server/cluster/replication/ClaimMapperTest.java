// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.cluster.v1.MovedInstance;
import io.roster.proto.cluster.v1.ReplicatedClaim;
import io.roster.proto.cluster.v1.ReplicatedClient;
import io.roster.proto.cluster.v1.ServiceClaims;
import io.roster.proto.storage.v1.StoredKey;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.fixture.Mutations;
import io.roster.server.property.Property;
import io.roster.server.storage.format.StoredMapper;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClaimMapperTest {

    private static final StoredKey MOVED =
            StoredKey.newBuilder().setIp("10.0.0.2").setPort(80).build();

    private static final ServiceClaims VALID = ServiceClaims.newBuilder()
            .addMetadata(StoredMapper.metadata(Map.of("zone", "a")))
            .addClients(ReplicatedClient.newBuilder().setId("p/1").setSession(ByteString.copyFrom(new byte[32])))
            .addClients(ReplicatedClient.newBuilder().setId("10.0.0.1:80#true").setLeased(true))
            .addClaims(
                    ReplicatedClaim.newBuilder().setIp("10.0.0.1").setPort(80).setMetadata(1))
            .addClaims(
                    ReplicatedClaim.newBuilder().setIp("10.0.0.1").setPort(80).setClient(1))
            .addMoved(MovedInstance.newBuilder().setKey(MOVED).addClients("p/2"))
            .build();

    @Test
    void aMalformedMessageIsRefused() {
        ServiceClaims.Builder client = VALID.toBuilder();
        client.getClaimsBuilder(0).setClient(2);
        assertRefused(client, "client of a registration: 2 (expected: less than 2)");
        ServiceClaims.Builder metadata = VALID.toBuilder();
        metadata.getClaimsBuilder(0).setMetadata(-1);
        assertRefused(metadata, "metadata of a registration: -1 (expected: less than 2)");
        ServiceClaims.Builder session = VALID.toBuilder();
        session.getClientsBuilder(0).setSession(ByteString.copyFromUtf8("short"));
        assertRefused(session, "session hash: 10 characters (expected: 64)");
        ServiceClaims.Builder id = VALID.toBuilder();
        id.getClientsBuilder(0).setId("10.0.0.1:80#true");
        assertRefused(id, "id of a client: 10.0.0.1:80#true (expected: one that can have a session)");
    }

    @Test
    void ofTwoRegistrationsOfOneClientTheLaterOneCounts() {
        ServiceClaims twice = VALID.toBuilder()
                .addClaims(VALID.getClaims(0).toBuilder().setStamp(7))
                .addClaims(VALID.getClaims(0).toBuilder().setStamp(5))
                .build();

        assertThat(ClaimMapper.claims(twice).get(new InstanceKey("10.0.0.1", 80, InstanceKey.DEFAULT_CLUSTER)))
                .extracting(claim -> claim.client().id() + " " + claim.stamp())
                .containsExactly("p/1 7", "10.0.0.1:80#true 0");
    }

    private static void assertRefused(ServiceClaims.Builder message, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ClaimMapper.claims(message.build()))
                .withMessage(problem);
    }

    @Test
    void mutatedMessagesAreReadOrRefused() {
        Property.check(
                1_000, values -> values.count("read", isRead(Mutations.of(values, List.of(VALID.toByteArray()))), 10));
    }

    private static boolean isRead(byte[] message) {
        try {
            ServiceClaims parsed = ServiceClaims.parseFrom(message);
            ClaimMapper.moved(parsed);
            ClaimMapper.claims(parsed);
            return true;
        } catch (InvalidProtocolBufferException | IllegalArgumentException refused) {
            assertThat(refused.getMessage()).isNotBlank();
            return false;
        }
    }
}
