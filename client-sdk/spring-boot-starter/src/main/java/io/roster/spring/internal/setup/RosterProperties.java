// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import io.roster.client.ServiceName;
import io.roster.client.View;
import io.roster.spring.internal.environment.Containers;
import io.roster.spring.internal.environment.PropertyValues;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * The properties that begin with {@code roster}.
 *
 * @param enabled whether the starter does anything; if not, it also skips the imports
 * @param server the addresses of the servers
 * @param group that of this application's service, of those that it calls, and of its configurations
 * @param services which instances of the services that it calls it uses, by their names
 * @param timeout null for the SDK's default, against which the client's own start does not count
 */
public record RosterProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue List<String> server,
        @DefaultValue("public") String namespace,
        @DefaultValue(ServiceName.DEFAULT_GROUP) String group,
        @Nullable Duration timeout,
        @Nullable Duration gracePeriod,
        @Nullable String user,
        @DefaultValue("") String password,
        @Nullable String token,
        @Nullable String tokenFile,
        @Nullable String tlsCa,
        @DefaultValue Ssl ssl,
        @DefaultValue Map<String, String> labels,
        @DefaultValue Map<String, Routing> services,
        @DefaultValue Own instance,
        @DefaultValue Cache cache,
        @DefaultValue Imports config) {

    /**
     * Those that begin with {@code roster.ssl}.
     *
     * @param bundle the name of one of Spring's SSL bundles
     */
    record Ssl(@Nullable String bundle) {}

    /**
     * Those that begin with {@code roster.services.NAME}.
     *
     * @param metadata the entries that an instance must have
     * @param preferMetadata the entries of the instances that get all calls while one of them is healthy
     */
    public record Routing(
            @DefaultValue Map<String, String> metadata,
            @DefaultValue Map<String, String> preferMetadata) {

        /** Rejects a routing that has both. */
        public Routing {
            if (!metadata.isEmpty() && !preferMetadata.isEmpty()) {
                throw new IllegalArgumentException("a service can have either metadata or prefer-metadata, not both");
            }
        }

        View view() {
            return preferMetadata.isEmpty() ? View.metadata(metadata) : View.preferMetadata(preferMetadata);
        }
    }

    /**
     * Those that begin with {@code roster.instance}. Kubernetes sets {@code ROSTER_PORT} to a URL, so no property may have that name.
     *
     * @param service the name under which it registers; by default {@code spring.application.name}
     * @param stopDelay how long it still answers after it has deregistered
     * @param networkInterface the network interface whose address it registers
     * @param followReadiness whether it gets calls only while Spring says that it is ready
     * @param readinessTimeout how long it waits for its first readiness state before it registers without one
     */
    public record Own(
            @DefaultValue("true") boolean register,
            @Nullable String service,
            @Nullable String ip,
            @Nullable Integer port,
            @DefaultValue("DEFAULT") String cluster,
            @DefaultValue("1") double weight,
            @DefaultValue Map<String, String> metadata,
            @DefaultValue("1s") Duration stopDelay,
            @Nullable String networkInterface,
            @DefaultValue("true") boolean followReadiness,
            @DefaultValue("60s") Duration readinessTimeout) {}

    /**
     * Those that begin with {@code roster.cache}.
     *
     * @param enabled whether the application starts from saved configurations and lists while no server responds
     * @param directory where they are saved
     * @param secrets whether configurations with decrypted secrets are saved too
     */
    record Cache(
            @DefaultValue("true") boolean enabled,
            @Nullable String directory,
            @DefaultValue("false") boolean secrets) {
        Path path() {
            return directory == null
                    ? Path.of(System.getProperty("user.home"), ".cache", "roster-client")
                    : Path.of(directory);
        }
    }

    /**
     * Those that begin with {@code roster.config}.
     *
     * @param importProfiles whether an import of {@code app.yaml} also imports {@code app-PROFILE.yaml}
     * @param ciphertext what happens if an import has sealed values that the server has not decrypted
     * @param overridePackagedFiles whether imports win over all configuration files on the class path
     * @param useFinalEnvironment whether an import must come from where the application's final properties say
     * @param refreshable the keys and prefixes that need no restart, although the starter is in doubt about them
     * @param configServerOrder whether imports include their variants, and all have the order of Spring Cloud Config
     */
    public record Imports(
            @DefaultValue("false") boolean importProfiles,
            @DefaultValue("deny") CiphertextPolicy ciphertext,
            @DefaultValue("false") boolean overridePackagedFiles,
            @DefaultValue("true") boolean useFinalEnvironment,
            @DefaultValue List<String> refreshable,
            @DefaultValue("false") boolean configServerOrder) {}

    /** The values of {@code roster.config.ciphertext}. */
    public enum CiphertextPolicy {
        /** As {@link #FAIL} if the server says that the secrets grant is missing, and otherwise as {@link #WARN}. */
        DENY,
        /** The application uses the content, but logs a warning and reports it as rejected. */
        WARN,
        /** The start fails; a running application keeps its values. */
        FAIL,
        IGNORE
    }

    /** An empty value, as from {@code ${NAMESPACE:}}, counts as absent. The entries of maps and lists may be empty. */
    public static RosterProperties of(Binder binder) {
        return binder.bindOrCreate("roster", Bindable.of(RosterProperties.class), new BindHandler() {
            private final Set<ConfigurationPropertyName> containers = new HashSet<>();

            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                Class<?> type = target.getType().toClass();
                if (Containers.includes(type)) {
                    containers.add(name);
                }
                boolean isEmpty = !type.isRecord()
                        && !PropertyValues.covers(containers, name)
                        && binder.bind(name, Bindable.of(String.class))
                                .map(String::isBlank)
                                .orElse(false);
                return isEmpty ? null : target;
            }
        });
    }

    /** The view of a service. Names match as property names do, because a variable cannot spell {@code order-service}. */
    public View viewOf(String service) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(service, '.');
        return Optional.ofNullable(services.get(service))
                .or(() -> services.entrySet().stream()
                        .filter(each -> ConfigurationPropertyName.adapt(each.getKey(), '.')
                                .equals(name))
                        .map(Map.Entry::getValue)
                        .findFirst())
                .map(Routing::view)
                .orElse(View.ALL);
    }

    /** For the starter's own waits. */
    public Duration timeoutOrDefault() {
        return timeout == null ? Duration.ofSeconds(5) : timeout;
    }

    public static String application(Binder binder) {
        return binder.bind("spring.application.name", String.class).orElse("");
    }

    /** Without the secrets. */
    @Override
    public String toString() {
        return "roster.server=" + server;
    }
}
