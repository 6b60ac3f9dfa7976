// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.Containers;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A property that a key sets, and what it was before. One thread at a time. */
final class BoundProperty {
    private @Nullable Object initial;
    private final boolean isInitialKnown;

    /** What the binder has set last. */
    private @Nullable Object argument;

    /** The fields that the first call of the setter has changed, such as a parsed form, with their values before. */
    private final Map<Field, @Nullable Object> derived = new HashMap<>();

    /** Of a container: the entries that binding and the init method gave it, and those that other code has added. */
    private @Nullable Object ownEntries;

    private @Nullable Object addedEntries;

    /**
     * Before the first value is set.
     *
     * @param property null within a nested object that the binder has just created
     */
    BoundProperty(@Nullable BeanProperty property, @Nullable Supplier<?> getter) {
        Supplier<?> source = property != null && property.field().isPresent()
                ? () -> ReflectionUtils.getField(property.field().get(), property.owner())
                : getter;
        isInitialKnown = source != null && BoundBean.tryTo(() -> initial = Containers.copy(source.get()));
    }

    @Nullable
    Object copyOfInitial() {
        return Containers.copy(initial);
    }

    /** Before the binder sets a value. Returns what must run after that. */
    Runnable onValue(@Nullable BeanProperty property, Object value) {
        boolean isFirst = argument == null;
        Containers.addMissing(value, addedEntries);
        argument = value;
        if (!isFirst || property == null) {
            return () -> {};
        }
        Map<Field, @Nullable Object> before = property.fields();
        return () -> property.fields().forEach((field, after) -> {
            if (!Objects.equals(after, before.get(field))) {
                derived.put(field, before.get(field));
            }
        });
    }

    void setAgain(BeanProperty property) {
        property.set(argument);
    }

    /** Before a binding, with the present value. */
    void findAddedEntries(@Nullable Object present) {
        // After a failed binding, the container may have rejected entries.
        if (ownEntries != null) {
            addedEntries = Containers.without(present, ownEntries);
            ownEntries = null;
        }
    }

    /** After the init method, with the present value. */
    void noteOwnEntries(@Nullable Object present) {
        ownEntries = Containers.without(present, addedEntries);
    }

    boolean isSimple() {
        return argument != null && Containers.isSimple(argument.getClass());
    }

    boolean isContainer() {
        return argument != null && Containers.includes(argument.getClass());
    }

    /** The value that the property has without its key. */
    @Nullable
    Object valueWithoutKey() {
        Object value = copyOfInitial();
        Containers.addMissing(value, addedEntries);
        return value;
    }

    /** Sets the value of a property without a key, and throws if that is not possible. */
    void reset(BeanProperty property, @Nullable Object value) {
        Assert.state(isInitialKnown, "the initial value is not known");
        Map<Field, @Nullable Object> before = property.fields();
        Field own = property.field().orElse(null);
        Class<?> parameter = Objects.requireNonNull(property.setter()).getParameterTypes()[0];
        // A setter that converts its argument would convert the field's value again.
        if (own == null
                || (ClassUtils.isAssignableValue(parameter, value)
                        && Objects.deepEquals(ReflectionUtils.getField(own, property.owner()), argument))) {
            property.set(Containers.copy(value));
        }
        // A setter may ignore null, or only add entries.
        property.fields().forEach((field, after) -> {
            if (!field.equals(own)
                    && derived.containsKey(field)
                    && isUntouched(field, before.get(field), after)
                    && Objects.deepEquals(value, initial)) {
                ReflectionUtils.setField(field, property.owner(), derived.get(field));
            }
        });
        property.setField(value);
    }

    /** An equal but new object shows that the setter has computed the field again. */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isUntouched(Field field, @Nullable Object before, @Nullable Object after) {
        return field.getType().isPrimitive() ? Objects.equals(before, after) : before == after;
    }
}
