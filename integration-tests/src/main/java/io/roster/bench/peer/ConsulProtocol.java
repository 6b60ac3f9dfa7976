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
import io.roster.bench.wire.TransportListener;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP API of Consul. Instances go straight into the catalog, each on a node of its own: this is the work that the
 * agents on the hosts of the instances would pass on to the servers. Subscribers use blocking queries.
 */
final class ConsulProtocol implements PeerProtocol {

    @Override
    public String name() {
        return "consul";
    }

    /** One: each connection carries one request at a time. */
    @Override
    public int depth() {
        return 1;
    }

    @Override
    public boolean hasDiffs() {
        return false;
    }

    @Override
    public boolean hasDurableWrites() {
        return true;
    }

    @Override
    public ClientTransport connect(ConnectionFactory factory, TransportListener listener) {
        return new ConsulTransport(factory, listener);
    }

    /** Consul has no handshake. */
    @Override
    public byte[] hello(Lifetime lifetime) {
        return HttpTransport.request("GET", ConsulPeer.LEADER, "");
    }

    @Override
    public byte[] register(String service, Address instance, String version) {
        return HttpTransport.request(
                "PUT",
                "/v1/catalog/register",
                '{' + node(instance) + ",\"Address\":\"" + instance.ip() + "\",\"Service\":{\"Service\":\"" + service
                        + "\",\"Port\":" + instance.port() + ",\"Meta\":{\"" + Listed.VERSION + "\":\"" + version
                        + "\"}}}");
    }

    /** All instances of the catalog are persistent. */
    @Override
    public byte[] registerPersistent(String service, Address instance, String version) {
        return register(service, instance, version);
    }

    @Override
    public byte[] publish(String name, String content) {
        return HttpTransport.request("PUT", "/v1/kv/" + name, content);
    }

    @Override
    public byte[] deregister(String service, Address instance) {
        return HttpTransport.request("PUT", "/v1/catalog/deregister", '{' + node(instance) + '}');
    }

    private static String node(Address instance) {
        return "\"Node\":\"n" + instance.ip().replace('.', '-') + '-' + instance.port() + '"';
    }

    @Override
    public byte[] subscribe(String service) {
        return ConsulTransport.subscription(list(service));
    }

    @Override
    public byte[] query(String service) {
        return HttpTransport.request("GET", list(service), "");
    }

    private static String list(String service) {
        return "/v1/health/service/" + service + "?passing";
    }

    @Override
    public boolean isSuccess(byte[] reply) {
        return reply[0] == '2';
    }

    /** Null: the comparison only counts the lists from Consul. */
    @Override
    public @Nullable ListUpdate decodeList(byte[] message) {
        return null;
    }
}
