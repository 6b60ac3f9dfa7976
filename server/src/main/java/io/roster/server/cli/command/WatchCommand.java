// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.text.Text;
import java.io.PrintWriter;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code watch}. */
@Command(description = "Prints the instances of a service and then each change (+ added, ~ changed, - removed).")
final class WatchCommand extends ServerCommand {

    @Mixin
    private final ServiceArgument service = new ServiceArgument();

    @Override
    protected void run(Connection server, PrintWriter out) {
        Iterator<ServerMessage> messages = server.streams()
                .watch(WatchRequest.newBuilder()
                        .setService(service.ref())
                        .setAcceptsParts(true)
                        .build());
        Set<InstanceKey> listed = new HashSet<>();
        boolean isContinued = false;
        while (messages.hasNext()) {
            ServerMessage message = messages.next();
            if (isJson()) {
                out.println(json(message, true));
            } else if (message.hasSnapshot()) {
                out.println(now() + " revision " + message.getSnapshot().getRevision() + ", "
                        + Table.count(message.getSnapshot().getInstancesCount(), "instance"));
                if (!isContinued) {
                    listed.clear();
                }
                isContinued = message.getSnapshot().getMore();
                for (Instance each : message.getSnapshot().getInstancesList()) {
                    listed.add(key(each));
                    out.println("  = " + text(each));
                }
            } else if (message.hasDiff()) {
                out.println(now() + " revision " + message.getDiff().getToRevision());
                message.getDiff()
                        .getUpsertedList()
                        .forEach(each -> out.println((listed.add(key(each)) ? "  + " : "  ~ ") + text(each)));
                message.getDiff().getRemovedList().forEach(listed::remove);
                message.getDiff()
                        .getRemovedList()
                        .forEach(each -> out.println("  - " + Table.printable(Table.address(each))));
            } else {
                out.println(now() + " " + Table.printable(message.getGoAway().getMessage()));
            }
            if (out.checkError()) {
                // The program that read the output has ended.
                return;
            }
        }
    }

    private static String now() {
        return LocalTime.now(ZoneId.systemDefault())
                .truncatedTo(ChronoUnit.MILLIS)
                .toString();
    }

    private static String text(Instance instance) {
        return Table.printable(Text.address(instance.getIp(), instance.getPort())
                + (instance.getHealthy() ? "" : " unhealthy")
                + (instance.getWeight() == 1 ? "" : " weight " + instance.getWeight())
                + (instance.getMetadataCount() == 0 ? "" : " " + new TreeMap<>(instance.getMetadataMap())));
    }

    private static InstanceKey key(Instance instance) {
        return InstanceKey.newBuilder()
                .setIp(instance.getIp())
                .setPort(instance.getPort())
                .setCluster(instance.getCluster())
                .build();
    }
}
