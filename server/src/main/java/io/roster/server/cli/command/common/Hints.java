// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.server.text.Suggestion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Reads that only improve what a command prints. Their failure does not change its result. Stateless. */
public final class Hints {

    private static final long TIMEOUT_S = 5;

    private Hints() {}

    /** Makes a call with a short timeout. Empty if it fails. */
    public static <S extends AbstractStub<S>, R> Optional<R> read(S stub, Function<S, R> call) {
        try {
            return Optional.of(call.apply(stub.withDeadlineAfter(TIMEOUT_S, TimeUnit.SECONDS)));
        } catch (StatusRuntimeException | CommandException unavailable) {
            return Optional.empty();
        }
    }

    /** Sentences, each after a space, about the services that the user may have meant. Empty if this one exists. */
    public static String ofNewService(Connection server, Invocation invocation, String name) {
        return new NotFound(server, invocation).hintIfMissing(name).orElse("");
    }

    /** Explains an empty list if its whole namespace is empty for the user. Only operators may list the namespaces. */
    public static void warnOfUnknownNamespace(Connection server, Invocation invocation, String namespace) {
        if (!namespace.isEmpty()
                && !namespace.equals("*")
                && usedNamespaces(server, namespace).isEmpty()) {
            invocation.warn("found no services or configurations in namespace " + namespace
                    + Suggestion.of(namespace, usedNamespaces(server, "")));
        }
    }

    /** Those on the first pages of the services and the configurations. An empty filter is all namespaces. */
    private static Set<String> usedNamespaces(Connection server, String filter) {
        Set<String> used = new TreeSet<>();
        ListServicesRequest services = ListServicesRequest.newBuilder()
                .setNamespace(filter.isEmpty() ? "*" : filter)
                .setPageSize(ServerCommand.PAGE)
                .build();
        read(server.registry(), stub -> stub.listServices(services).getServicesList())
                .orElse(List.of())
                .forEach(each -> used.add(each.getService().getNamespace()));
        ListConfigsRequest configs =
                ListConfigsRequest.newBuilder().setNamespace(filter).build();
        read(server.configs(), stub -> stub.list(configs).getConfigsList())
                .orElse(List.of())
                .forEach(each -> used.add(each.getKey().getNamespace()));
        return used;
    }
}
