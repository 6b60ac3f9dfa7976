// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/** The beans that a refresh has destroyed and could not initialize again. Thread: any; nothing here waits. */
public final class DestroyedBeans {

    /** The keys that each bean reads, as far as they are known. */
    private final Map<String, Set<ConfigurationPropertyName>> keysByBean = new ConcurrentHashMap<>();

    DestroyedBeans() {}

    void add(String bean, Set<ConfigurationPropertyName> keys) {
        keysByBean.put(bean, keys);
    }

    void onRebuilt(String bean) {
        keysByBean.remove(bean);
    }

    boolean includes(String bean) {
        return keysByBean.containsKey(bean);
    }

    /** These keys, and those below them, have no effect until a restart. */
    public Set<ConfigurationPropertyName> keys() {
        return keysByBean.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    /** One line for operators; empty if no bean is destroyed. */
    public Optional<String> problem() {
        String names = keysByBean.keySet().stream()
                .map(name -> ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name)
                .sorted()
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("restart the application, because a refresh has destroyed beans that cannot be rebuilt: "
                        + names);
    }
}
