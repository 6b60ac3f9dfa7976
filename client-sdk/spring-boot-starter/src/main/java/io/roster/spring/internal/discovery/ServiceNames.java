// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.client.ServiceName;
import io.roster.spring.internal.setup.Responses;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The names of the services in the application's group. A lookup never fails: Spring Cloud's health indicator makes
 * one, and the application must not be DOWN because the registry is. Thread: any; the monitor guards the state.
 */
public final class ServiceNames {

    private static final Logger log = LoggerFactory.getLogger(ServiceNames.class);

    /** How long a lookup waits if it has earlier names. */
    private static final long MAX_WAIT_MS = 500;

    private final RosterClient client;
    private final String group;
    private final ServiceLists lists;

    /** Null until the first request has ended. */
    private @Nullable Set<String> known;

    /** Null until the first lookup. */
    private @Nullable Duration pollInterval;

    private CompletableFuture<Void> request = CompletableFuture.allOf();
    private long requestedAtNs;
    private long changes;
    private boolean hasFailed;
    /** Why the last request has failed, unless no server responded. */
    private @Nullable RosterException rejection;

    public ServiceNames(RosterClient client, String group, ServiceLists lists) {
        this.client = client;
        this.group = group;
        this.lists = lists;
    }

    /** @param interval how soon the caller needs to learn of later changes; the server does not push names */
    synchronized CompletableFuture<List<String>> lookUp(Duration interval) {
        boolean isFirst = pollInterval == null || known == null;
        if (pollInterval == null || interval.compareTo(pollInterval) < 0) {
            pollInterval = interval;
        }
        send();
        CompletableFuture<List<String>> names = request.thenApply(unused -> names());
        return isFirst ? names : names.completeOnTimeout(names(), MAX_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    /** Throws the client's exception if the last request was rejected. */
    synchronized void checkAccepted() {
        if (rejection != null) {
            throw rejection;
        }
    }

    /** Asks the server again if that is due. */
    synchronized void poll() {
        if (pollInterval != null && System.nanoTime() - requestedAtNs >= pollInterval.toNanos()) {
            send();
        }
    }

    /** Grows when services come or go. */
    synchronized long changes() {
        return changes + lists.changes();
    }

    /** Those of the last response. */
    synchronized List<String> names() {
        return known == null ? List.of() : List.copyOf(known);
    }

    /** Asks the server in the background, unless a request is under way. */
    synchronized void send() {
        if (request.isDone()) {
            requestedAtNs = System.nanoTime();
            request = client.getServicesAsync("").thenAccept(this::onResponse).exceptionally(failure -> {
                onFailure(failure);
                return null;
            });
        }
    }

    private synchronized void onResponse(List<ServiceName> services) {
        hasFailed = false;
        rejection = null;
        update(services.stream().filter(each -> each.group().equals(group)).map(ServiceName::name));
    }

    private synchronized void onFailure(Throwable failure) {
        if (!hasFailed) {
            log.warn("cannot get the list of services from Roster: {}", failure.getMessage());
        }
        hasFailed = true;
        rejection = !Responses.isTimeout(failure) && failure.getCause() instanceof RosterException cause ? cause : null;
        // Earlier names may be from the local cache, which must not outlast a denial.
        update(Responses.isTimeout(failure) ? names().stream() : Stream.empty());
    }

    private synchronized void update(Stream<String> listed) {
        // A server that has just started may lack services whose lists the client still keeps.
        Set<String> next = Stream.concat(listed, lists.available()).collect(Collectors.toCollection(TreeSet::new));
        if (known != null && !known.equals(next)) {
            known.stream().filter(name -> !next.contains(name)).forEach(lists::forget);
            changes++;
        }
        known = next;
    }
}
