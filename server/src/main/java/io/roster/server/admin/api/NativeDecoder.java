// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import com.google.common.hash.Hashing;
import io.roster.proto.v1.AckLevel;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigRules;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Converts messages of the native protocol to the types of the registry and checks their values. A refusal names the
 * field as registry.proto does. Stateless; thread: any.
 */
public final class NativeDecoder {

    private static final int MAX_LABELS = 32;
    private static final int LABELS_LENGTH = 1_024;

    private static final int MAX_VIEW_CLUSTERS = 64;

    // Each push repeats the view, and each change compares it with all instances.
    private static final int MAX_VIEW_ENTRIES = 16;
    private static final int MAX_VIEW_LENGTH = 1_024;

    private final Limits limits;

    public NativeDecoder(Limits limits) {
        this.limits = limits;
    }

    public Limits limits() {
        return limits;
    }

    /** Checks metadata that an operator sets. */
    public Map<String, String> metadata(Map<String, String> metadata) {
        limits.checkRules(limits.metadata(metadata));
        return metadata;
    }

    public ServiceName service(ServiceRef ref, String defaultNamespace) {
        return service(ref.getNamespace(), ref.getGroup(), ref.getName(), defaultNamespace);
    }

    /** The same for the fields of a {@link ServiceRef}. */
    public ServiceName service(String namespace, String group, String name, String defaultNamespace) {
        try {
            return limits.service(namespace.isEmpty() ? defaultNamespace : namespace, group, name);
        } catch (RegistryException refusal) {
            throw refusal.within("service");
        }
    }

    public InstanceKey key(io.roster.proto.v1.InstanceKey key) {
        return limits.key(key.getIp(), key.getPort(), key.getCluster());
    }

    public Instance instance(io.roster.proto.v1.Instance instance) {
        return instance(InstanceFields.of(instance));
    }

    private Instance instance(InstanceFields instance) {
        Instance decoded = limits.instance(
                limits.key(instance.ip(), instance.port(), instance.cluster()),
                instance.weight(),
                instance.isEnabled(),
                instance.isHealthy(),
                instance.metadata());
        limits.checkHeartbeats(decoded);
        limits.checkRules(decoded);
        return instance.isPersistent() ? decoded.asPersistent() : decoded;
    }

    /** Checks and decodes the key of a configuration. */
    public ConfigKey configKey(io.roster.proto.v1.ConfigKey key) {
        return within(
                "key",
                () -> ConfigRules.key(
                        limits.namespace(key.getNamespace()),
                        key.getGroup().isEmpty() ? ServiceName.DEFAULT_GROUP : key.getGroup(),
                        key.getDataId()));
    }

    /** Whether an optional field {@code ephemeral} means persistent instances; its default is true. */
    public static boolean isPersistent(boolean hasEphemeral, boolean ephemeral) {
        return hasEphemeral && !ephemeral;
    }

    /** Decodes when a request wants to be acknowledged. */
    public static Ack.Level level(AckLevel level) {
        return switch (level) {
            case ACK_LEVEL_UNSPECIFIED -> Ack.Level.DEFAULT;
            case ACK_LEVEL_LOCAL -> Ack.Level.LOCAL;
            case ACK_LEVEL_ALL -> Ack.Level.ALL;
            case UNRECOGNIZED -> throw RegistryException.invalid("ack_level", "an unknown value", "0, 1 or 2");
        };
    }

    /** Decodes a batch: at least one instance, with distinct keys, all persistent or none. */
    public List<Instance> instances(List<InstanceFields> instances) {
        if (instances.isEmpty()) {
            throw RegistryException.invalid("instances", "none", "at least one instance");
        }
        List<Instance> decoded = new ArrayList<>(instances.size());
        for (int i = 0; i < instances.size(); i++) {
            try {
                decoded.add(instance(instances.get(i)));
            } catch (RegistryException refusal) {
                throw refusal.within("instances[" + i + "]");
            }
        }
        if (decoded.size() > 1) {
            Set<InstanceKey> seen = new HashSet<>();
            for (int i = 0; i < decoded.size(); i++) {
                if (!seen.add(decoded.get(i).key())) {
                    throw RegistryException.invalid(
                            "instances[" + i + "]",
                            decoded.get(i).key().toString(),
                            "each instance only once in a batch");
                }
                if (decoded.get(i).isPersistent() != decoded.get(0).isPersistent()) {
                    throw RegistryException.invalid(
                            "instances[" + i + "].ephemeral",
                            !decoded.get(i).isPersistent(),
                            "the same value for all instances of a request");
                }
            }
        }
        return decoded;
    }

