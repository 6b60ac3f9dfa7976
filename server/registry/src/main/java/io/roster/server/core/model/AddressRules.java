// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.text.Host;
import io.roster.server.text.Text;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the addresses that programs register, for example that of a container which other machines cannot reach. The rule
 * {@code 172.17.0.0/16=connection} replaces each address of this network by the one from which its client connects; a rule can
 * also name an address. Immutable.
 *
 * @param ofServer the rules for all services; those of a service come first
 */
public record AddressRules(NetworkMap ofServer) {

    /** The metadata key that has {@link Instance#sentIp} for consumers, in the saved state and in replication. */
    public static final String REGISTERED = "roster.registered-ip";

    public static final String EXPECTED = "comma-separated rules such as 172.17.0.0/16=connection,10.0.0.7=10.1.0.7";

    private static final String CONNECTION = "connection";
    private static final Pattern WORD = Pattern.compile("[^,=/\\s]+");

    /** A request is respelled before its limits are checked, and each word costs memory. */
    private static final int MAX_RESPELLED_CHARS = 64 << 10;

    /** Reads rules; null if they are not valid. */
    public static @Nullable NetworkMap parse(String text) {
        return NetworkMap.parse(text, value -> value.equals(CONNECTION) || IpNetwork.literal(value) != null);
    }

    /** Typed rules in the spelling that servers of all versions read. */
    public static String canonical(String typed) {
        if (typed.length() > MAX_RESPELLED_CHARS) {
            return typed;
        }
        return WORD.matcher(typed)
                .replaceAll(word -> Matcher.quoteReplacement(
                        word.group().equalsIgnoreCase(CONNECTION) ? CONNECTION : Host.bare(word.group())));
    }

    /** The metadata of a request about a service, with its rules in that spelling. */
    public static Map<String, String> canonical(Map<String, String> metadata) {
        Map<String, String> result = new LinkedHashMap<>(metadata);
        result.computeIfPresent(TrafficRules.ADDRESSES, (key, typed) -> canonical(typed));
        return result;
    }

    /** Whether there is a rule for a service. */
    public boolean applyTo(ServiceSettings settings) {
        return !ofServer.isEmpty() || !settings.policy().addresses().isEmpty();
    }

    /**
     * The key that the rules make of a registered one.
     *
     * @param from the address of the client, {@code ip:port}
     */
    public InstanceKey corrected(ServiceSettings settings, InstanceKey key, String from) {
        if (!applyTo(settings)) {
            return key;
        }
        String value = settings.policy().addresses().valueOf(key.ip());
        value = value.isEmpty() ? ofServer.valueOf(key.ip()) : value;
        String ip = value.equals(CONNECTION) ? Text.host(from) : value;
        return ip.isEmpty() || Host.same(ip, key.ip()) ? key : new InstanceKey(ip, key.port(), key.cluster());
    }

    /** The same for an ephemeral instance. One that is corrected already, and a copy, stay as they are. */
    public Instance corrected(ServiceSettings settings, Instance instance, String from) {
        if (!applyTo(settings)
                || instance.isPersistent()
                || instance.sentIp() != null
                || MigrationMarks.isCopy(instance)) {
            return instance;
        }
        return listedAt(corrected(settings, instance.key(), from), instance);
    }

    /** An instance at another host than the one that its client has sent, which stays one of its names. */
    public static Instance listedAt(InstanceKey key, Instance instance) {
        if (key.equals(instance.key())) {
            return instance;
        }
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put(REGISTERED, instance.key().ip());
        return new Instance(key, instance.weight(), instance.isEnabled(), instance.isHealthy(), metadata)
                .withEureka(instance.eureka())
                .withSentIp(instance.key().ip());
    }

    /** An ephemeral instance that a server has saved or replicated. Never for a request. */
    public static Instance decoded(Instance stored) {
        String ip = stored.metadata().get(REGISTERED);
        return ip == null || MigrationMarks.isCopy(stored) || Host.address(ip) == null ? stored : stored.withSentIp(ip);
    }

    /** An instance without the key if its client has written it: {@link #decoded} would trust it. */
    public static Instance unmarked(Instance instance) {
        return instance.sentIp() == null
                        && instance.metadata().containsKey(REGISTERED)
                        && !MigrationMarks.isCopy(instance)
                ? plainAt(instance.key().ip(), instance)
                : instance;
    }

    /** An instance as its application has registered it. */
    public static Instance registered(Instance instance) {
        String ip = instance.sentIp();
        return ip == null ? instance : plainAt(ip, instance);
    }

    private static Instance plainAt(String ip, Instance instance) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.remove(REGISTERED);
        InstanceKey key =
                new InstanceKey(ip, instance.key().port(), instance.key().cluster());
        return new Instance(key, instance.weight(), instance.isEnabled(), instance.isHealthy(), metadata)
                .withEureka(instance.eureka());
    }

    /** Whether a Eureka instance is listed by its host name, because it shares its IP address with other hosts. */
    public static boolean isListedByHostName(Instance instance) {
        EurekaFields fields = instance.eureka();
        return fields != null
                && instance.sentIp() != null
                && instance.key().ip().equals(fields.hostName());
    }
}
