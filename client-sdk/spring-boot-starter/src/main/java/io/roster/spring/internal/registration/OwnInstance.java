// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.registration;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import io.roster.spring.internal.setup.Advice;
import io.roster.spring.internal.setup.Responses;
import io.roster.spring.internal.setup.RosterProperties;
import io.roster.spring.internal.setup.SetupException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Keeps the application registered while its web server runs and it accepts traffic: Spring starts this last and stops
 * it first. Thread: any. The monitor guards all state and orders the requests; no thread holds it while it waits for a
 * response or calls the observer.
 *
 * <p>An application that is not ready is deregistered. As an unhealthy instance it would still get calls below the
 * protection threshold, and each shutdown would look like a failure, because Spring begins it by refusing traffic.
 */
public final class OwnInstance implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

    private static final Logger log = LoggerFactory.getLogger(OwnInstance.class);

    /** Whatever the timeout of the client is: a supervisor may kill an application that takes long to stop. */
    private static final long MAX_STOP_WAIT_S = 5;

    /** The time for an offline client to reconnect. It waits 1 s for each server that does not respond. */
    private static final long RECONNECT_WAIT_S = 2;

    /** Is called around the first registration after a start, and around the stop that follows it. */
    public interface Observer {

        default void beforeRegistration() {}

        default void afterRegistration() {}

        default void beforeStop() {}

        default void afterStop() {}
    }

    private record Registered(ServiceName service, Instance instance) {}

    private final RosterClient client;
    private final RosterProperties.Own properties;
    private final OwnDescription description;
    private final ActuatorLocation actuator;
    private final Observer observer;

    /** Completes at the readiness timeout; the first readiness state cancels it. */
    private final CompletableFuture<Void> overdue = new CompletableFuture<>();

    private boolean hasState;
    private boolean isRunning;
    private boolean isReady;
    private boolean isWanted;
    private boolean hasBegun;
    private boolean isListed;

    /** What was sent last; it stays after a deregistration, which may have to be repeated. */
    private @Nullable Registered registered;

    private CompletableFuture<Void> lastRequest = CompletableFuture.allOf();

    public OwnInstance(
            RosterClient client,
            RosterProperties.Own properties,
            OwnDescription description,
            Observer observer,
            ApplicationContext context) {
        if (properties.readinessTimeout().isNegative()) {
            throw new SetupException(
                    "roster.instance.readiness-timeout: " + properties.readinessTimeout() + " (expected: >= 0)");
        }
        this.client = client;
        this.properties = properties;
        this.description = description;
        this.actuator = new ActuatorLocation(context);
        this.observer = observer;
        // Only a context that SpringApplication runs has these arguments, and will be reported as ready.
        isReady = !properties.followReadiness() || !context.containsLocalBean("springApplicationArguments");
        isWanted = properties.register()
                && Stream.of(
                                "spring.cloud.discovery.enabled",
                                "spring.cloud.service-registry.auto-registration.enabled")
                        .allMatch(name -> context.getEnvironment().getProperty(name, Boolean.class, true));
    }

    @Override
    public void start() {
        synchronized (this) {
            isRunning = true;
            registered = null;
            if (!isReady) {
                // The timer's thread must not wait, and listeners need the application's class loader.
                Thread late = new Thread(this::onReadinessTimeout, "roster-registration");
                var unused = overdue.completeOnTimeout(
                                null, properties.readinessTimeout().toMillis(), TimeUnit.MILLISECONDS)
                        .thenRun(late::start);
            }
            if (isWanted && description.port() == null) {
                log.info("the application is not registered, because it has no embedded web server. To register it,"
                        + " for example as a WAR, set roster.instance.port.");
            } else if (isWanted && !isReady) {
                log.info(
                        "{} will be registered when the application is ready (roster.instance.follow-readiness)",
                        description.service());
            }
        }
        begin();
    }

    /** Waits only for the first registration: later events may come from an event loop. */
    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        if (!properties.followReadiness()) {
            return;
        }
        synchronized (this) {
            hasState = true;
            overdue.cancel(false);
            isReady = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
        }
        if (!begin()) {
            var unused = reconcile().exceptionally(failure -> {
                log.warn(
                        "Roster has not confirmed that the readiness state changed to {}: {}",
                        event.getState(),
                        failure.getMessage());
                return null;
            });
        }
    }

    /**
     * Overrides the properties that switch registration on or off.
     *
     * @return completes when the server has confirmed the resulting state
     */
    CompletableFuture<Void> setWanted(boolean wanted) {
        synchronized (this) {
            if (wanted && isRunning && description.port() == null) {
                throw new SetupException(
                        "the application has no port, so it cannot register",
                        "Start a web server in the application, or set roster.instance.port.");
            }
            isWanted = wanted;
        }
        if (begin()) {
            return lastRequest();
        }
        return reconcile();
    }

    /** Also true while the client waits for a server to register with. */
    synchronized boolean isRegistered() {
        return isListed && Responses.isPendingOrAccepted(lastRequest);
    }

    @Override
    public void stop() {
        synchronized (this) {
            isRunning = false;
            if (!hasBegun) {
                return;
            }
            hasBegun = false;
        }
        observer.beforeStop();
        try {
            CompletableFuture<Void> removal = reconcile();
            awaitConnection(removal);
            removal.get(MAX_STOP_WAIT_S, TimeUnit.SECONDS);
            // Callers get the new list within milliseconds, but may have chosen this instance just before.
            Thread.sleep(properties.stopDelay().toMillis());
        } catch (ExecutionException | TimeoutException failure) {
            log.warn(
                    "Roster has not confirmed the deregistration of {}, so consumers may call this"
                            + " instance until its grace period ends: {}",
                    description.name(),
                    failure.toString());
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
        observer.afterStop();
    }

    @Override
    public synchronized boolean isRunning() {
        return isRunning;
    }

    /** Spring never reports an application as ready whose runner does not return, although it serves requests. */
    private void onReadinessTimeout() {
        synchronized (this) {
            if (hasState) {
                return;
            }
            isReady = true;
            if (isDue()) {
                log.warn(
                        "registering {} although it has not reported readiness within"
                                + " roster.instance.readiness-timeout. If the application needs longer to start,"
                                + " raise that timeout.",
                        description.name());
            }
        }
        try {
            begin();
        } catch (RuntimeException failure) {
            log.error("cannot register {}", description.name(), failure);
        }
    }

    /** Makes the first registration if it is due, and returns whether it was. A rejection fails the start. */
    private boolean begin() {
        synchronized (this) {
            if (hasBegun || !isDue()) {
                return false;
            }
            hasBegun = true;
        }
        observer.beforeRegistration();
        try {
            Responses.awaitOrContinue(reconcile(), client);
        } catch (RosterException rejection) {
            throw Advice.add(
                    rejection, Advice.forRegistration(rejection, description.namespace(), description.service()));
        }
        observer.afterRegistration();
        return true;
    }

    private synchronized boolean isDue() {
        return isRunning && isReady && isWanted && description.port() != null;
    }

    private synchronized CompletableFuture<Void> lastRequest() {
        return lastRequest;
    }

    /** Sends what the state requires. A request that has failed is repeated. */
    private synchronized CompletableFuture<Void> reconcile() {
        if (isDue()) {
            // The address and name stay, even if a refresh changes their properties.
            Registered own = registered == null
                    ? new Registered(
                            description.service(),
                            description.instance(Objects.requireNonNull(description.port()), actuator))
                    : new Registered(
                            registered.service(),
                            description.instance(registered.instance().port(), actuator));
            registered = own;
            isListed = true;
            lastRequest = client.registerInstanceAsync(own.service(), own.instance())
                    .thenRun(() -> log.info(
                            "registered {} at {} port {}",
                            own.service(),
                            own.instance().ip(),
                            own.instance().port()));
        } else if (registered != null && (isListed || lastRequest.isCompletedExceptionally())) {
            log.info("deregistering {}", registered.service());
            isListed = false;
            lastRequest = client.deregisterInstanceAsync(registered.service(), registered.instance());
        }
        return lastRequest;
    }

    /** Gives up early if the client has been without a server for long, and still reaches none. */
    private void awaitConnection(CompletableFuture<Void> removal)
            throws InterruptedException, ExecutionException, TimeoutException {
        try {
            if (client.isOffline()) {
                removal.get(RECONNECT_WAIT_S, TimeUnit.SECONDS);
            }
        } catch (TimeoutException late) {
            if (client.isOffline()) {
                throw late;
            }
        }
    }
}
