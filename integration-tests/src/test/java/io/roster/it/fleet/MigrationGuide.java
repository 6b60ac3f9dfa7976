// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import io.roster.it.fleet.Migration.Phase;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The phases of the guide, and what operators do meanwhile. Each role has a gRPC and an HTTP provider. Used by one thread. */
final class MigrationGuide {

    private final Migration run;
    private final NacosSide nacos;
    private final RosterSide roster;
    private final String login;

    // These get their values while their clients are on Nacos, and keep them to the end.
    private final List<Provider> disabled;
    private final List<Provider> weighted;
    private final List<Provider> weightless;
    private final List<Provider> drained;
    private final List<Provider> overridden;

    // These return to traffic after their clients have moved to Roster.
    private final List<Provider> disabledEarly;
    private final List<Provider> drainedEarly;

    // These get their values while their clients are on Roster, and other values after the rollback.
    private final List<Provider> disabledLate;
    private final List<Provider> drainedLate;
    private final List<Provider> weightedLate;
    private final List<Provider> overriddenLate;

    /** @param login the options with which commands log in to Nacos */
    MigrationGuide(Migration run, String login) throws IOException {
        this.run = run;
        this.login = login;
        nacos = run.nacos;
        roster = run.roster;
        run.provide("plain");
        disabled = run.provide("disabled");
        weighted = run.provide("weighted");
        weightless = run.provide("weightless");
        drained = run.provide("drained");
        overridden = run.provide("overridden");
        disabledEarly = run.provide("disabledEarly");
        drainedEarly = run.provide("drainedEarly");
        disabledLate = run.provide("disabledLate");
        drainedLate = run.provide("drainedLate");
        weightedLate = run.provide("weightedLate");
        overriddenLate = run.provide("overriddenLate");
    }

    void follow() {
        useNacos();
        copy();
        enableWrites();
        giveBothAddresses();
        cutOver();
        rollBack();
        finish();
    }

    private void useNacos() {
        // While instances join, the response to a subscription can replace a newer push of Nacos.
        run.step("wait for the providers", () -> run.clients.poll(nacos));
        run.step("start the consumers", () -> {
            MigratingClients.KINDS.forEach(run.clients::consume);
            run.clients.subscribe(nacos);
        });
        run.step("override in Nacos", () -> {
            run.setEnabled(nacos, disabled, false);
            run.override(nacos, weighted, 5, "gray");
            run.override(nacos, weightless, 0, "idle");
        });
    }

    private void copy() {
        run.enter(Phase.READ_ONLY);
        run.step("check, start, and disable in Nacos", () -> {
            run.migrate("check nacos://" + String.join(",", nacos.addresses()) + " --read-only" + login);
            run.migrate("start --read-only --history");
            run.expectAgreement();
            run.clients.poll(roster);
            run.clients.subscribe(roster);
            run.setEnabled(nacos, disabledEarly, false);
        });
        run.restart(nacos);
        run.restart(roster);
    }

    private void enableWrites() {
        run.enter(Phase.TWO_WAY);
        run.step("enable writes, and drain and override in Roster", () -> {
            run.expectAgreement();
            run.migrate("enable-writes" + login);
            run.drain(drained);
            run.drain(drainedEarly);
            run.override(roster, overridden, 3, "blue");
        });
        run.restart(roster);
        run.restart(nacos);
    }

    private void giveBothAddresses() {
        run.enter(Phase.BOTH_ADDRESSES);
        run.step("add Roster's address", () -> {
            run.clients.addressServer.set(Stream.concat(nacos.addresses().stream(), roster.addresses().stream())
                    .toList());
            run.provide("newcomer");
        });
        run.restart(nacos);
        run.restart(roster);
        run.outlastExpiry();
    }

    private void cutOver() {
        run.enter(Phase.CUT_OVER);
        run.redirectGrpcClients(roster);
        run.switchHttpClients(roster);
        run.step("enable and undrain in Roster", () -> {
            run.setEnabled(roster, disabledEarly, true);
            run.undrain(drainedEarly);
        });
        run.step("disable, drain and override in both registries", () -> {
            run.setEnabled(nacos, disabledLate, false);
            run.override(nacos, weightedLate, 7, "green");
            run.drain(drainedLate);
            run.override(roster, overriddenLate, 2, "red");
        });
        run.outlastExpiry();
        run.restart(roster);
        run.restart(nacos);
    }

    /** The gRPC clients stay on Nacos during the whole window, which must not make their overrides expire. */
    private void rollBack() {
        run.enter(Phase.ROLLED_BACK);
        run.redirectGrpcClients(nacos);
        run.switchHttpClients(nacos);
        run.step("enable, undrain, and replace the values of the other registry", () -> {
            run.setEnabled(nacos, disabledLate, true);
            run.undrain(drainedLate);
            run.override(roster, weightedLate, 8, "yellow");
            run.override(nacos, overriddenLate, 4, "white");
        });
        run.outlastExpiry();
        run.restart(nacos);
        run.restart(roster);
    }

    private void finish() {
        run.enter(Phase.CUT_OVER);
        run.redirectGrpcClients(roster);
        run.switchHttpClients(roster);
        run.outlastExpiry();
        run.enter(Phase.ONLY_ROSTER);
        run.step("stop Nacos and finish", () -> {
            run.clients.stopObserving(nacos);
            run.expectAgreement();
            for (int server = 0; server < nacos.addresses().size(); server++) {
                nacos.stop(server);
            }
            run.migrate("finish");
            run.provide("latecomer");
        });
        run.restart(roster);
    }
}
