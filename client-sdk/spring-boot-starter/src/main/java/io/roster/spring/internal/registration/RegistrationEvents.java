// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Gives the application Spring Cloud's events and callbacks for its registration. Spring Cloud's own base class
 * registers before the application is ready, and differs between Spring Boot 3 and 4.
 */
public record RegistrationEvents(
        Registration registration,
        ApplicationEventPublisher publisher,
        ObjectProvider<RegistrationLifecycle<Registration>> callbacks)
        implements OwnInstance.Observer, AutoServiceRegistration {

    @Override
    public void beforeRegistration() {
        publisher.publishEvent(new InstancePreRegisteredEvent(this, registration));
        callbacks.orderedStream().forEach(each -> each.postProcessBeforeStartRegister(registration));
    }

    @Override
    public void afterRegistration() {
        callbacks.orderedStream().forEach(each -> each.postProcessAfterStartRegister(registration));
        publisher.publishEvent(new InstanceRegisteredEvent<>(this, registration));
    }

    @Override
    public void beforeStop() {
        callbacks.orderedStream().forEach(each -> each.postProcessBeforeStopRegister(registration));
    }

    @Override
    public void afterStop() {
        callbacks.orderedStream().forEach(each -> each.postProcessAfterStopRegister(registration));
    }
}
