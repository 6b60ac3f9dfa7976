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

    MigrationGuide(Migration run) throws IOException {
        this.run = run;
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
        run.startConsumers();
        run.step("override in Nacos", () -> {
            run.setEnabled(nacos, disabled, false);
            run.override(nacos, weighted, 5, "gray");
            run.override(nacos, weightless, 0, "idle");
        });
    }

    private void copy() {
        run.enter(Phase.READ_ONLY);
        run.step("check, start, and disable in Nacos", () -> {
            run.migrate("check nacos://" + String.join(",", nacos.addresses()) + " --read-only" + run.login);
            run.migrate("start --read-only --history");
            run.expectAgreement();
            run.clients.poll(roster);
            run.clients.subscribe(roster);
            run.setEnabled(nacos, disabledEarly, false);
        });
        restartStandaloneNacos();
        run.restartRoster();
    }

    private void enableWrites() {
        run.enter(Phase.TWO_WAY);
        run.step("enable writes, and drain and override in Roster", () -> {
            run.expectAgreement();
            run.migrate("enable-writes" + run.login);
            run.drain(drained);
            run.drain(drainedEarly);
            run.override(roster, overridden, 3, "blue");
        });
        run.restartRoster();
        restartStandaloneNacos();
    }

    private void giveBothAddresses() {
        run.enter(Phase.BOTH_ADDRESSES);
        run.step("add Roster's address", () -> {
            run.clients.addressServer.set(Stream.concat(nacos.addresses().stream(), roster.addresses().stream())
                    .toList());
            run.provide("newcomer");
        });
        restartStandaloneNacos();
        run.restartRoster();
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
        run.restartRoster();
        restartStandaloneNacos();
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
        restartStandaloneNacos();
        run.restartRoster();
    }

    private void finish() {
        run.enter(Phase.CUT_OVER);
        run.redirectGrpcClients(roster);
        run.switchHttpClients(roster);
        run.outlastExpiry();
        if (nacos.addresses().size() > 1) {
            run.restartNacos();
        }
        run.enter(Phase.ONLY_ROSTER);
        run.step("stop Nacos and finish", () -> {
            run.clients.stopObserving(nacos);
            run.expectAgreement();
            nacos.stopAll();
            run.migrate("finish");
            run.provide("latecomer");
        });
        run.restartRoster();
    }

    /** A cluster loses overrides by itself for minutes after a restart, so it is restarted only in the last phase. */
    private void restartStandaloneNacos() {
        if (nacos.addresses().size() == 1) {
            run.restartNacos();
        }
    }
}
