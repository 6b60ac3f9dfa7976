// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.PriorityOrdered;

/** Takes part in each binding of a properties singleton with setters, from its first on. Thread: any. */
public final class BoundBeans implements BeanPostProcessor, PriorityOrdered, ConfigurationPropertiesBindHandlerAdvisor {
    private final ConfigurableApplicationContext context;
    private final Map<Object, BoundBean> beans = Collections.synchronizedMap(new IdentityHashMap<>());

    /** The singletons as they were bound, before any library could wrap them. */
    private final Map<String, ConfigurationPropertiesBean> originals = new ConcurrentHashMap<>();

    /** The names of the beans that could not be rebound with their former values either. */
    private final Set<String> skipped = ConcurrentHashMap.newKeySet();

    private final DestroyedBeans destroyed = new DestroyedBeans();

    public BoundBeans(ConfigurableApplicationContext context) {
        this.context = context;
    }

    DestroyedBeans destroyed() {
        return destroyed;
    }

    @Nullable
    BoundBean of(@Nullable Object instance) {
        return beans.get(instance);
    }

    Set<String> names() {
        return Set.copyOf(originals.keySet());
    }

    /** The properties singletons that exist. It creates no lazy ones. */
    List<ConfigurationPropertiesBean> all() {
        return Stream.of(context.getBeanFactory().getBeanDefinitionNames())
                .flatMap(name -> Stream.ofNullable(describe(context, name)))
                .toList();
    }

    /** Null unless the bean is a properties singleton. The owner is the context or one of its parents. */
    @Nullable
    ConfigurationPropertiesBean describe(ConfigurableApplicationContext owner, String name) {
        Object singleton = owner.getBeanFactory().getSingleton(name);
        if (singleton == null) {
            return null;
        }
        ConfigurationPropertiesBean original = owner.equals(context) ? originals.get(name) : null;
        return original == null ? PropertiesBeans.describe(owner, PropertiesBeans.target(singleton), name) : original;
    }

    /** No later refresh rebinds this bean. */
    void skip(ConfigurationPropertiesBean bean) {
        skipped.add(bean.getName());
        Optional.ofNullable(of(bean.getInstance())).ifPresent(BoundBean::keepValues);
    }

    boolean isSkipped(ConfigurationPropertiesBean bean) {
        return skipped.contains(bean.getName());
    }

    Set<ConfigurationPropertyName> leftovers() {
        Set<ConfigurationPropertyName> all = new HashSet<>();
        beans.forEach((instance, bean) -> all.addAll(bean.leftovers()));
        return all;
    }

    void onRefreshEnded() {
        beans.forEach((instance, bean) -> bean.copyValid(false));
    }

    /** Just before the post-processor that binds. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object instance, String name) {
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        if (factory.containsBeanDefinition(name)
                && !factory.containsSingleton(name)
                && factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                && definition.isSingleton()) {
            ConfigurationPropertiesBean bean = PropertiesBeans.describe(context, instance, name);
            if (bean != null) {
                originals.put(name, bean);
            }
            if (bean != null && !PropertiesBeans.isValueObject(bean)) {
                beans.put(instance, new BoundBean(bean, new InitDefaults(bean, definition, factory)));
            }
        }
        return instance;
    }

    @Override
    public Object postProcessAfterInitialization(Object instance, String name) {
        Optional.ofNullable(of(instance)).ifPresent(BoundBean::onInitialized);
        // Each use of a bean in the refresh scope tries to create it. For a singleton, the instance may be a copy.
        if (!originals.containsKey(name)) {
            destroyed.onRebuilt(name);
        }
        return instance;
    }

    @Override
    public BindHandler apply(BindHandler parent) {
        return new BeanBinding(parent, this::of);
    }
}
