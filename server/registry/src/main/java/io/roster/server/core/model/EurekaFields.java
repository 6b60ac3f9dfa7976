// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a Eureka client has registered beside its address and metadata. No request of another protocol can set it.
 * Immutable.
 *
 * @param app in upper case; empty if the fields are partial and the application is the service's name
 * @param strings the fields that are only given back, such as the URLs, by their names in Eureka
 * @param addedKeys the keys of the instance's metadata that the server has derived from these fields
 */
public record EurekaFields(
        String app,
        String id,
        String hostName,
        Port port,
        Port securePort,
        LeaseInfo lease,
        DataCenter dataCenter,
        Map<String, String> strings,
        Set<String> addedKeys,
        Services services,
        EurekaState state) {

    /** The limit of {@link #length}, unless that of metadata is higher. An instance on Amazon needs about 1,200. */
    public static final int MAX_LENGTH = 4_096;

    /** The limit of the entries of a data center. Amazon's has fewer than 20. */
    public static final int MAX_ENTRIES = 32;

    public EurekaFields {
        app = SharedText.of(app);
        strings = SharedText.copyOf(strings);
        addedKeys = Set.copyOf(addedKeys);
    }

    public record Port(int number, boolean isEnabled) {}

    public record LeaseInfo(int renewalS, int durationS) {}

    public record DataCenter(String name, Map<String, String> metadata) {

        public static final DataCenter OWN = new DataCenter("MyOwn", Map.of());

        public DataCenter {
            name = SharedText.of(name);
            metadata = SharedText.copyOf(metadata);
        }
    }

    /**
     * The services in which an instance is registered.
     *
     * @param applicationOnly the one that is the name of its application but not its VIP address, or empty
     */
    public record Services(List<String> names, String applicationOnly) {

        public static final Services UNKNOWN = new Services(List.of(), "");

        public Services {
            names = names.stream().map(SharedText::of).toList();
        }
    }

    /** Whether they were read from {@link EurekaMetadata}. Their application was then never authorized. */
    public boolean isPartial() {
        return services.names().isEmpty();
    }

    public boolean isSameInstance(EurekaFields other) {
        return id.equals(other.id) && (isPartial() || other.isPartial() || app.equals(other.app));
    }

    /** The port that consumers call. */
    public int mainPort() {
        return (securePort.isEnabled() ? securePort : port).number();
    }

    public EurekaFields with(EurekaState next) {
        return new EurekaFields(
                app, id, hostName, port, securePort, lease, dataCenter, strings, addedKeys, services, next);
    }

    /** These fields after the client has set metadata with these keys. */
    public EurekaFields withOwnKeys(Set<String> keys) {
        Set<String> rest = new HashSet<>(addedKeys);
        rest.removeAll(keys);
        return new EurekaFields(app, id, hostName, port, securePort, lease, dataCenter, strings, rest, services, state);
    }

    /** All strings that the client has chosen. */
    public List<String> values() {
        List<String> all = new ArrayList<>(List.of(app, id, hostName));
        all.addAll(strings.values());
        all.addAll(dataCenter.metadata().keySet());
        all.addAll(dataCenter.metadata().values());
        return all;
    }

    /** The number of characters in the {@link #values}. */
    public int length() {
        int length = 0;
        for (String each : values()) {
            length += each.length();
        }
        return length;
    }
}
