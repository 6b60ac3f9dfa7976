// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.reflect.TypeToken;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.NameResolver.ServiceConfigParser;
import io.grpc.Status;
import io.roster.client.Instance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the service configuration of gRPC for a channel: that of an instance, or one that only selects the load-balancing policy.
 * Belongs to the synchronization context of the channel.
 */
final class ServiceConfigs {
    private static final Logger log = LoggerFactory.getLogger(ServiceConfigs.class);

    private static final String METADATA = "grpc.service-config";
    private static final List<String> POLICY_FIELDS = List.of("loadBalancingConfig", "loadBalancingPolicy");
    private static final TypeToken<Map<String, ?>> OBJECT = new TypeToken<>() {};

    private final ServiceConfigParser parser;
    private String latestText = "";
    private @Nullable ConfigOrError latest;

    ServiceConfigs(ServiceConfigParser parser) {
        this.parser = parser;
    }

    /**
     * The configuration for a list of instances.
     *
     * @param preferredCluster see {@link Target}
     */
    ConfigOrError of(List<Instance> instances, String preferredCluster) {
        String text = instances.stream()
                .map(instance -> instance.metadata().getOrDefault(METADATA, ""))
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
        ConfigOrError present = latest;
        if (present == null || !text.equals(latestText)) {
            latestText = text;
            present = parse(text, preferredCluster);
            latest = present;
        }
        return present;
    }

    private ConfigOrError parse(String text, String preferredCluster) {
        ConfigOrError parsed = parser.parseServiceConfig(withPolicy(read(text), preferredCluster));
        if (parsed.getError() != null && !text.isEmpty()) {
            log.warn(
                    "ignoring the instance metadata {}, because it is not a valid service config: {}",
                    METADATA,
                    describe(parsed.getError()));
            return parser.parseServiceConfig(withPolicy(Map.of(), preferredCluster));
        }
        return parsed;
    }

    /** gRPC's description says only that parsing has failed. */
    private static String describe(Status error) {
        return error.getDescription()
                + (error.getCause() == null ? "" : ": " + error.getCause().getMessage());
    }

    private static Map<String, ?> read(String text) {
        if (text.isEmpty()) {
            return Map.of();
        }
        try {
            Map<String, ?> read = new Gson().fromJson(text, OBJECT);
            return read == null ? Map.of() : read;
        } catch (JsonParseException malformed) {
            log.warn(
                    "ignoring the instance metadata {}, because it is not a valid service config: {}",
                    METADATA,
                    malformed.getMessage());
            return Map.of();
        }
    }

    /** No other policy knows a preferred cluster, so the consumer's preference overrides that of the provider. */
    private static Map<String, ?> withPolicy(Map<String, ?> config, String preferredCluster) {
        if (preferredCluster.isEmpty() && POLICY_FIELDS.stream().anyMatch(config::containsKey)) {
            return config;
        }
        Map<String, Object> whole = new HashMap<>(config);
        POLICY_FIELDS.forEach(whole::remove);
        whole.put(POLICY_FIELDS.get(0), List.of(Map.of(WeightedLoadBalancerProvider.POLICY, Map.of())));
        return whole;
    }
}
