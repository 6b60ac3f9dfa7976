// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import java.util.List;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Spring Cloud needs exactly one bean of each type of a registration, so those of a second registry win over Roster's.
 * Spring's {@code @Fallback} would do the same, but only from Spring Boot 3.4 on. Stateless.
 */
public final class SecondRegistry implements BeanFactoryPostProcessor {

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        preferOther(factory, Registration.class, "rosterRegistration");
        preferOther(factory, ServiceRegistry.class, "rosterServiceRegistry");
        preferOther(factory, AutoServiceRegistration.class, "rosterRegistrationEvents");
    }

    private static void preferOther(ConfigurableListableBeanFactory factory, Class<?> type, String own) {
        List<BeanDefinition> others = Stream.of(factory.getBeanNamesForType(type, true, false))
                .filter(name -> !name.equals(own) && factory.containsBeanDefinition(name))
                .map(factory::getBeanDefinition)
                .filter(BeanDefinition::isAutowireCandidate)
                .toList();
        if (others.size() == 1) {
            others.get(0).setPrimary(true);
        }
    }
}
