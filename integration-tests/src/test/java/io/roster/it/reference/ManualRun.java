// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Runs the deployment for a person. The script {@code reference-deployment} passes the number of minutes. */
final class ManualRun {

    private static final int REPORTS_PER_MINUTE = 6;

    private ManualRun() {}

    public static void main(String[] arguments) throws Exception {
        Path folder = ReferenceDeployment.newFolder();
        int minutes = Integer.parseInt(arguments[0]);
        AtomicBoolean hasFailed = new AtomicBoolean();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(folder, hasFailed.get())));
        try {
            run(folder, minutes);
        } catch (Exception | AssertionError failure) {
            hasFailed.set(true);
            throw failure;
        }
    }

    private static void run(Path folder, int minutes) throws Exception {
        ReferenceDeployment site = ReferenceDeployment.start(folder);
        describe(site, folder);
        System.out.printf("%nIt ends in %d min, or with Ctrl-C.%n", minutes);
        String reported = "";
        for (int i = 0; i < minutes * REPORTS_PER_MINUTE; i++) {
            Thread.sleep(TimeUnit.MINUTES.toMillis(1) / REPORTS_PER_MINUTE);
            String report = "Failed calls: %d in prod, %d in test"
                    .formatted(
                            site.prod().failedCalls().size(),
                            site.test().failedCalls().size());
            if (!report.equals(reported)) {
                System.out.println(report);
                reported = report;
            }
        }
    }

    private static void describe(ReferenceDeployment site, Path folder) {
        row("Console", site.api().url());
        row("Logins", "admin (operator), prod and test (each writes its namespace); password " + Servers.PASSWORD);
        row(
                "Commands",
                "export ROSTER_SERVER=%s ROSTER_USER=admin ROSTER_PASSWORD=%s"
                        .formatted(site.api().url(), Servers.PASSWORD));
        for (Zone zone : Zone.values()) {
            row("Zone " + zone, site.loadBalancer().address(zone) + " is the registry for clients");
        }
        for (int server : site.servers().running()) {
            row(
                    "Server " + server,
                    site.servers().api(server).url() + ", pid "
                            + site.servers().process(server).pid());
        }
        for (Namespace namespace : List.of(site.prod(), site.test())) {
            namespace.applications().forEach(each -> row(namespace.name(), each + ", pid " + each.pid()));
        }
        row("Files", folder.toString());
    }

    private static void row(String name, String value) {
        System.out.printf("%-10s%s%n", name, value);
    }

    /** Runs at any end of this process, also at a signal in the middle of the start. */
    private static void cleanUp(Path folder, boolean hasFailed) {
        List<ProcessHandle> own = ProcessHandle.current().children().toList();
        own.forEach(ProcessHandle::destroyForcibly);
        own.forEach(process -> process.onExit().join());
        if (hasFailed) {
            System.err.println("The logs are in " + folder);
        } else {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            } catch (IOException failure) {
                System.err.println("cannot delete " + folder + ": " + failure);
            }
        }
    }
}
