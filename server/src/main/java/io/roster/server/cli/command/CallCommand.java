// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.AuthGrpc;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.DependenciesGrpc;
import io.roster.proto.v1.DiagnosisGrpc;
import io.roster.proto.v1.DrainsGrpc;
import io.roster.proto.v1.MoveGrpc;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.SecretsGrpc;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import io.roster.server.text.Suggestion;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The command {@code call}. */
@Command(description = "Calls any unary method of the gRPC API and prints the response as JSON.")
final class CallCommand extends ServerCommand {

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "METHOD",
            description = "A method such as GetServer or Config/History. Omit it to list the methods.")
    private String method = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "JSON",
            defaultValue = "{}",
            description = "The request. Default: {}.")
    private String request = "";

    @Override
    protected void run(Connection server, PrintWriter out) {
        if (method.isEmpty()) {
            invocation.warnOfIgnored("without METHOD", "--json", "--output", "--token-file");
            names().forEach(out::println);
            return;
        }
        MethodDescriptor<?, ?> called = methods()
                .filter(each -> each.getFullMethodName().endsWith('/' + method)
                        || each.getFullMethodName().endsWith('.' + method)
                        || each.getFullMethodName().equals(method))
                .findFirst()
                .orElseThrow(() ->
                        new CommandException("method: " + method + " (expected: one that `roster call` lists)"
                                + Suggestion.of(
                                        method,
                                        method.contains("/")
                                                ? names()
                                                : methods()
                                                        .map(each -> String.valueOf(each.getBareMethodName()))
                                                        .toList())));
        out.println(json(call(server, called), false));
    }

    @SuppressWarnings("unchecked") // The message is built from the prototype of the method.
    private <Q, R> Message call(Connection server, MethodDescriptor<Q, R> called) {
        Message.Builder message = ((Message)
                        Objects.requireNonNull(((MethodDescriptor.PrototypeMarshaller<Q>) called.getRequestMarshaller())
                                .getMessagePrototype()))
                .newBuilderForType();
        try {
            JsonFormat.parser().merge(request, message);
        } catch (InvalidProtocolBufferException malformed) {
            throw new CommandException("request: " + malformed.getMessage() + " (expected: a "
                    + message.getDescriptorForType().getFullName() + " in JSON)");
        }
        return (Message)
                ClientCalls.blockingUnaryCall(server.channel(), called, Connection.options(), (Q) message.build());
    }

    private static Stream<MethodDescriptor<?, ?>> methods() {
        return Stream.of(
                        OperatorGrpc.getServiceDescriptor(),
                        RegistryGrpc.getServiceDescriptor(),
                        ConfigGrpc.getServiceDescriptor(),
                        MoveGrpc.getServiceDescriptor(),
                        DrainsGrpc.getServiceDescriptor(),
                        SecretsGrpc.getServiceDescriptor(),
                        OverviewGrpc.getServiceDescriptor(),
                        DiagnosisGrpc.getServiceDescriptor(),
                        DependenciesGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .filter(each -> each.getType() == MethodDescriptor.MethodType.UNARY);
    }

    static List<String> names() {
        return methods()
                .map(each -> each.getFullMethodName().replace("roster.v1.", ""))
                .sorted()
                .toList();
    }
}
