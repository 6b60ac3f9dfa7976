// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import static io.roster.server.core.model.OverrideFields.ENABLED;
import static io.roster.server.core.model.OverrideFields.WEIGHT;

import com.google.common.collect.Sets;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.DurableCommand.SwapOverride;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.core.model.OverrideOrigins;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.security.AuthorizedRegistry;
import io.roster.server.security.principal.Role;
import io.roster.server.storage.raft.DurableDrains;
import io.roster.server.transport.http.Exchange;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Updates an instance for a caller that has {@code write} but not {@code operate}, as Nacos's {@code rw} allows. Drains
 * and the values of operators stay, but the caller can always disable the instance. Thread: any.
 */
record WriterUpdates(Registry registry, AuthorizedRegistry commands, DurableDrains drains) {

    /** These metadata fields control health checks and traffic rules. */
    private static final String RESERVED = OverrideFields.metadata("roster.");

    boolean isWriter(Exchange exchange, ServiceName service) {
        return !commands.access().permitted(exchange.caller(), Role.OPERATE).test(service);
    }

    /** @param found null if the instance is not registered */
    void update(Exchange exchange, SetOverride request, @Nullable ClaimView found) {
        exchange.answerWhen(registry.instanceNames().resolve(request), spellings -> {
            List<SwapOverride> swaps = spellings.stream()
                    .map(each -> swap(exchange, (SetOverride) each, found))
                    .toList();
            execute(exchange, swaps.iterator());
        });
    }

    private void execute(Exchange exchange, Iterator<SwapOverride> swaps) {
        if (swaps.hasNext()) {
            commands.executeAsWriter(
                    exchange.caller(), swaps.next(), exchange.whenApplied(outcome -> execute(exchange, swaps)));
        } else {
            exchange.data("ok");
        }
    }

    private SwapOverride swap(Exchange exchange, SetOverride request, @Nullable ClaimView found) {
        AttributedOverride stored = drains.override(request.service(), request.key());
        OverrideOrigins origins = stored.origins();
        Map<String, String> given = OverrideFields.of(MetadataView.withoutMarks(request.patch()));
        Map<String, String> ofOperators = ofOperators(request, stored, found);
        Predicate<String> isProtected = field -> field.startsWith(RESERVED) || ofOperators.containsKey(field);

        Map<String, String> present = found == null ? stored.fields() : OverrideFields.of(found.effective());
        boolean enables = Boolean.TRUE.equals(request.patch().enabled());
        boolean switches = OverrideFields.isDisabled(given) || (enables && OverrideFields.isDisabled(present));
        // Clients send all values along when they disable or enable their instance. An absent weight is only a default.
        boolean isIgnored = !switches
                && given.keySet().stream()
                        .filter(isProtected)
                        .filter(field ->
                                !field.equals(WEIGHT) || exchange.parameters().has("weight"))
                        .anyMatch(field -> !Objects.equals(given.get(field), present.get(field)));
        if (isIgnored || (enables && OverrideFields.isDisabled(ofOperators))) {
            commands.access().authorize(exchange.caller(), Role.OPERATE, request.service(), "SetOverride");
        }

        boolean disables = OverrideFields.isDisabled(given) && !OverrideFields.isDisabled(stored.fields());
        Predicate<String> isReplaced = field ->
                request.patch().replaces(field) && (!isProtected.test(field) || (disables && field.equals(ENABLED)));
        given.keySet().removeIf(isReplaced.negate());
        Map<String, String> next = stored.fields();
        next.keySet().removeIf(isReplaced);
        next.putAll(given);
        InstanceOverride values = OverrideFields.override(next);
        Optional.ofNullable(values.metadata()).ifPresent(registry.limits()::metadata);
        OverrideOrigins kept = origins.without(isReplaced);
        return new SwapOverride(
                request.service(),
                request.key(),
                stored,
                new AttributedOverride(
                        values,
                        new OverrideOrigins(
                                Sets.union(kept.written(), given.keySet()), kept.copied(), kept.isDisabledInSource())));
    }

    /** The fields that operators have set under any name of the instance, with the effect of its drains. */
    private Map<String, String> ofOperators(SetOverride request, AttributedOverride stored, @Nullable ClaimView found) {
        Map<String, String> fields = stored.fields();
        Optional.ofNullable(found)
                .map(ClaimView::override)
                .map(OverrideFields::of)
                .ifPresent(fields::putAll);
        fields.keySet().removeIf(field -> !stored.origins().isOfOperator(field));
        fields.putAll(OverrideFields.of(
                found == null ? drains.entry(request.service(), request.key()).drains() : found.drains()));
        return fields;
    }
}
