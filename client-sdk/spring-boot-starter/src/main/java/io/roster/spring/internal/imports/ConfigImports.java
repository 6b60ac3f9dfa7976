// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.client.ConfigName;
import io.roster.client.RosterClient;
import io.roster.spring.RosterConnectionDetails;
import io.roster.spring.internal.setup.ClientFactory;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.core.NestedExceptionUtils;

/**
 * The imported configurations of one application, and their client. It exists before the application's context and its
 * {@code RosterClient} bean. Thread: any; the maps are guarded by this.
 */
public final class ConfigImports implements AutoCloseable {

    /** There is more than one only if an import changes these properties for further imports. */
    private record Login(
            List<String> servers,
            @Nullable String user,
            @Nullable String token,
            @Nullable Path tokenFile) {}

    private final Map<Login, RosterClient> clients = new HashMap<>();
    private final Map<ConfigName, ImportedConfig> imports = new LinkedHashMap<>();
    private final Set<String> skipped = new ConcurrentSkipListSet<>();
    private final Startup startup = new Startup();
    private volatile Runnable onDelivery = () -> {};

    /** Null until the application is ready. */
    private volatile @Nullable RosterConnectionDetails ofContext;

    public Startup startup() {
        return startup;
    }

    /** Returns an import; a new one subscribes in the background. */
    synchronized ImportedConfig open(ConfigName name, ClientFactory factory) {
        return imports.computeIfAbsent(name, absent -> {
            ImportedConfig added = new ImportedConfig(name, () -> onDelivery.run());
            subscribe(added, factory);
            return added;
        });
    }

    /** Notes an import that was not read because the starter was off. */
    void skip(String location) {
        skipped.add(location);
    }

    List<String> skipped() {
        return List.copyOf(skipped);
    }

    /** Runs a task now and after each delivery. The connection is the final one: tests set the server late. */
    public synchronized void follow(ClientFactory factory, Runnable task) {
        ofContext = factory.details();
        onDelivery = task;
        imports.values().forEach(each -> subscribe(each, factory));
        task.run();
    }

    private void subscribe(ImportedConfig config, ClientFactory factory) {
        config.subscribe(factory.details().getServers(), () -> client(factory));
    }

    private synchronized RosterClient client(ClientFactory factory) {
        RosterConnectionDetails details = factory.details();
        Login login = new Login(details.getServers(), details.getUser(), details.getToken(), details.getTokenFile());
        return clients.computeIfAbsent(login, absent -> factory.forImports(this::renewedBundle));
    }

    private @Nullable SslBundle renewedBundle() {
        RosterConnectionDetails details = ofContext;
        return details == null ? null : details.getSslBundle();
    }

    /** Whether the imports have waited for these servers in vain, and still have no connection. */
    public synchronized boolean isOffline(List<String> servers) {
        return clients.entrySet().stream()
                .anyMatch(each -> each.getKey().servers().equals(servers)
                        && each.getValue().isOffline());
    }

    public synchronized List<ImportedConfig> all() {
        return List.copyOf(imports.values());
    }

    /** Those that the running refresh has read. */
    public List<ImportedConfig> readAgain() {
        return all().stream().filter(ImportedConfig::isReadAgain).toList();
    }

    /** How many versions the application has reported as rejected. */
    public synchronized long rejections() {
        return clients.values().stream()
                .mapToLong(client -> client.metrics().configRejections())
                .sum();
    }

    public synchronized void remove(ImportedConfig config) {
        imports.values().remove(config);
        config.unsubscribe();
    }

    /** See {@link ImportedConfig#problem}, or else the need for a restart, and any ciphertext; by import. */
    public Map<String, String> problems() {
        Map<String, String> problems = new TreeMap<>();
        for (ImportedConfig each : all()) {
            List<String> keys = each.unused().needRestart();
            if (!keys.isEmpty()) {
                problems.put(each.toString(), "may need a restart for " + String.join(", ", keys));
            }
            each.problem().ifPresent(problem -> problems.put(each.toString(), problem));
            List<String> sealed = each.sealedProperties();
            if (!sealed.isEmpty()) {
                problems.merge(each.toString(), "has " + Ciphertext.describe(sealed), (one, two) -> one + "; " + two);
            }
        }
        return problems;
    }

    /** Placeholders carry a secret into other imports, so the message of any failure may then quote one. */
    public boolean hasSeenSecrets() {
        return all().stream().anyMatch(ImportedConfig::hasSeenSecrets);
    }

    /** A failure in one line for operators: its first cause, and the property if it is known. */
    public String reason(Throwable failure) {
        if (failure instanceof Ciphertext.FoundException) {
            return String.valueOf(failure.getMessage());
        }
        String property = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException binding) {
                property = binding.getName() + ": ";
            }
        }
        return property
                + (hasSeenSecrets()
                        ? withoutMessage(failure)
                        : NestedExceptionUtils.getMostSpecificCause(failure)
                                .toString()
                                .replaceAll("\\s+", " "));
    }

    /** Keys with the sources that override them. */
    public static String describe(Map<String, String> overridden) {
        return overridden.entrySet().stream()
                .map(each -> each.getKey() + " (set by " + each.getValue() + ")")
                .sorted()
                .collect(Collectors.joining(", "));
    }

    public static String withoutMessage(Throwable failure) {
        return NestedExceptionUtils.getMostSpecificCause(failure).getClass().getName()
                + " (the message is hidden, because it may contain a secret)";
    }

    @Override
    public synchronized void close() {
        imports.values().forEach(ImportedConfig::unsubscribe);
        clients.values().forEach(RosterClient::close);
        clients.clear();
    }
}
