// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import io.roster.it.fixture.security.Access;
import io.roster.it.history.History;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The publishers and subscribers of a run, with their links. Each publisher is used by one thread. */
final class Participants implements AutoCloseable {

    private final History history;
    private final Operations operations;
    private final Access access;
    private final Map<String, Link> links = new LinkedHashMap<>();
    private final Map<String, Subscriber> readers = new LinkedHashMap<>();
    private final Map<String, Role> roles = new LinkedHashMap<>();

    /** A series of publishers with the same behaviour and link, of which one is active at a time. */
    private static final class Role {
        private final String place;
        private volatile @Nullable Publisher publisher;
        private int incarnation;

        Role(String place) {
            this.place = place;
        }
    }

    Participants(History history, Operations operations, ServerUnderTest server) throws IOException {
        this.history = history;
        this.operations = operations;
        this.access = server.access();
        for (String publisher : Plan.PUBLISHERS) {
            links.put(publisher, new Link(server.grpcPort()));
            roles.put(publisher, new Role(publisher));
        }
        links.put(Plan.PRESERVED, new Link(server.grpcPort()));
        Plan.PRESERVED_CLIENTS.forEach(member -> roles.put(member, new Role(Plan.PRESERVED)));
        for (String reader : Plan.READERS) {
            Endpoint line = new Endpoint(access, server.grpcPort());
            if (!reader.endsWith("direct")) {
                Link link = new Link(server.grpcPort());
                links.put(reader, link);
                line = new Endpoint(access, link.port());
            }
            readers.put(reader, reader(reader, line));
        }
    }

    private Subscriber reader(String name, Endpoint line) {
        if (name.startsWith("sdk")) {
            return new SdkSubscriber(name, history, line, Plan.SUBSCRIBED);
        } else if (name.startsWith("nacos")) {
            return new NacosSubscriber(name, history, line, Plan.SUBSCRIBED);
        } else {
            return new StreamSubscriber(name, history, line, Plan.SUBSCRIBED);
        }
    }

    Link link(String client) {
        return find(links, client);
    }

    Subscriber reader(String name) {
        return find(readers, name);
    }

    /** The active publisher of this name; a new one if the last one has ended. */
    Publisher publisher(String name) {
        Role role = find(roles, name);
        Publisher present = role.publisher;
        if (present == null || !present.isUsable()) {
            role.incarnation++;
            present = publisher(
                    role.place,
                    name + '#' + role.incarnation,
                    new Endpoint(access, link(role.place).port()));
            role.publisher = present;
        }
        return present;
    }

    private Publisher publisher(String place, String name, Endpoint line) {
        if (place.equals(Plan.PRESERVED)) {
            return SdkPublisher.withoutGrace(name, place, history, operations, line);
        } else if (place.startsWith("sdk")) {
            return SdkPublisher.byStream(name, place, history, operations, line);
        } else if (place.startsWith("beats")) {
            return SdkPublisher.byHeartbeats(name, place, history, operations, line);
        } else if (place.startsWith("unary")) {
            return new UnaryPublisher(name, place, history, operations, line);
        } else {
            return new StreamPublisher(name, place, history, operations, line);
        }
    }

    private static <T> T find(Map<String, T> from, String name) {
        T found = from.get(name);
        if (found == null) {
            throw new IllegalArgumentException(name + " (expected: one of " + from.keySet() + ')');
        }
        return found;
    }

    /** Records whether the active publisher of this name is connected. Thread: any. */
    void recordIfConnected(String name) {
        Role role = roles.get(name);
        Publisher present = role == null ? null : role.publisher;
        if (present != null) {
            present.recordIfConnected();
        }
    }

    /** Closes all publishers and subscribers. */
    void closeAll() {
        for (Role role : roles.values()) {
            Publisher present = role.publisher;
            if (present != null) {
                present.close();
            }
        }
        readers.values().forEach(Subscriber::close);
    }

    @Override
    public void close() throws IOException {
        closeAll();
        for (Link link : links.values()) {
            link.close();
        }
    }
}
