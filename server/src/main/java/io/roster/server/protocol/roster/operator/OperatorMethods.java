// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.operator;

import io.grpc.ServerServiceDefinition;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.core.state.Registry;
import io.roster.server.operator.OperatorService;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.roster.call.NativeDecoder;
import io.roster.server.protocol.roster.call.UnaryMethods;
import io.roster.server.transport.grpc.GrpcServiceBuilder;

/** The Operator service: which method is answered by which call. Thread: any. */
public final class OperatorMethods {

    private final UnaryMethods methods;

    public OperatorMethods(ProtocolContext shared) {
        this.methods = new UnaryMethods(shared);
    }

    public ServerServiceDefinition definition(OperatorService operator, Registry registry, NativeDecoder decoder) {
        ServerWideCalls servers = new ServerWideCalls(operator, registry, decoder);
        ClientCalls clients = new ClientCalls(operator, registry);
        ServiceCalls services = new ServiceCalls(operator, registry, decoder);
        NamespaceCalls namespaces = new NamespaceCalls(operator, decoder);
        PropagationCalls propagation = new PropagationCalls(operator.propagation(), registry.epoch(), decoder);
        HistoryCalls history = new HistoryCalls(operator.history(), decoder);
        AccessCalls accounts = new AccessCalls(operator.accounts());
        GrpcServiceBuilder service = new GrpcServiceBuilder(OperatorGrpc.getServiceDescriptor());
        methods.add(service, OperatorGrpc.getGetServerMethod(), servers::getServer);
        methods.add(service, OperatorGrpc.getListClientsMethod(), clients::listClients);
        methods.add(service, OperatorGrpc.getGetClientMethod(), clients::getClient);
        methods.add(service, OperatorGrpc.getListDiscoveryClientsMethod(), clients::listDiscoveryClients);
        methods.add(service, OperatorGrpc.getListSubscribersMethod(), services::listSubscribers);
        methods.add(service, OperatorGrpc.getListClaimsMethod(), services::listClaims);
        methods.add(service, OperatorGrpc.getSetOverrideMethod(), services::setOverride);
        methods.add(service, OperatorGrpc.getRemoveOverrideMethod(), services::removeOverride);
        methods.add(service, OperatorGrpc.getListOverridesMethod(), services::listOverrides);
        methods.add(service, OperatorGrpc.getSetServiceMethod(), services::setService);
        methods.add(service, OperatorGrpc.getDeleteServiceMethod(), services::deleteService);
        methods.add(service, OperatorGrpc.getListMembersMethod(), servers::listMembers);
        methods.add(service, OperatorGrpc.getSetHealthMethod(), services::setHealth);
        methods.add(service, OperatorGrpc.getListHealthChecksMethod(), services::listHealthChecks);
        methods.add(service, OperatorGrpc.getExplainMethod(), services::explain);
        methods.add(service, OperatorGrpc.getGetPropagationMethod(), propagation::get);
        methods.add(service, OperatorGrpc.getWaitForPropagationMethod(), propagation::await);
        methods.add(service, OperatorGrpc.getDrainMethod(), propagation::drain);
        methods.add(service, OperatorGrpc.getListChangesMethod(), history::changes);
        methods.add(service, OperatorGrpc.getListInstancesAtMethod(), history::listAt);
        methods.add(service, OperatorGrpc.getListAuditEventsMethod(), history::auditEvents);
        methods.add(service, OperatorGrpc.getListNamespacesMethod(), namespaces::listNamespaces);
        methods.add(service, OperatorGrpc.getSetNamespaceMethod(), namespaces::setNamespace);
        methods.add(service, OperatorGrpc.getDeleteNamespaceMethod(), namespaces::deleteNamespace);
        methods.add(service, OperatorGrpc.getListHeldRemovalsMethod(), servers::listHeldRemovals);
        methods.add(service, OperatorGrpc.getResolveHeldRemovalsMethod(), servers::resolveHeldRemovals);
        methods.add(service, OperatorGrpc.getListHeldLossesMethod(), servers::listHeldRemovals);
        methods.add(service, OperatorGrpc.getResolveHeldLossMethod(), servers::resolveHeldRemovals);
        methods.add(service, OperatorGrpc.getAddMemberMethod(), servers::addMember);
        methods.add(service, OperatorGrpc.getRemoveMemberMethod(), servers::removeMember);
        methods.add(service, OperatorGrpc.getForgetMemberMethod(), servers::forgetMember);
        methods.add(service, OperatorGrpc.getTransferLeaderMethod(), servers::transferLeader);
        methods.add(service, OperatorGrpc.getEndStartupGraceMethod(), servers::endStartupGrace);
        methods.add(service, OperatorGrpc.getListPrincipalsMethod(), accounts::principals);
        methods.add(service, OperatorGrpc.getSetUserMethod(), accounts::setUser);
        methods.add(service, OperatorGrpc.getDeleteUserMethod(), accounts::deleteUser);
        methods.add(service, OperatorGrpc.getListUserRolesMethod(), accounts::roles);
        methods.add(service, OperatorGrpc.getSetUserRoleMethod(), accounts::setRole);
        methods.add(service, OperatorGrpc.getDeleteUserRoleMethod(), accounts::deleteRole);
        methods.add(service, OperatorGrpc.getCreateTokenMethod(), accounts::createToken);
        methods.add(service, OperatorGrpc.getDeleteTokenMethod(), accounts::deleteToken);
        methods.add(service, OperatorGrpc.getSetLogLevelMethod(), servers::setLogLevel);
        return service.build();
    }
}
