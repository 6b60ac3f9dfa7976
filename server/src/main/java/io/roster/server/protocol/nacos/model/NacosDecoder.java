// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import com.google.common.collect.Maps;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks the values of requests and converts them to the types of the registry, for all Nacos protocols. A refusal has
 * the text of Nacos's parameter check. Stateless; thread: any.
 */
public record NacosDecoder(Limits limits) {

    /** A value that is absent, as clients in JavaScript and other languages write it. */
    public static final String NULL = "null";

    private static final int MAX_CLUSTERS = 64;

    /** The shortest pair of metadata in a list, {@code k=,}, so that longer texts need not be split. */
    private static final int LETTERS_OF_PAIR = 3;

    // The names of the parameters in Nacos's refusals.
    private static final String NAMESPACE = "namespaceId/tenant";
    private static final String GROUP = "group";
    private static final String CLUSTER = "cluster";

    /** A service name. If {@code name} contains a group ({@code group@@name}), {@code group} is ignored. */
    public ServiceName service(String namespace, String group, String name) {
        GroupedName grouped = GroupedName.parse(name, group);
        return checked(() -> limits.service(namespace, grouped.group(), grouped.name()), field -> switch (field) {
            case "namespace" -> illegalText(NAMESPACE, namespace, limits.namespaceLength(), Limits.NAMESPACE_SETTING);
            case "group" -> illegalText(GROUP, grouped.group(), limits.groupLength(), Limits.GROUP_SETTING);
            default -> illegalText("serviceName", grouped.name(), limits.nameLength(), Limits.NAME_SETTING);
        });
    }

    /** Checks a namespace; empty means the default one. */
    public String namespace(String namespace) {
        return checked(
                () -> limits.namespace(namespace),
                field -> illegalText(NAMESPACE, namespace, limits.namespaceLength(), Limits.NAMESPACE_SETTING));
    }

    /** Checks a group; empty means the default one. */
    public String group(String group) {
        return checked(
                () -> limits.group(group),
                field -> illegalText(GROUP, group, limits.groupLength(), Limits.GROUP_SETTING));
    }

    /** Checks a cluster; empty means the default one. */
    public String cluster(String cluster) {
        return checked(
                () -> limits.cluster(cluster),
                field -> illegalText(CLUSTER, cluster, limits.clusterLength(), Limits.CLUSTER_SETTING));
    }

    public InstanceKey key(String ip, int port, String cluster) {
        return checked(() -> limits.key(ip, port, cluster), field -> switch (field) {
            case "port" -> outOfRange(field, 0, 65_535);
            case "cluster" -> illegalText(CLUSTER, cluster, limits.clusterLength(), Limits.CLUSTER_SETTING);
            default -> illegalText("ip", ip, Limits.IP_LENGTH, "");
        });
    }

    public double weight(double weight) {
        return checked(() -> limits.weight(weight), field -> outOfRange(field, 0, 10_000));
    }

    /** Instances. If two have the same key, the last one counts. */
    public List<Instance> instances(Collection<InstanceBody> bodies) {
        Map<InstanceKey, Instance> instances = new LinkedHashMap<>();
        for (InstanceBody body : bodies) {
            Instance instance = instance(body);
            instances.put(instance.key(), instance);
        }
        return List.copyOf(instances.values());
    }

    public Instance instance(InstanceBody body) {
        InstanceKey key = key(body.ip, body.port, body.cluster);
        Instance instance =
                limits.instance(key, weight(body.weight), body.enabled, body.healthy, metadata(body.metadata));
        limits.checkHeartbeats(instance);
        limits.checkRules(instance);
        return body.ephemeral ? instance : instance.asPersistent();
    }

    /**
     * Metadata as a JSON object or as {@code key=value,key=value}. A comma at the end is ignored. The text {@code null},
     * which some clients send for absent metadata, means none.
     */
    public Map<String, String> metadata(String text) {
        return metadata(entries(text));
    }

