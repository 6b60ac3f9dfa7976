// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.drain;

import com.google.protobuf.Message;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ScopedSelector;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.Zones;
import io.roster.server.core.state.Applications;
import io.roster.server.core.state.Registration;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances of a machine, a zone or an application within a scope. A drain disables them by overrides, and marks each in its
 * metadata, so that its end can undo exactly this. The mark does not name the scope. Immutable.
 */
record Selection(By by, String value, Scope scope) {

    private static final String MARK = "roster.drained.";

    /** The mark of an override that said {@code enabled} before the first drain. */
    private static final String WAS_ENABLED = "roster.drained-was-enabled";

    private static final InstanceOverride NONE = new InstanceOverride(null, null, null);

    /** What the value is compared with. */
    enum By {
        APP,
        IP,
        ZONE;

        private String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        private String mark() {
            return MARK + word();
        }
    }

    /** @param scope that of the selector, already decoded */
    static Selection of(InstanceSelector selector, Scope scope) {
        ScopedSelector scoped = selector.getScoped();
        Selection selection = switch (selector.getByCase()) {
            case IP, INSTANCE, BY_NOT_SET -> new Selection(By.IP, selector.getIp(), scope);
            case ZONE -> new Selection(By.ZONE, selector.getZone(), scope);
            case APP -> new Selection(By.APP, selector.getApp(), scope);
            case SCOPED ->
                switch (scoped.getByCase()) {
                    case IP, BY_NOT_SET -> new Selection(By.IP, scoped.getIp(), scope);
                    case ZONE -> new Selection(By.ZONE, scoped.getZone(), scope);
                    case APP -> new Selection(By.APP, scoped.getApp(), scope);
                };
        };
        String value = selection.value;
        if (value.isEmpty() || value.length() > Limits.IP_LENGTH || !Text.isLine(value)) {
            throw RegistryException.invalid(
                    selector.hasScoped() ? "selector.scoped" : "selector",
                    value,
                    "an ip, a zone or an app of at most " + Limits.IP_LENGTH + " characters");
        }
        return selection;
    }

    /** The drains that have an instance, each limited to a scope. */
    static Stream<Selection> drainsOf(InstanceOverride override, Scope scope) {
        Map<String, String> metadata = metadata(override);
        return Stream.of(By.values())
                .filter(by -> Boolean.FALSE.equals(override.enabled()) && metadata.containsKey(by.mark()))
                .map(by -> new Selection(by, Objects.requireNonNull(metadata.get(by.mark())), scope));
    }

    private static Map<String, String> metadata(InstanceOverride override) {
        return Objects.requireNonNullElse(override.metadata(), Map.of());
    }

    InstanceSelector message() {
        InstanceSelector.Builder selector = InstanceSelector.newBuilder();
        Message.Builder target =
                scope.equals(Scope.ALL) ? selector : selector.getScopedBuilder().setScope(scope.message());
        target.setField(target.getDescriptorForType().findFieldByName(by.word()), value);
        return selector.build();
    }

    boolean has(ServiceName service, Registration claim, @Nullable InstanceOverride override, Zones zones) {
        return scope.has(service, claim.instance().key())
                && value.equals(
                        switch (by) {
                            case IP -> claim.instance().key().ip();
                            case ZONE ->
                                zones.of(override == null ? claim.instance() : override.applyTo(claim.instance()));
                            case APP -> Applications.of(claim);
                        });
    }

    boolean hasDrained(InstanceOverride override) {
        return Boolean.FALSE.equals(override.enabled())
                && value.equals(metadata(override).get(by.mark()));
    }

    /** An override with this drain; null if an operator has disabled the instance in another way. */
    @Nullable
    InstanceOverride drained(@Nullable InstanceOverride present) {
        InstanceOverride before = present == null ? NONE : present;
        Map<String, String> metadata = new HashMap<>(metadata(before));
        if (!Boolean.FALSE.equals(before.enabled())) {
            // An operator may have enabled it during an earlier drain.
            metadata.keySet().removeIf(key -> key.startsWith(MARK) || key.equals(WAS_ENABLED));
            if (before.enabled() != null) {
                metadata.put(WAS_ENABLED, "true");
            }
        } else if (drainsOf(before, scope).findAny().isEmpty()) {
            return null;
        }
        metadata.put(by.mark(), value);
        return new InstanceOverride(false, before.weight(), metadata);
    }

    /** An override without this drain; null if nothing is left of it. */
    @Nullable
    InstanceOverride undrained(InstanceOverride present) {
        Map<String, String> metadata = new HashMap<>(metadata(present));
        metadata.remove(by.mark());
        Boolean enabled = false;
        if (metadata.keySet().stream().noneMatch(key -> key.startsWith(MARK))) {
            enabled = metadata.remove(WAS_ENABLED) == null ? null : Boolean.TRUE;
        }
        InstanceOverride after = new InstanceOverride(enabled, present.weight(), metadata.isEmpty() ? null : metadata);
        return after.equals(NONE) ? null : after;
    }

    @Override
    public String toString() {
        return by.word() + ' ' + value + (scope.equals(Scope.ALL) ? "" : " in " + scope);
    }
}
