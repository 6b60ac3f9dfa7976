// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request to change drains, as a value. It takes effect in all its services or in none.
 *
 * @param expectedRevision see {@link Action}; ABORTED if there is another one. Null accepts any
 */
public record DrainCommand(
        Action action,
        Drain drain,
        Map<ServiceName, Set<InstanceKey>> instances,
        @Nullable Long expectedRevision) {

    /** What the command does. The names are stored. */
    public enum Action {
        /** Drains the instances; without any, adds a held drain. It expects the number of earlier starts. */
        START,
        /** Ends the drains with this selector: of the instances or, without any, in the whole scope. */
        END,
        /** Ends the drains of an instance that are not held. It expects the revision of that instance's drains. */
        EXPIRE,
        /** Only separates drains in the metadata view from the overrides of the instances. */
        CONVERT
    }

    /** A command that needs no particular drain. */
    public static DrainCommand about(
            Action action, ServiceName service, Collection<InstanceKey> keys, @Nullable Long expectedRevision) {
        return new DrainCommand(
                action,
                Drain.of(Drain.Selector.INSTANCE, Drain.Scope.ALL),
                Map.of(service, Set.copyOf(keys)),
                expectedRevision);
    }

    /** The drains of an instance after this command. */
    public List<Drain> applyTo(List<Drain> present) {
        return switch (action) {
            case START -> started(present, each -> hasSelector(each) && each.keepsListed() == drain.keepsListed());
            case END -> present.stream().filter(each -> !hasSelector(each)).toList();
            case EXPIRE -> present.stream().filter(Drain::isHeld).toList();
            case CONVERT -> present;
        };
    }

    /** The held drains after this command; FAILED_PRECONDITION if it would end a part of one. */
    public List<Drain> applyToHeld(List<Drain> present) {
        if (!instances.isEmpty()) {
            return present;
        } else if (action == Action.START) {
            return started(present, each -> hasSelector(each) && each.scope().equals(drain.scope()));
        }
        List<Drain> left = new ArrayList<>();
        for (Drain each : present) {
            if (!hasSelector(each) || !drain.scope().overlaps(each.scope())) {
                left.add(each);
            } else if (!drain.scope().contains(each.scope())) {
                throw RegistryException.precondition(
                        "nothing was changed: the " + each.selector() + " is drained in " + each.scope()
                                + ", and a drain cannot be ended in part. Undrain it with that scope or a wider one");
            }
        }
        return List.copyOf(left);
    }

    private boolean hasSelector(Drain other) {
        return other.selector().equals(drain.selector());
    }

    private List<Drain> started(List<Drain> present, Predicate<Drain> isSame) {
        return present.stream().anyMatch(isSame)
                ? present.stream()
                        .map(each -> isSame.test(each) ? each.repeatedAs(drain) : each)
                        .toList()
                : Stream.concat(present.stream(), Stream.of(drain)).toList();
    }
}
