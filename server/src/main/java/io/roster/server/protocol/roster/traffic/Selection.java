// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.traffic;

import io.roster.proto.v1.InstanceSelector;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Limits;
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
 * The instances of a machine, a zone or an application. A drain disables them by overrides, and marks each in its metadata, so that
 * its end can undo exactly this. Immutable.
 */
record Selection(InstanceSelector.ByCase by, String value, Zones zones) {

    private static final String MARK = "roster.drained.";

    /** The mark of an override that said {@code enabled} before the first drain. */
    private static final String WAS_ENABLED = "roster.drained-was-enabled";

    private static final InstanceOverride NONE = new InstanceOverride(null, null, null);

    static Selection of(InstanceSelector selector, Zones zones) {
        String value = switch (selector.getByCase()) {
            case IP -> selector.getIp();
            case ZONE -> selector.getZone();
            case APP -> selector.getApp();
            case BY_NOT_SET -> "";
        };
        if (value.isEmpty() || value.length() > Limits.IP_LENGTH || !Text.isLine(value)) {
            throw RegistryException.invalid(
                    "selector", value, "an ip, a zone or an app of at most " + Limits.IP_LENGTH + " characters");
        }
        return new Selection(selector.getByCase(), value, zones);
    }

    /** The selectors of the drains that have an instance. */
    static Stream<InstanceSelector> drainsOf(InstanceOverride override) {
        Map<String, String> metadata = metadata(override);
        return Stream.of("ip", "zone", "app")
                .filter(by -> Boolean.FALSE.equals(override.enabled()) && metadata.containsKey(MARK + by))
                .map(by -> InstanceSelector.newBuilder()
                        .setField(
                                InstanceSelector.getDescriptor().findFieldByName(by),
                                Objects.requireNonNull(metadata.get(MARK + by)))
                        .build());
    }

    private static Map<String, String> metadata(InstanceOverride override) {
        return Objects.requireNonNullElse(override.metadata(), Map.of());
    }

    private String mark() {
        return MARK + by.name().toLowerCase(Locale.ROOT);
    }

    boolean has(Registration claim, @Nullable InstanceOverride override) {
        return value.equals(
                switch (by) {
                    case IP, BY_NOT_SET -> claim.instance().key().ip();
                    case ZONE -> zones.of(override == null ? claim.instance() : override.applyTo(claim.instance()));
                    case APP -> Applications.of(claim);
                });
    }

    boolean hasDrained(InstanceOverride override) {
        return Boolean.FALSE.equals(override.enabled())
                && value.equals(metadata(override).get(mark()));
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
        } else if (drainsOf(before).findAny().isEmpty()) {
            return null;
        }
        metadata.put(mark(), value);
        return new InstanceOverride(false, before.weight(), metadata);
    }

    /** An override without this drain; null if nothing is left of it. */
    @Nullable
    InstanceOverride undrained(InstanceOverride present) {
        Map<String, String> metadata = new HashMap<>(metadata(present));
        metadata.remove(mark());
        Boolean enabled = false;
        if (metadata.keySet().stream().noneMatch(key -> key.startsWith(MARK))) {
            enabled = metadata.remove(WAS_ENABLED) == null ? null : Boolean.TRUE;
        }
        InstanceOverride after = new InstanceOverride(enabled, present.weight(), metadata.isEmpty() ? null : metadata);
        return after.equals(NONE) ? null : after;
    }

    @Override
    public String toString() {
        return by.name().toLowerCase(Locale.ROOT) + ' ' + value;
    }
}
