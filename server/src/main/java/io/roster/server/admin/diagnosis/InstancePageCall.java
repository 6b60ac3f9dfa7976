// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.proto.v1.ListInstancePageResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.server.admin.api.NativeDecoder;
import io.roster.server.admin.api.NativeEncoder;
import io.roster.server.admin.api.UnaryMethods;
import io.roster.server.admin.diagnosis.InstancePage.Row;
import io.roster.server.admin.diagnosis.InstancePage.Selected;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.Zones;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Role;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The call {@code Overview.ListInstancePage}. Thread: any; does not block. */
public record InstancePageCall(
        Registry registry,
        AccessControl access,
        InstanceStates states,
        Predicate<Instance> isOfSilentSite,
        NativeDecoder decoder,
        Lane lane) {

    /** Each task sorts the instances of a service. */
    public static final Purpose PURPOSE = Purpose.operatorCalls("instance-pages");

    public void addTo(UnaryMethods methods) {
        methods.later(OverviewGrpc.getListInstancePageMethod(), (request, caller) -> {
            ServiceName service = decoder.service(request.getService());
            access.authorize(caller, Role.READ, service, "Overview.ListInstancePage");
            InstancePage page = InstancePage.of(request, decoder);
            Executor own = lane.of(caller.budgetName());
            return access.permitted(caller, Role.OPERATE).test(service)
                    ? registry.claims(service).thenComposeAsync(claims -> registered(service, claims, page), own)
                    : CompletableFuture.supplyAsync(() -> listed(service, page), own);
        });
    }

    private CompletableFuture<ListInstancePageResponse> registered(
            ServiceName service, List<ClaimView> claims, InstancePage page) {
        Zones zones = registry.traffic().zones();
        List<Row<ClaimView>> rows =
                claims.stream().map(claim -> row(claim, zones)).toList();
        Selected<ClaimView> selected = page.select(rows);
        ListInstancePageResponse.Builder response = counts(
                selected,
                rows.size(),
                rows.stream().filter(row -> row.source().isNewest()).map(Row::instance));
        return states.encode(service, selected.page())
                .thenApply(encoded -> response.addAllClaims(encoded).build());
    }

    private ListInstancePageResponse listed(ServiceName service, InstancePage page) {
        List<Instance> all = registry.snapshot(service).all().instances();
        Selected<Instance> selected = page.select(all.stream()
                .map(each -> new Row<>(each, each, false, each.metadata().getOrDefault("zone", ""), ""))
                .toList());
        ListInstancePageResponse.Builder response = counts(selected, all.size(), all.stream());
        selected.page()
                .forEach(each -> response.addClaimsBuilder()
                        .setInstance(NativeEncoder.instance(each))
                        .setNewest(true));
        return response.build();
    }

    private static Row<ClaimView> row(ClaimView claim, Zones zones) {
        Instance instance = claim.effective();
        return new Row<>(
                claim,
                instance,
                !claim.drains().isEmpty(),
                zones.of(instance),
                claim.registration().client().info().app());
    }

    private ListInstancePageResponse.Builder counts(Selected<?> selected, int total, Stream<Instance> instances) {
        long serving = instances
                .filter(each -> each.isEnabled() && each.isHealthy() && each.weight() > 0 && !isOfSilentSite.test(each))
                .count();
        return ListInstancePageResponse.newBuilder()
                .setTotal(total)
                .setMatching(selected.matching())
                .setPageNumber(selected.number())
                .setServing((int) serving);
    }
}
