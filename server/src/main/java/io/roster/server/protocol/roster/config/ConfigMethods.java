// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.config;

import io.grpc.ServerServiceDefinition;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.server.operator.ConfigOperations;
import io.roster.server.protocol.roster.call.RosterContext;
import io.roster.server.protocol.roster.call.UnaryMethods;
import io.roster.server.protocol.roster.call.UnaryReplies;
import io.roster.server.transport.grpc.GrpcServiceBuilder;
import io.roster.server.transport.grpc.OutboundMarshaller;
import java.util.concurrent.Executor;

/** The Config service: which method is answered by which call. Thread: any. */
public final class ConfigMethods {

    private final RosterContext context;
    private final ConfigWatchers watchers;

    public ConfigMethods(RosterContext context, ConfigWatchers watchers) {
        this.context = context;
        this.watchers = watchers;
    }

    public ServerServiceDefinition definition() {
        ConfigOperations configs = context.shared().operator().configs();
        ConfigCalls calls = new ConfigCalls(configs, context.decoder());
        UnaryMethods methods = new UnaryMethods(context.shared());
        GrpcServiceBuilder service = new GrpcServiceBuilder(ConfigGrpc.getServiceDescriptor());
        methods.add(service, ConfigGrpc.getGetMethod(), calls::get);
        methods.add(service, ConfigGrpc.getPublishMethod(), calls::publish);
        methods.add(service, ConfigGrpc.getDeleteMethod(), calls::delete);
        methods.add(service, ConfigGrpc.getListMethod(), on(configs.searches(), calls::list));
        methods.add(service, ConfigGrpc.getHistoryMethod(), calls::history);
        methods.add(service, ConfigGrpc.getRollbackMethod(), calls::rollBack);
        ConfigTransferCalls transfers = new ConfigTransferCalls(configs, context.decoder());
        methods.add(service, ConfigGrpc.getListListenersMethod(), on(configs.searches(), transfers::listListeners));
        methods.add(service, ConfigGrpc.getExportMethod(), on(configs.searches(), transfers::export));
        methods.add(
                service, ConfigGrpc.getImportMethod(), on(configs.transfers().imports(), transfers::importAll));
        methods.add(service, ConfigGrpc.getSetQuotaMethod(), transfers::setQuota);
        methods.add(service, ConfigGrpc.getListQuotasMethod(), transfers::listQuotas);
        service.add(
                ConfigGrpc.getWatchMethod().toBuilder(
                                ConfigGrpc.getWatchMethod().getRequestMarshaller(),
                                new OutboundMarshaller(ConfigEvent.getDefaultInstance()))
                        .build(),
                (call, headers) -> new ConfigWatchStream(context, watchers, call).open());
        return service.build();
    }

    /** Calls that take long do not run on the event loop that has received them. */
    private static <Q, R> UnaryMethods.Body<Q, R> on(Executor threads, UnaryMethods.Body<Q, R> body) {
        return (request, call, caller) ->
                threads.execute(() -> UnaryReplies.guard(call, () -> body.answer(request, call, caller)));
    }
}
