// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.ClientTransport;
import io.roster.bench.wire.ConnectionFactory;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.ListUpdate;
import io.roster.bench.wire.Listed;
import io.roster.bench.wire.Security;
import io.roster.bench.wire.TransportListener;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC API v3 of etcd. Keys and values are those of etcd's own naming library ("gRPC naming and discovery" in its
 * documentation): {@code service/address} with the address and the metadata in JSON. The keys of a client have the
 * client's lease. Subscribers watch all keys of a service.
 */
public final class EtcdProtocol implements PeerProtocol {

    /** The time to live of a lease in seconds. */
    static final int LEASE_S = 10;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final char SEPARATOR = '/';

    private static final int GRANT_TTL = 1;
    private static final int REQUEST_KEY = 1;
    private static final int RANGE_END = 2;
    private static final int PUT_VALUE = 2;
    private static final int LIST_PAIRS = 2;
    private static final int EVENTS = 11;
    private static final int EVENT_TYPE = 1;
    private static final int EVENT_PAIR = 2;
    private static final int DELETED = 1;
    private static final int PAIR_KEY = 1;
    private static final int PAIR_VALUE = 5;

    @Override
    public String name() {
        return "etcd";
    }

    /** Each client has a connection of its own. */
    @Override
    public ClientTransport connect(ConnectionFactory factory, TransportListener listener) {
        return new EtcdTransport(factory.grpcConnection(Security.NONE), listener);
    }

    @Override
    public byte[] hello(Lifetime lifetime) {
        return EtcdRequest.GRANT.encode(EtcdMessage.EMPTY.with(GRANT_TTL, LEASE_S));
    }

    @Override
    public byte[] register(String service, Address instance, String version) {
        return EtcdRequest.PUT.encode(put(service, instance, version));
    }

    @Override
    public boolean hasDurableWrites() {
        return true;
    }

    @Override
    public byte[] registerPersistent(String service, Address instance, String version) {
        return EtcdRequest.KEEP.encode(put(service, instance, version));
    }

    @Override
    public byte[] publish(String name, String content) {
        return EtcdRequest.KEEP.encode(EtcdMessage.EMPTY.with(REQUEST_KEY, name).with(PUT_VALUE, content));
    }

    private static EtcdMessage put(String service, Address instance, String version) {
        return EtcdMessage.EMPTY
                .with(REQUEST_KEY, key(service, instance))
                .with(
                        PUT_VALUE,
                        "{\"Op\":0,\"Addr\":\"" + text(instance) + "\",\"Metadata\":{\"" + Listed.VERSION + "\":\""
                                + version + "\"}}");
    }

    @Override
    public byte[] deregister(String service, Address instance) {
        return EtcdRequest.DELETE.encode(EtcdMessage.EMPTY.with(REQUEST_KEY, key(service, instance)));
    }

    private static String key(String service, Address instance) {
        return service + SEPARATOR + text(instance);
    }

    private static String text(Address instance) {
        return instance.ip() + ':' + instance.port();
    }

    @Override
    public byte[] subscribe(String service) {
        return EtcdRequest.WATCH.encode(keysOf(service));
    }

    @Override
    public byte[] query(String service) {
        return EtcdRequest.RANGE.encode(keysOf(service));
    }

    /** A request for all keys that start with the service and the separator. */
    private static EtcdMessage keysOf(String service) {
        return EtcdMessage.EMPTY
                .with(REQUEST_KEY, service + SEPARATOR)
                .with(RANGE_END, service + (char) (SEPARATOR + 1));
    }

    /** True: etcd reports failures as gRPC statuses. */
    @Override
    public boolean isSuccess(byte[] reply) {
        return true;
    }

    /** Decodes a RangeResponse or the events of a WatchResponse. Null if it contains no instance. */
    @Override
    public @Nullable ListUpdate decodeList(byte[] message) {
        EtcdMessage response = EtcdMessage.parse(message);
        List<EtcdMessage> events = response.messages(EVENTS);
        List<EtcdMessage> pairs = events.isEmpty()
                ? response.messages(LIST_PAIRS)
                : events.stream().map(event -> event.message(EVENT_PAIR)).toList();
        if (pairs.isEmpty()) {
            return null;
        }
        List<Listed> upserted = new ArrayList<>();
        List<Address> removed = new ArrayList<>();
        for (int i = 0; i < pairs.size(); i++) {
            EtcdMessage pair = pairs.get(i);
            if (!events.isEmpty() && events.get(i).number(EVENT_TYPE) == DELETED) {
                removed.add(addressIn(pair));
            } else {
                removed.remove(addressIn(pair));
                upserted.add(Listed.of(addressIn(pair), versionIn(pair)));
            }
        }
        String key = pairs.get(0).text(PAIR_KEY);
        String service = key.substring(0, key.indexOf(SEPARATOR));
        return new ListUpdate(service, 0, events.isEmpty() ? ListUpdate.FULL : 0, 0, upserted, removed, 0);
    }

    private static Address addressIn(EtcdMessage pair) {
        String key = pair.text(PAIR_KEY);
        int port = key.lastIndexOf(':');
        return new Address(key.substring(key.indexOf(SEPARATOR) + 1, port), Integer.parseInt(key.substring(port + 1)));
    }

    private static String versionIn(EtcdMessage pair) {
        try {
            JsonNode value = JSON.readTree(pair.text(PAIR_VALUE));
            return value.path("Metadata").path(Listed.VERSION).asText();
        } catch (JsonProcessingException failure) {
            throw new IllegalArgumentException(pair.text(PAIR_KEY) + ": invalid JSON", failure);
        }
    }
}
