// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import io.roster.server.core.model.LargeValue;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.NacosJson;
import io.roster.server.transport.grpc.EncodedMessage;
import java.nio.charset.StandardCharsets;

/**
 * An encoded list. All clients share its bytes except for the beginning, which contains the clusters as each client
 * wrote them. Immutable.
 */
final class EncodedServiceInfo implements LargeValue {

    /** The longest message that Nacos clients accept by default, without the part that is not shared. */
    static final int MAX_BYTES = (10 << 20) - (64 << 10);

    private final ServiceName service;
    private final View view;
    private final String pushId;
    private final byte[] rest;
    private final EncodedMessage pushToAllClusters;

    /**
     * @param pushId a unique id, which the acknowledgement of this list contains
     * @param rest the fields of the list without its clusters, and the two braces that end it and the message around it
     */
    EncodedServiceInfo(ServiceName service, View view, String pushId, byte[] rest) {
        this.service = service;
        this.view = view;
        this.pushId = pushId;
        this.rest = rest;
        this.pushToAllClusters = push("");
    }

    ServiceName service() {
        return service;
    }

    View view() {
        return view;
    }

    /** Whether clients would refuse the list and lose their connection. */
    boolean isTooLong() {
        return rest.length > MAX_BYTES;
    }

    /**
     * Checks that clients can take the list.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if they cannot
     */
    void checkLength() {
        if (isTooLong()) {
            throw RegistryException.exhausted(
                    "the list of " + service + " has " + rest.length + " bytes; Nacos clients accept at most "
                            + MAX_BYTES + " (select clusters, or shorten the metadata)");
        }
    }

    String pushId() {
        return pushId;
    }

    @Override
    public int bytes() {
        return rest.length;
    }

    /** The list as a push to a subscriber of these clusters. */
    EncodedMessage pushTo(String clusters) {
        return clusters.isEmpty() ? pushToAllClusters : push(clusters);
    }

    private EncodedMessage push(String clusters) {
        return message(
                "NotifySubscriberRequest",
                "{\"headers\":{},\"requestId\":\"" + pushId + "\",\"module\":\"naming\",",
                clusters);
    }

    /** The list as the response to a request for these clusters. */
    EncodedMessage answer(String type, String clusters) {
        return message(type, "{\"resultCode\":200,\"errorCode\":0,\"message\":\"success\",\"success\":true,", clusters);
    }

    private EncodedMessage message(String type, String start, String clusters) {
        String first = start + "\"serviceInfo\":{\"clusters\":\"" + NacosJson.escape(clusters) + "\",";
        return Payloads.of(type, first.getBytes(StandardCharsets.UTF_8), rest);
    }
}