    /** The same for a service, whose metadata may also turn traffic rules off. */
    public Map<String, String> serviceMetadata(String text) {
        Map<String, String> all = AddressRules.canonical(entries(text));
        Map<String, String> checked = new HashMap<>(all);
        Maps.filterValues(MetadataView.rulesIn(all), String::isEmpty)
                .keySet()
                .forEach(off -> checked.remove(off.key()));
        var unused = metadata(checked);
        return all;
    }

    private Map<String, String> entries(String text) {
        if (text.equals(NULL)) {
            return Map.of();
        }
        Map<String, String> metadata = new HashMap<>();
        if (text.startsWith("{")) {
            try {
                JsonReader.read(text, json -> metadata.putAll(json.texts()));
            } catch (IOException unreadable) {
                throw unreadableMetadata(text);
            }
        } else if (text.length() > LETTERS_OF_PAIR * (limits.metadataLength() + 1L)) {
            throw metadataTooLong();
        } else {
            for (String pair : text.split(",", 0)) {
                int split = pair.indexOf('=');
                if (split < 0) {
                    throw unreadableMetadata(text);
                }
                metadata.put(pair.substring(0, split), pair.substring(split + 1));
            }
        }
        return metadata;
    }

    private Map<String, String> metadata(Map<String, String> metadata) {
        Map<String, String> valid = checked(
                () -> limits.metadata(metadata),
                field -> field.equals("metadata") ? metadataTooLong() : illegalCharacters(field));
        limits.checkRules(valid);
        return valid;
    }

    private RegistryException metadataTooLong() {
        return tooLong("metadata", limits.metadataLength(), Limits.METADATA_SETTING);
    }

    private static RegistryException unreadableMetadata(String text) {
        String shown = text.length() <= 64 ? text : text.substring(0, 64) + '…';
        return RegistryException.invalidText("metadata", "metadata format incorrect:" + shown);
    }

    /** The part of a list that a request asks for: comma-separated clusters, or all if there is none. */
    public View view(String clusters, boolean healthyOnly) {
        if (clusters.isEmpty()) {
            return View.of(List.of(), healthyOnly);
        }
        if (clusters.length() > MAX_CLUSTERS * (limits.clusterLength() + 2)) {
            // Lists are kept together with the text that has selected them.
            throw outOfRange("clusters", 0, MAX_CLUSTERS);
        }
        List<String> names = new ArrayList<>();
        for (String part : clusters.split(",", -1)) {
            String name = part.strip();
            if (!name.isEmpty()) {
                names.add(cluster(name));
            }
        }
        if (names.size() > MAX_CLUSTERS) {
            throw outOfRange("clusters", 0, MAX_CLUSTERS);
        }
        return View.of(names, healthyOnly);
    }

    /** The refusal of a parameter, with the text of Nacos's parameter check. */
    public static RegistryException illegal(String parameter, String problem) {
        return RegistryException.invalidText(parameter, "Param '" + parameter + "' is illegal, " + problem);
    }

    private static RegistryException outOfRange(String parameter, int least, int most) {
        return illegal(parameter, "the value should be between " + least + " and " + most + '.');
    }

    private static RegistryException illegalText(String parameter, String value, int longest, String setting) {
        return value.length() > longest ? tooLong(parameter, longest, setting) : illegalCharacters(parameter);
    }

    /** @param setting follows the text of Nacos; empty if the limit is fixed */
    private static RegistryException tooLong(String parameter, int longest, String setting) {
        String cure = setting.isEmpty() ? "" : " The server's setting " + setting + " allows more.";
        return illegal(parameter, "the param length should not exceed " + longest + '.' + cure);
    }

    private static RegistryException illegalCharacters(String parameter) {
        return illegal(parameter, "illegal characters should not appear in the param.");
    }

    /**
     * Runs a check of the registry and translates its refusal.
     *
     * @param translation returns the refusal to throw for the name of the refused field
     */
    private static <T> T checked(Supplier<T> check, Function<String, RegistryException> translation) {
        try {
            return check.get();
        } catch (RegistryException refusal) {
            throw translation.apply(refusal.field());
        }
    }
}
