// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.call;

import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.NacosSelectors;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.ConfigNames;
import io.roster.server.protocol.nacos.model.InstanceBody;
import io.roster.server.protocol.nacos.model.NacosDecoder;
import io.roster.server.transport.http.Exchange;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads services and instances from the parameters of a request. The names of the parameters are the same in all API
 * versions. Stateless; thread: any.
 */
public final class FormReader {

    /** Longer than any double with all its digits. */
    private static final int MAX_DECIMAL_LENGTH = 2_048;

    /** Nacos reads one of these on each route and ignores the others, so that a mix-up changes the default namespace. */
    private static final List<String> NAMESPACE_NAMES = List.of("namespaceId", "tenant", "namespace");

    private final NacosDecoder decoder;

    public FormReader(NacosDecoder decoder) {
        this.decoder = decoder;
    }

    public NacosDecoder decoder() {
        return decoder;
    }

    public Limits limits() {
        return decoder.limits();
    }

    /**
     * The service of {@code namespaceId}, {@code groupName} and {@code serviceName}, which may be {@code group@@name}.
     */
    public ServiceName service(Parameters parameters) {
        return decoder.service(
                namespace(parameters),
                parameters.text("groupName", ServiceName.DEFAULT_GROUP),
                parameters.required("serviceName"));
    }

    /** The namespace; absent, empty and {@code public} are the same. */
    public String namespace(Parameters parameters) {
        return Objects.requireNonNullElse(namedNamespace(parameters), ServiceName.DEFAULT_NAMESPACE);
    }

    /**
     * The namespace under any of its names; null if the request names none.
     *
     * @throws HttpError if it names two
     */
    public @Nullable String namedNamespace(Parameters parameters) {
        String named = null;
        for (String name : NAMESPACE_NAMES) {
            String id = namespaceIn(parameters, name);
            if (named == null) {
                named = id;
            } else if (id != null && !id.equals(named)) {
                throw HttpError.illegal(name, "the request also names the namespace " + named + "; name only one.");
            }
        }
        return named;
    }

    /** The namespace in one parameter; null if it is absent. */
    public @Nullable String namespaceIn(Parameters parameters, String name) {
        String id = parameters.find(name);
        // Some clients send a missing tenant as "null".
        return id == null || (name.equals("tenant") && id.equals(NacosDecoder.NULL)) ? null : decoder.namespace(id);
    }

    /** Checks the id of a namespace; empty means the default one. */
    public String namespaceId(String id) {
        return decoder.namespace(id);
    }

    public String group(Parameters parameters) {
        return decoder.group(parameters.text("groupName", ""));
    }

    public InstanceKey key(Parameters parameters) {
        String ip = parameters.required("ip");
        parameters.required("port");
        return decoder.key(ip, parameters.number("port", 0, 0, 65_535), clusterText(parameters));
    }

    /** Whether the request names a cluster. */
    public boolean hasCluster(Parameters parameters) {
        return !clusterText(parameters).isEmpty();
    }

    private static String clusterText(Parameters parameters) {
        return parameters.text("clusterName", parameters.text("cluster", ""));
    }

    /** The instance as an application registers it. */
    public Instance instance(Parameters parameters) {
        InstanceBody body = new InstanceBody();
        body.ip = parameters.required("ip");
        parameters.required("port");
        body.port = parameters.number("port", 0, 0, 65_535);
        body.cluster = clusterText(parameters);
        body.ephemeral = parameters.flag("ephemeral", true);
        Double weight = weight(parameters);
        body.weight = weight == null ? 1 : weight;
        body.enabled = parameters.flag("enabled", "enable", true);
        body.healthy = parameters.flag("healthy", true);
        Map<String, String> metadata = metadata(parameters);
        body.metadata = metadata == null ? Map.of() : metadata;
        return decoder.instance(body);
    }

    /**
     * The instance of a heartbeat. Values that are missing in the heartbeat are taken from the parameters. The cluster of
     * the heartbeat stays empty if neither names one.
     */
    public Instance instance(Parameters parameters, InstanceBody heartbeat) {
        if (heartbeat.ip.isBlank()) {
            heartbeat.ip = parameters.required("ip");
        }
        if (heartbeat.port == 0) {
            heartbeat.port = parameters.number("port", 0, 0, 65_535);
        }
        if (heartbeat.cluster.isEmpty()) {
            heartbeat.cluster = clusterText(parameters);
        }
        return decoder.instance(heartbeat);
    }

