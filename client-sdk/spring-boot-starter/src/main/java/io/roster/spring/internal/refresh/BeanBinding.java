// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.Containers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Steers one binding of a {@link BoundBean}, and leaves other bindings alone. Spring's binder would add to the present
 * maps, empty the present lists for a moment, and leave the values of removed keys. Serves one thread.
 */
final class BeanBinding extends AbstractBindHandler {
    private final Function<@Nullable Object, @Nullable BoundBean> beans;
    private final Set<ConfigurationPropertyName> bound = new HashSet<>();
    private final Deque<Runnable> undo = new ArrayDeque<>();
    private @Nullable ConfigurationPropertyName root;
    private @Nullable BoundBean bean;

    /** The map, collection or array that is being bound. Its entries are new objects. */
    private @Nullable ConfigurationPropertyName container;

    private Runnable afterSetter = () -> {};
    private boolean isComplete = true;
    private boolean hasSetAll;

    BeanBinding(BindHandler parent, Function<@Nullable Object, @Nullable BoundBean> beans) {
        super(parent);
        this.beans = beans;
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        endSetter();
        Supplier<T> getter = target.getValue();
        if (root == null) {
            root = name;
            Object instance = getter == null ? null : getter.get();
            if (InitDefaults.isTrial(instance)) {
                isComplete = false;
                return null;
            }
            bean = beans.apply(instance);
            if (bean != null && !bean.isDryRun()) {
                bean.onStart();
            }
        }
        BoundBean owner = ownerOf(name);
        Class<?> type = target.getType().toClass();
        if (owner == null || !(Containers.includes(type) || type.isArray())) {
            return super.onStart(name, target, context);
        }
        container = name;
        return super.onStart(
                name,
                getter == null || type.isArray() ? target : target.withSuppliedValue(() -> base(owner, name, getter)),
                context);
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        endSetter();
        BoundBean owner = ownerOf(name);
        if (owner == null) {
            return super.onSuccess(name, target, context, result);
        }
        if (owner.isDryRun()) {
            return null;
        }
        Object value = super.onSuccess(name, target, context, result);
        if (value == null) {
            return null;
        }
        bound.add(name);
        if (!name.equals(root) || name.equals(container)) {
            afterSetter = owner.track(name, target.getValue())
                    .onValue(owner.property(name).orElse(null), value);
            if (owner.isInUse() && target.getValue() != null && owner.has(name)) {
                owner.property(name).ifPresent(this::saveForUndo);
                owner.setEntries(name, value);
            }
        }
        return value;
    }

    /** Half of the new values may be worse than none, such as a new password with the old address. */
    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        if (bean != null && name.equals(root) && !hasSetAll && !bean.isDryRun() && bean.onFailure(error)) {
            undo.forEach(BoundBean::tryTo);
            isComplete = false;
            return null;
        }
        return super.onFailure(name, target, context, error);
    }

    /** The parent validates here, so the removed values must be gone by then. */
    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        if (!isComplete || (bean != null && bean.isDryRun())) {
            return;
        }
        if (bean != null && name.equals(root)) {
            hasSetAll = true;
            bean.onBound(bound);
        }
        super.onFinish(name, target, context, result);
    }

    /** The binder calls a setter between the end of its property and the start of the next, or the end of the parent. */
    private void endSetter() {
        BoundBean.tryTo(afterSetter);
        afterSetter = () -> {};
    }

    private @Nullable BoundBean ownerOf(ConfigurationPropertyName name) {
        return container != null && container.isAncestorOf(name) ? null : bean;
    }

    /** The container to which the binder adds the bound entries. */
    @SuppressWarnings("unchecked") // A copy has the type of its original.
    private static <T> @Nullable T base(BoundBean owner, ConfigurationPropertyName name, Supplier<T> getter) {
        if (owner.isDryRun()) {
            return (T) Containers.copy(getter.get());
        }
        BoundProperty property = owner.track(name, getter);
        return owner.isInUse() && owner.has(name) ? (T) property.copyOfInitial() : getter.get();
    }

    private void saveForUndo(BeanProperty property) {
        BoundBean.tryTo(() -> {
            Object former = property.get();
            if (property.getter() != null) {
                undo.push(() -> property.set(former));
            }
        });
    }
}
