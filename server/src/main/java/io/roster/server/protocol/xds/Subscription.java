// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.xds;

import com.google.rpc.Status;
import io.roster.proto.v1.DiscoveryClient;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import io.roster.server.push.Receipts;
import io.roster.server.text.Text;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The resources of one type that a stream has asked for, and what the client has answered. Belongs to the loop of the stream.
 */
final class Subscription {

    /** Operators see the beginning of this many names. */
    private static final int MAX_SHOWN = 10;

    private static final int MAX_SHOWN_LENGTH = 200;

    /** All names of a type together: enough for 10,000 services. */
    private static final int MAX_LENGTH = 1 << 20;

    /** The memory of an entry in {@link #sentLists}, by estimate. */
    private static final long SENT_LIST_BYTES = 60;

    private final DiscoveryType type;
    private final Set<String> names = new LinkedHashSet<>();

    /** Counts the memory of the names. */
    private final Budget.Reservation memory;

    /** Counts the memory of {@link #sentLists}. */
    private final Budget.Reservation listMemory;

    /** The length of all names. */
    private int length;

    private long sentNonce;
    private long acceptedNonce;
    private String error = "";

    /** The last response with the endpoints of each service. */
    private final Map<ServiceName, Long> sentLists = new HashMap<>();

    Subscription(DiscoveryType type, Budget.Reservation memory, Budget.Reservation listMemory) {
        this.type = type;
        this.memory = memory;
        this.listMemory = listMemory;
    }

    DiscoveryType type() {
        return type;
    }

    /** The names that the client has asked for. */
    Set<String> names() {
        return Collections.unmodifiableSet(names);
    }

    /** The names by which the client has asked for a service. */
    List<String> namesOf(ServiceName service) {
        return ResourceNames.all(service).stream().filter(names::contains).toList();
    }

    /**
     * The client asks for further names.
     *
     * @param max how many names it may ask for
     * @throws RegistryException RESOURCE_EXHAUSTED if there are too many
     */
    void add(Collection<String> wanted, int max) {
        List<String> added =
                wanted.stream().filter(name -> !names.contains(name)).toList();
        int more = added.stream().mapToInt(String::length).sum();
        if (names.size() + added.size() > max) {
            throw RegistryException.exhausted("subscriptions-per-client", max, "ask for fewer resources");
        } else if (length + more > MAX_LENGTH) {
            throw RegistryException.exhausted("characters of resource names", MAX_LENGTH, "ask for fewer resources");
        }
        memory.add(added.stream().mapToLong(name -> Budget.bytes(name)).sum());
        listMemory.add(added.size() * listBytes());
        length += more;
        names.addAll(added);
    }

    /** The client needs a name no longer; returns whether it has asked for it. */
    boolean remove(String name) {
        boolean isKnown = names.remove(name);
        if (isKnown) {
            length -= name.length();
            memory.remove(Budget.bytes(name));
            listMemory.remove(listBytes());
        }
        return isKnown;
    }

    private long listBytes() {
        return type == DiscoveryType.ENDPOINTS ? SENT_LIST_BYTES : 0;
    }

    /** A response is sent. */
    void sent(long nonce) {
        sentNonce = nonce;
    }

    /** A response with the endpoints of a service is sent. */
    void sent(long nonce, ServiceName service) {
        sentNonce = nonce;
        sentLists.put(service, nonce);
    }

    /** The client needs a service no longer. */
    void forget(ServiceName service) {
        sentLists.remove(service);
    }

    /**
     * The client has answered a response.
     *
     * @param problem why it has rejected the response; null if it has accepted it
     * @return whether there is no later response, so that the request also says which resources the client wants now
     */
    boolean answered(long nonce, @Nullable Status problem) {
        if (problem == null) {
            acceptedNonce = Math.max(acceptedNonce, nonce);
            error = "";
        } else {
            error = Text.shown(problem.getMessage());
            sentLists.values().removeIf(sent -> sent == nonce);
        }
        return nonce == sentNonce;
    }

    /** The receipt for the last list of a service. */
    Receipts.Receipt receipt(ServiceName service) {
        return () -> sentLists.getOrDefault(service, Long.MAX_VALUE) <= acceptedNonce;
    }

    DiscoveryClient.Subscription view() {
        return DiscoveryClient.Subscription.newBuilder()
                .setTypeUrl(type.url())
                .setResources(names.size())
                .addAllResourceNames(
                        names.stream().limit(MAX_SHOWN).map(Subscription::shown).toList())
                .setSentNonce(sentNonce)
                .setAcceptedNonce(acceptedNonce)
                .setError(shown(error))
                .build();
    }

    private static String shown(String text) {
        return text.substring(0, Math.min(MAX_SHOWN_LENGTH, text.length()));
    }
}
