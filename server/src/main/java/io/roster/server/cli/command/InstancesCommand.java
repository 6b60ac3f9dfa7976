// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import com.google.common.collect.Lists;
import io.roster.proto.v1.Claim;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceOverride;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.ListClaimsResponse;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.cli.command.common.Table;
import io.roster.server.text.Text;
import java.io.PrintWriter;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code instances}. */
@Command(
        description =
                "Lists the instances of a service with their states, including those that consumers do not receive. Needs the role operate.")
final class InstancesCommand extends ServerCommand {

    @Mixin
    private final ServiceArgument service = new ServiceArgument();

    @Override
    protected void run(Connection server, PrintWriter out) {
        ListClaimsResponse claims = server.operator()
                .listClaims(ListClaimsRequest.newBuilder()
                        .setService(service.ref())
                        .setWithStates(true)
                        .build());
        if (claims.getClaimsCount() == 0) {
            service.requireIn(server);
            if (!isJson() && printInherited(server, out)) {
                return;
            }
        }
        if (isJson()) {
            out.println(json(claims, true));
            return;
        }
        Table table = new Table("INSTANCE", "CLUSTER", "STATE", "WEIGHT", "CLIENT", "METADATA");
        StateText text = StateText.forReader();
        for (Claim claim : claims.getClaimsList()) {
            Instance instance = claim.getInstance();
            InstanceOverride override = claim.getOverride();
            table.row(
                    Text.address(instance.getIp(), instance.getPort())
                            + (claim.getNewest() ? "" : " (hidden by a newer registration)"),
                    instance.getCluster(),
                    claim.getStatesCount() == 0
                            ? "Healthy"
                            : String.join("; ", Lists.transform(claim.getStatesList(), text::of)),
                    override.hasWeight() ? override.getWeight() : instance.getWeight(),
                    claim.getClientId(),
                    metadata(claim));
        }
        table.print(out);
    }

    private boolean printInherited(Connection server, PrintWriter out) {
        String from = server.registry()
                .getService(
                        GetServiceRequest.newBuilder().setService(service.ref()).build())
                .getInheritedFrom();
        if (!from.isEmpty()) {
            Table table = new Table("INSTANCE", "CLUSTER", "HEALTHY", "WEIGHT", "INHERITED FROM");
            server.registry()
                    .listInstances(ListInstancesRequest.newBuilder()
                            .setService(service.ref())
                            .build())
                    .getInstancesList()
                    .forEach(each -> table.row(
                            Text.address(each.getIp(), each.getPort()),
                            each.getCluster(),
                            each.getHealthy() ? "yes" : "no",
                            each.getWeight(),
                            from));
            table.print(out);
        }
        return !from.isEmpty();
    }

    private static Map<String, String> metadata(Claim claim) {
        Map<String, String> metadata = new TreeMap<>(claim.getInstance().getMetadataMap());
        metadata.putAll(claim.getOverride().getMetadataMap());
        return metadata;
    }
}
