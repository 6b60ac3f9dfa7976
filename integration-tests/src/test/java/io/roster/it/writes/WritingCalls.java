// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.Descriptors.MethodDescriptor;
import io.roster.it.fixture.server.ServerTables;
import io.roster.proto.v1.ClientMessage;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The names of all calls of a server that are not declared as reads. */
record WritingCalls(ServerTables tables) {

    /** Before the name of a message of the stream {@code Registry/Connect}. */
    static final String CONNECT = "Connect ";

    /** Before the type of a request of the Nacos gRPC protocol. */
    static final String NACOS = "gRPC ";

    Set<String> all() {
        Set<String> names = new TreeSet<>(methods());
        names.remove("Registry/Connect");
        ClientMessage.getDescriptor()
                .getOneofs()
                .get(0)
                .getFields()
                .forEach(message -> names.add(CONNECT + message.getName()));
        tables.nacosTypes().forEach(type -> names.add(NACOS + type));
        // The router leaves out aliases, which share the route of another path.
        tables.router().permissions().keySet().stream()
                .filter(route -> !route.startsWith("GET ") && !route.contains(" /roster.v1."))
                .forEach(names::add);
        return names;
    }

    /** Those of the native API, such as {@code Operator/SetUser}. */
    List<String> methods() {
        return tables.methods().stream()
                .filter(method -> method.getFile().getPackage().equals("roster.v1"))
                .filter(method -> method.getOptions().getIdempotencyLevel() != IdempotencyLevel.NO_SIDE_EFFECTS)
                .map(WritingCalls::name)
                .toList();
    }

    private static String name(MethodDescriptor method) {
        return method.getService().getName() + '/' + method.getName();
    }
}
