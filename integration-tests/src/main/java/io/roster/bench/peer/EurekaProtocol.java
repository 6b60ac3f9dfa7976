// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.roster.bench.wire.Address;
import io.roster.bench.wire.ClientTransport;
import io.roster.bench.wire.ConnectionFactory;
import io.roster.bench.wire.HttpTransport;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.ListUpdate;
import io.roster.bench.wire.Listed;
import io.roster.bench.wire.Security;
import io.roster.bench.wire.TransportListener;
import org.jspecify.annotations.Nullable;

/**
 * The REST operations of Eureka over persistent connections. An instance has a lease of 90 s, the default of Eureka's
 * client. The comparison registers and deregisters within that time, so there are no heartbeats.
 */
public final class EurekaProtocol implements PeerProtocol {

    private static final String APPLICATIONS = "/eureka/apps/";

    @Override
    public String name() {
        return "eureka";
    }

    /** One: each connection carries one request at a time. */
    @Override
    public int depth() {
        return 1;
    }

    @Override
    public boolean hasPushes() {
        return false;
    }

    @Override
    public ClientTransport connect(ConnectionFactory factory, TransportListener listener) {
        return HttpTransport.connect(factory, Security.NONE, listener);
    }

    /** Eureka has no handshake. The first request registers the client itself. */
    @Override
    public byte[] hello(Lifetime lifetime) {
        return register("roster-bench", new Address("127.0.0.1", 1), "");
    }

    @Override
    public byte[] register(String service, Address instance, String version) {
        return request(
                "POST",
                service,
                "{\"instance\":{\"instanceId\":\"" + id(instance) + "\",\"hostName\":\"" + instance.ip()
                        + "\",\"app\":\"" + service + "\",\"ipAddr\":\"" + instance.ip() + "\",\"vipAddress\":\""
                        + service + "\",\"status\":\"UP\",\"port\":{\"$\":" + instance.port()
                        + ",\"@enabled\":\"true\"},\"dataCenterInfo\":{\"@class\":"
                        + "\"com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo\",\"name\":\"MyOwn\"},"
                        + "\"leaseInfo\":{\"renewalIntervalInSecs\":30,\"durationInSecs\":90},\"metadata\":{\""
                        + Listed.VERSION + "\":\"" + version + "\"}}}");
    }

    @Override
    public byte[] deregister(String service, Address instance) {
        return request("DELETE", service + '/' + id(instance), "");
    }

    private static String id(Address instance) {
        return instance.ip() + ':' + instance.port();
    }

    @Override
    public byte[] subscribe(String service) {
        return query(service);
    }

    @Override
    public byte[] query(String service) {
        return request("GET", service, "");
    }

    private static byte[] request(String method, String path, String body) {
        return HttpTransport.request(method, APPLICATIONS + path, body);
    }

    @Override
    public boolean isSuccess(byte[] reply) {
        return reply[0] == '2';
    }

    /** Null: the comparison reads no lists from Eureka. */
    @Override
    public @Nullable ListUpdate decodeList(byte[] message) {
        return null;
    }
}
