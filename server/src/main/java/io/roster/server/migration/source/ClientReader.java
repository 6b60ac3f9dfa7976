// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import com.google.common.collect.ImmutableMultimap;
import com.google.common.collect.Multimap;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.protocol.nacos.model.UnservedFeature;
import io.roster.server.security.authentication.Account;
import io.roster.server.security.authentication.UserRole;
import io.roster.server.security.principal.Grant;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The clients and accounts of a {@link SourceReader}, with its rules for threads and errors. The defaults know none. */
public interface ClientReader {
    /**
     * A connection, or an address that sends heartbeats.
     *
     * @param server the one that it is connected to
     * @param address only set if it sends heartbeats; it may then stand for a copy
     * @param version its language and version
     * @param unserved what it uses and Roster does not offer; such a client cannot be sent
     */
    record Remote(
            String id,
            String server,
            @Nullable String address,
            String version,
            boolean canBeSent,
            @Nullable UnservedFeature unserved) {
        public Remote {
            canBeSent &= unserved == null;
        }

        public Remote(String id, String server, @Nullable String address, String version, boolean canBeSent) {
            this(id, server, address, version, canBeSent, null);
        }
    }

    /** One registration of a client. */
    record Place(ServiceName service, InstanceKey key) {
        public String address() {
            return Text.address(key.ip(), key.port());
        }
    }

    /**
     * Users and roles.
     *
     * @param leftOut the permissions that have no form here, by their roles
     * @param writeOnly the grants of the roles that do not allow reading there, by their roles
     */
    record Users(
            List<Account> accounts,
            List<UserRole> roles,
            Multimap<String, String> leftOut,
            Multimap<String, Grant> writeOnly) {}

    /**
     * The names that clients listen or subscribe to. They need not exist. The migration counts only if it has the address of a
     * client.
     *
     * @param unknown why there may be more; empty if these are all
     */
    record Usage(Set<ConfigKey> configs, Set<ServiceName> services, String unknown) {}

    /** Whether a Nacos client on gRPC connects to another server when it is asked to. That of Python fails at the request. */
    static boolean followsReset(String version) {
        return !version.matches("Nacos-Python-Client:v?([012]|3\\.[012])\\..*");
    }

    /** The addresses of the main ports of its servers. */
    List<String> servers() throws IOException;

    /** All clients but the migration itself; null if it cannot list them. */
    default @Nullable List<Remote> all() throws IOException {
        return null;
    }

    /** Can take 20 s. What the source rejects is unknown, and no error. */
    default Usage usage() throws IOException {
        return new Usage(Set.of(), Set.of(), "");
    }

    default List<Place> registrations(Remote client) throws IOException {
        return List.of();
    }

    /** The namespaces that a client of the last {@link #all} uses; null if the source does not reveal them. */
    default @Nullable Set<String> namespaces(Remote client) throws IOException {
        return null;
    }

    /** The IP address of a client of the last {@link #all}, with the port if it sends heartbeats; empty if unknown. */
    default String address(Remote client) {
        return Objects.requireNonNullElse(client.address(), "");
    }

    default Users users() throws IOException {
        return new Users(List.of(), List.of(), ImmutableMultimap.of(), ImmutableMultimap.of());
    }

    /** Whether its clients must log in. */
    boolean needsLogin();

    /** A login token like those that its clients bring along; empty if they have none. */
    default String token() {
        return "";
    }

    /** What an operator should know about this kind and version of registry. */
    default List<String> notes() {
        return List.of();
    }
}