    public List<InstanceKey> keys(List<io.roster.proto.v1.InstanceKey> keys) {
        List<InstanceKey> decoded = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            try {
                decoded.add(key(keys.get(i)));
            } catch (RegistryException refusal) {
                throw refusal.within("instances[" + i + "]");
            }
        }
        return decoded.size() < 2 ? decoded : decoded.stream().distinct().toList();
    }

    public View view(io.roster.proto.v1.View view) {
        return clusters(view).withMetadata(metadata(view), view.getPreferMetadata());
    }

    /** A view that a server has checked already. */
    public static View checkedView(io.roster.proto.v1.View view) {
        return View.of(view.getClustersList(), view.getHealthyOnly())
                .withMetadata(view.getMetadataMap(), view.getPreferMetadata());
    }

    private View clusters(io.roster.proto.v1.View view) {
        if (view.getClustersCount() == 0) {
            return View.of(List.of(), view.getHealthyOnly());
        }
        if (view.getClustersCount() > MAX_VIEW_CLUSTERS) {
            throw RegistryException.invalid(
                    "view.clusters", view.getClustersCount() + " clusters", ErrorText.AT_MOST.of(MAX_VIEW_CLUSTERS));
        }
        return within(
                "view",
                () -> View.of(
                        view.getClustersList().stream().map(limits::cluster).toList(), view.getHealthyOnly()));
    }

    private static Map<String, String> metadata(io.roster.proto.v1.View view) {
        if (view.getMetadataCount() == 0) {
            return Map.of();
        }
        if (view.getMetadataCount() > MAX_VIEW_ENTRIES) {
            throw RegistryException.invalid(
                    "view.metadata", view.getMetadataCount() + " entries", ErrorText.AT_MOST.of(MAX_VIEW_ENTRIES));
        }
        long length = view.getMetadataMap().entrySet().stream()
                .mapToLong(each -> each.getKey().length() + each.getValue().length())
                .sum();
        if (length > MAX_VIEW_LENGTH) {
            throw RegistryException.invalid(
                    "view.metadata", length + " characters", ErrorText.AT_MOST.of(MAX_VIEW_LENGTH));
        }
        return view.getMetadataMap();
    }

    /** Checks a namespace; without a name, its id is the name. */
    public Namespace namespace(io.roster.proto.v1.Namespace namespace) {
        if (namespace.getId().isEmpty()) {
            throw RegistryException.invalid("id", "", "the id of a namespace");
        }
        String parent = namespace.getParent();
        return limits.namespace(namespace.getId(), namespace.getName(), namespace.getDescription())
                .withParent(parent.isEmpty() ? "" : within("parent", () -> limits.namespace(parent)));
    }

    /** Checks the number and the length of a client's labels. */
    public static Map<String, String> labels(Map<String, String> labels) {
        int length = labels.entrySet().stream()
                .mapToInt(label -> label.getKey().length() + label.getValue().length())
                .sum();
        if (labels.size() > MAX_LABELS || length > LABELS_LENGTH) {
            throw RegistryException.invalid(
                    "labels",
                    labels.size() + " labels of " + length + " characters",
                    "at most " + MAX_LABELS + " labels of " + LABELS_LENGTH + " characters in total");
        }
        return labels;
    }

    /** Checks the length of a text that is only shown to operators. */
    public static String label(String field, String text, int most) {
        if (text.length() > most) {
            throw RegistryException.invalid(field, text, ErrorText.TOO_MANY_CHARACTERS.of(most, text.length()));
        }
        return text;
    }

    /**
     * The key of a request, made different for each configuration and service: a caller with badly chosen keys must not cancel the
     * changes of others.
     *
     * @param subject the full name of what the request changes
     */
    public static long requestKey(long chosen, String subject) {
        return chosen == 0
                ? 0
                : Hashing.sha256()
                        .newHasher()
                        .putLong(chosen)
                        .putUnencodedChars(subject)
                        .hash()
                        .asLong();
    }

    /** The service of a unary call. */
    public ServiceName service(ServiceRef ref) {
        return service(ref, ServiceName.DEFAULT_NAMESPACE);
    }

    /** The field {@code instance} of a request. */
    public InstanceKey instanceKey(io.roster.proto.v1.InstanceKey key) {
        return within("instance", () -> key(key));
    }

    /** Decodes a part of a request; a refusal names its field as seen from the whole request. */
    public static <T> T within(String path, Supplier<T> part) {
        try {
            return part.get();
        } catch (RegistryException refusal) {
            throw refusal.within(path);
        }
    }
}
