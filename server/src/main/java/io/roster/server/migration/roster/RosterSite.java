// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.roster;

import io.roster.proto.v1.ListPrincipalsRequest;
import io.roster.proto.v1.ListUserRolesRequest;
import io.roster.proto.v1.MoveGrpc;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.Principal;
import io.roster.proto.v1.ReportPairingRequest;
import io.roster.proto.v1.ReportPairingResponse;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.server.migration.source.EffectiveGrants;
import io.roster.server.migration.source.OtherSite;
import java.io.IOException;
import java.util.List;

/** The calls to another Roster that a Nacos does not have. */
record RosterSite(RosterLink link) implements OtherSite {

    @Override
    public boolean report(ReportPairingRequest report) throws IOException {
        // Release 0.9 does not have the call, and cannot end a pairing that another site has started.
        ReportPairingResponse response = link.callIfImplemented(MoveGrpc.getReportPairingMethod(), report);
        return response == null || !response.getFinished();
    }

    @Override
    public void setParent(String namespace, String parent) throws IOException {
        SetNamespaceRequest.Builder request = SetNamespaceRequest.newBuilder();
        request.getNamespaceBuilder().setId(namespace).setParent(parent);
        link.call(OperatorGrpc.getSetNamespaceMethod(), request.build());
    }

    @Override
    public List<Principal> accounts() throws IOException {
        return EffectiveGrants.of(
                link.call(OperatorGrpc.getListPrincipalsMethod(), ListPrincipalsRequest.getDefaultInstance())
                        .getPrincipalsList(),
                link.call(OperatorGrpc.getListUserRolesMethod(), ListUserRolesRequest.getDefaultInstance())
                        .getRolesList());
    }
}
