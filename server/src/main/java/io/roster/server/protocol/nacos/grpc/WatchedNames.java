// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.collect.Iterators;
import io.roster.server.admin.configs.ConfigPermissions;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.ReturningListeners;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The names that fuzzy watches follow, and Nacos's words for them. Services and configurations both have names of three parts, so a
 * {@link ServiceName} stands for either. Thread: any.
 */
sealed interface WatchedNames {

    /** Those that may match a pattern. */
    Iterator<ServiceName> candidates(FuzzyPattern pattern);

    boolean exists(ServiceName name);

    /** Whether a name that does not exist may only be late. */
    boolean mayBeIncomplete();

    /** Completes when this server has the names that a client may know from other members; may fail. */
    default CompletableFuture<Void> whenCurrent() {
        return CompletableFuture.completedFuture(null);
    }

    Predicate<ServiceName> readable(Caller caller);

    /** Reads the key of a name; null if it is not one. */
    @Nullable
    ServiceName parse(String key);

    /** The beginning of the types of messages, and in lower case their module. */
    String module();

    /** Writes a name that has begun or ceased to exist: within a batch, or as a message of its own. */
    void write(JsonGenerator json, ServiceName name, boolean exists, boolean isInBatch) throws IOException;

    /** The names of services. */
    record Services(Registry registry, AccessControl access) implements WatchedNames {

        @Override
        public Iterator<ServiceName> candidates(FuzzyPattern pattern) {
            return registry.inheritance().names(pattern.namespace(), pattern.onlyGroup(), null);
        }

        @Override
        public boolean exists(ServiceName name) {
            return registry.inheritance().exists(name);
        }

        @Override
        public boolean mayBeIncomplete() {
            return registry.lists().states().isIncomplete();
        }

        @Override
        public Predicate<ServiceName> readable(Caller caller) {
            return access.readable(caller);
        }

        @Override
        public @Nullable ServiceName parse(String key) {
            return FuzzyPattern.parseKey(key);
        }

        @Override
        public String module() {
            return "Naming";
        }

        @Override
        public void write(JsonGenerator json, ServiceName name, boolean exists, boolean isInBatch) throws IOException {
            if (!isInBatch) {
                json.writeStringField("syncType", "FUZZY_WATCH_RESOURCE_CHANGED");
            }
            json.writeStringField("serviceKey", FuzzyPattern.key(name));
            json.writeStringField("changedType", exists ? "ADD_SERVICE" : "DELETE_SERVICE");
        }
    }

    /** The names of configurations; their keys are {@code dataId+group+namespace}. */
    record Configs(ConfigStore store, ConfigPermissions permissions, ReturningListeners returning)
            implements WatchedNames {

        static ServiceName name(ConfigKey key) {
            return new ServiceName(key.namespace(), key.group(), key.dataId());
        }

        private static ConfigKey key(ServiceName name) {
            return new ConfigKey(name.namespace(), name.group(), name.name());
        }

        @Override
        public Iterator<ServiceName> candidates(FuzzyPattern pattern) {
            return Iterators.transform(
                    store.configs().withInherited(pattern.namespace(), store.configs()::ofNamespace), Configs::name);
        }

        @Override
        public boolean exists(ServiceName name) {
            ConfigEntry entry = store.configs().findOrInherit(key(name));
            return entry != null && entry.current() != null;
        }

        @Override
        public boolean mayBeIncomplete() {
            return false;
        }

        @Override
        public CompletableFuture<Void> whenCurrent() {
            return returning.readIndex().whenCurrent();
        }

        @Override
        public Predicate<ServiceName> readable(Caller caller) {
            Predicate<ConfigKey> readable = permissions.readable(caller);
            return name -> readable.test(key(name));
        }

        @Override
        public @Nullable ServiceName parse(String key) {
            List<String> parts = Stream.of(key.split("\\+", 4))
                    .map(part -> part.replace("%2B", "+").replace("%25", "%"))
                    .toList();
            return parts.size() == 3 ? new ServiceName(parts.get(2), parts.get(1), parts.get(0)) : null;
        }

        @Override
        public String module() {
            return "Config";
        }

        @Override
        public void write(JsonGenerator json, ServiceName name, boolean exists, boolean isInBatch) throws IOException {
            json.writeStringField(
                    "groupKey",
                    Stream.of(name.name(), name.group(), name.namespace())
                            .map(part -> part.replace("%", "%25").replace("+", "%2B"))
                            .collect(Collectors.joining("+")));
            json.writeStringField(
                    isInBatch ? "changedType" : "changeType",
                    !exists ? "DELETE_CONFIG" : isInBatch ? "ADD_CONFIG" : "CONFIG_CHANGED");
        }
    }
}
