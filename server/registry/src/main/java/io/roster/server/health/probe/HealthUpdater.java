// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.state.CheckedInstance;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.health.probe.ProbeResult.Outcome;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Ack;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the health of one shard's instances when the results of their checks demand it. Before an instance becomes
 * unhealthy, another server tries, too. Confined to the shard's loop.
 */
final class HealthUpdater {

    private static final Logger log = LoggerFactory.getLogger(HealthUpdater.class);

    private final RegistryShard shard;
    private final EventLoop loop;
    private final CheckContext context;

    HealthUpdater(RegistryShard shard, CheckContext context) {
        this.shard = shard;
        this.loop = shard.loop();
        this.context = context;
    }

    /** A check has ended: changes the health of the instance if enough results demand it. */
    void judge(ProbeTarget target, CheckedInstance instance, ProbeResult result) {
        if (target.isChanging) {
            return;
        }
        if (!instance.isHealthy()) {
            if (target.awaitsFirstPass
                    ? result.outcome() == Outcome.PASSED
                    : target.history.hasPassed(target.check().rise())) {
                change(target, instance.claim().client(), true, result);
            }
        } else if (result.outcome() == Outcome.REFUSED
                || target.isUnproven
                || target.history.hasFailed(target.check().fall())) {
            // One refused connection is enough: the machine has answered that no program listens.
            boolean isHeld = result.outcome() == Outcome.NO_ANSWER
                    && context.networkLoss().isHolding(loop.nowMs());
            if (!isHeld) {
                confirm(target, instance.claim().client(), result);
            }
        }
    }

    /** Another server may still reach the instance: then only this server's connection to it is broken. */
    private void confirm(ProbeTarget target, Client client, ProbeResult result) {
        target.isChanging = true;
        context.peers()
                .confirm(
                        target.key,
                        target.check(),
                        second -> loop.run(() -> {
                            target.isChanging = false;
                            if (second.outcome() == Outcome.PASSED) {
                                log.info(
                                        "instance {} of {} stays healthy: its health check fails from this server ({}), but passes from another",
                                        target.key,
                                        target.service,
                                        result.detail());
                            } else if (!target.isRemoved) {
                                change(target, client, false, result);
                            }
                        }));
    }

    /**
     * Changes the health of an instance.
     *
     * @param client has registered the instance that was checked
     */
    private void change(ProbeTarget target, Client client, boolean isHealthy, ProbeResult result) {
        CheckedInstance instance = shard.checked(target.service, target.key);
        if (instance == null || !instance.claim().client().equals(client)) {
            return;
        }
        target.isChanging = true;
        set(
                target,
                instance.claim(),
                isHealthy,
                outcome -> loop.run(() -> {
                    target.isChanging = false;
                    if (outcome.isApplied()) {
                        target.history.clear();
                        target.sinceMs = loop.nowMs();
                        log.info(
                                "instance {} of {} is {}: {}",
                                target.key,
                                target.service,
                                isHealthy ? "healthy again" : "unhealthy",
                                result.detail());
                    }
                }));
    }

    /**
     * A result is part of the saved state, not of the Raft log. Only an instance that is stored as unhealthy needs a
     * durable change to become healthy.
     */
    private void set(ProbeTarget target, Registration claim, boolean isHealthy, Ack<@Nullable Void> ack) {
        if (claim.instance().isPersistent()) {
            share(target, !isHealthy);
        }
        if (claim.instance().isPersistent() && isHealthy && !claim.instance().isHealthy()) {
            context.executor().execute(new SetHealth(target.service, target.key, true), ack);
        } else {
            shard.setCheckResult(claim, !isHealthy, ack);
        }
    }

    private void share(ProbeTarget target, boolean isFailing) {

        context.peers().share(target.service, target.key, isFailing);
    }

    /**
     * Called once in each interval. The server that checks a persistent instance repeats its failure, for members that have missed
     * it.
     */
    void keepShared(ProbeTarget target, Registration claim) {
        if (!claim.isFailing() || !claim.instance().isPersistent() || (target.awaitsFirstPass && target.last == null)) {
            return;
        }

        if (context.peers().responsible(target.service, target.key).isEmpty()) {
            share(target, true);
        }
    }
}
