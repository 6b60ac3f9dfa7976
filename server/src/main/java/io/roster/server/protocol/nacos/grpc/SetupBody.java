// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.client.ClientInfo;
import io.roster.server.protocol.nacos.model.JsonReader;
import io.roster.server.protocol.nacos.model.UnservedFeature;
import io.roster.server.transport.grpc.PeerAddress;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The body of a ConnectionSetupRequest. Does not change after {@link #read}. */
final class SetupBody {

    private String sdk = "";
    private Map<String, String> labels = Map.of();
    private boolean isAwaitingAbilities;

    static SetupBody read(byte[] utf8) throws IOException {
        SetupBody body = new SetupBody();
        JsonReader.read(utf8, body::field);
        return body;
    }

    private void field(String name, JsonReader json) throws IOException {
        switch (name) {
            case "clientVersion" -> sdk = json.text();
            case "labels" -> labels = json.texts();
            case "abilityTable" -> {
                isAwaitingAbilities = !json.isNull();
                json.skip();
            }
            default -> json.skip();
        }
    }

    /** Whether the client waits for the abilities of the server; clients before 2.4 do not. */
    boolean isAwaitingAbilities() {
        return isAwaitingAbilities;
    }

    /** What the client wants to use and Roster does not offer, or null. */
    @Nullable
    UnservedFeature unserved() {
        return UnservedFeature.ofModule(labels.getOrDefault("module", ""));
    }

    /** The client as operators see it. */
    ClientInfo info(PeerAddress peer) {
        return new ClientInfo(
                "nacos", peer.address(), labels.getOrDefault("AppName", ""), sdk, labels, System.currentTimeMillis());
    }
}