    /** The weight, or null if it is absent. */
    public @Nullable Double weight(Parameters parameters) {
        String text = parameters.find("weight");
        if (text == null) {
            return null;
        }
        double weight;
        try {
            weight = decimal(text);
        } catch (NumberFormatException notANumber) {
            weight = Double.NaN;
        }
        return decoder.weight(weight);
    }

    private static double decimal(String text) {
        return text.length() > MAX_DECIMAL_LENGTH ? Double.NaN : Double.parseDouble(text);
    }

    /** The metadata, or null if it is absent or {@code null}. */
    public @Nullable Map<String, String> metadata(Parameters parameters) {
        String text = parameters.find("metadata");
        return text == null || text.equals(NacosDecoder.NULL) ? null : decoder.metadata(text);
    }

    /** The rule by which clients select instances; empty if there is none. */
    public Map<String, String> selector(Parameters parameters) {
        String text = parameters.find("selector");
        if (text == null || text.equals(NacosDecoder.NULL)) {
            return Map.of();
        }
        Map<String, String> selector = json("selector", text);
        return NacosSelectors.isNone(selector) ? Map.of() : selector;
    }

    private Map<String, String> json(String name, String text) {
        try {
            if (text.startsWith("{")) {
                return decoder.metadata(text);
            }
        } catch (RegistryException unreadable) {
            // The refusal names another parameter.
        }
        throw HttpError.illegal(name, "it should be a JSON object.");
    }

    /** The revision of the settings that the caller has read, or null if it does not matter. */
    public @Nullable Long expectedRevision(Parameters parameters) {
        String text = parameters.find("expectedRevision");
        try {
            return text == null ? null : Long.valueOf(text);
        } catch (NumberFormatException notANumber) {
            throw HttpError.illegal("expectedRevision", "the value should be a number.");
        }
    }

    /** How the instances of a cluster are checked, and its metadata. */
    public ClusterSettings clusterSettings(Parameters parameters) {
        ClusterSettings defaults = ClusterSettings.DEFAULT;
        String checker = parameters.find("healthChecker");
        Map<String, String> check = checker == null ? defaults.checker() : json("healthChecker", checker);
        Map<String, String> metadata = metadata(parameters);
        boolean isInstancePortChecked = parameters.flag("useInstancePort4Check", defaults.isInstancePortChecked());
        ClusterSettings settings = new ClusterSettings(
                parameters.number("checkPort", defaults.checkPort(), isInstancePortChecked ? 0 : 1, 65_535),
                isInstancePortChecked,
                check,
                metadata == null ? Map.of() : metadata);
        settings.check().checkPath("healthChecker");
        return settings;
    }

    /** The protection threshold; 0 if it is absent. */
    public double threshold(Parameters parameters) {
        String text = parameters.text("protectThreshold", "0");
        try {
            double threshold = decimal(text);
            if (threshold >= 0 && threshold <= 1) {
                return threshold;
            }
        } catch (NumberFormatException notANumber) {
            // Refused below, like a number out of range.
        }
        throw HttpError.illegal("protectThreshold", "the value should be between 0 and 1.");
    }

    /**
     * The part of a list that a request asks for.
     *
     * @param clusters the value of the parameter for clusters
     */
    public View view(Parameters parameters, String clusters) {
        return decoder.view(clusters, parameters.flag("healthyOnly", false));
    }

    /** The configuration that a request names; the parameters have other names in each version of the API. */
    public ConfigKey configKey(Exchange exchange) {
        Parameters parameters = exchange.parameters();
        String group = configGroup(parameters);
        if (group.isEmpty()) {
            throw HttpError.missing(exchange.path().contains("/v3/") ? "groupName" : "group");
        }
        return ConfigNames.key(decoder, namespace(parameters), group, parameters.required("dataId"));
    }

    /** The author that a request names for its change; empty if it names none. */
    public static String namedAuthor(Parameters parameters) {
        return parameters.text("srcUser", parameters.text("src_user", ""));
    }

    /** The group of configurations; empty if none is named. */
    public static String configGroup(Parameters parameters) {
        return parameters.text("groupName", parameters.text("group", ""));
    }
}
