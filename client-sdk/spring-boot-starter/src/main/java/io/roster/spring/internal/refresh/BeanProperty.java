// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.PropertyValues;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/** A property of an object as Spring Boot's binder sees it, which also takes accessors that are not public. */
public record BeanProperty(
        Object owner, @Nullable Method getter, @Nullable Method setter) {
    private static final Pattern ACCESSOR = Pattern.compile("^(get|is|set)(?=.)");

    static Stream<String> names(Class<?> type) {
        return accessors(type).map(BeanProperty::nameOf).distinct();
    }

    /** Follows a key from one of its elements on. Empty if it leads nowhere. */
    static Optional<BeanProperty> find(@Nullable Object owner, ConfigurationPropertyName key, int index) {
        if (owner == null || index == key.getNumberOfElements()) {
            return Optional.empty();
        }
        ConfigurationPropertyName wanted =
                PropertyValues.name(key.getElement(index, ConfigurationPropertyName.Form.UNIFORM));
        List<Method> accessors = accessors(owner.getClass())
                .filter(each -> PropertyValues.name(nameOf(each)).equals(wanted))
                .toList();
        accessors.forEach(Method::trySetAccessible);
        Method getter = accessors.stream()
                .filter(each -> each.getParameterCount() == 0)
                .findFirst()
                .orElse(null);
        Method setter = accessors.stream()
                .filter(each -> each.getParameterCount() == 1)
                .max(Comparator.comparing(
                        each -> getter != null && getter.getReturnType().equals(each.getParameterTypes()[0])))
                .orElse(null);
        BeanProperty property = new BeanProperty(owner, getter, setter);
        return index + 1 < key.getNumberOfElements()
                ? find(property.get(), key, index + 1)
                : Optional.of(property).filter(unused -> !accessors.isEmpty());
    }

    @Nullable
    Object get() {
        return getter == null ? null : ReflectionUtils.invokeMethod(getter, owner);
    }

    /** The field that has the setter's name and type. Accessors may convert its value, or fall back to another. */
    Optional<Field> field() {
        return Optional.ofNullable(setter)
                .flatMap(method -> Optional.ofNullable(fieldOf(method))
                        .filter(field -> ClassUtils.isAssignable(field.getType(), method.getParameterTypes()[0])
                                && field.trySetAccessible()));
    }

    /** Bypasses the setter. Does nothing without a {@link #field}. */
    void setField(@Nullable Object value) {
        field().filter(field -> !Objects.deepEquals(ReflectionUtils.getField(field, owner), value))
                .ifPresent(field -> ReflectionUtils.setField(field, owner, value));
    }

    /** The values of all fields of the owner. */
    Map<Field, @Nullable Object> fields() {
        Map<Field, @Nullable Object> values = new HashMap<>();
        ReflectionUtils.doWithFields(
                owner.getClass(),
                field -> values.put(field, field.get(owner)),
                field -> ReflectionUtils.COPYABLE_FIELDS.matches(field) && field.trySetAccessible());
        return values;
    }

    /** Returns false if there is neither a setter nor a field. */
    boolean set(@Nullable Object value) {
        if (setter != null) {
            ReflectionUtils.invokeMethod(setter, owner, new Object[] {value});
            return true;
        }
        return replaceField(value);
    }

    /** Replaces the field that has the getter's value. Returns false if there is none. */
    @SuppressWarnings("ReferenceEquality")
    boolean replaceField(@Nullable Object value) {
        Object present = get();
        ReflectionUtils.doWithFields(
                owner.getClass(),
                field -> field.set(owner, value),
                field -> present != null
                        && !(owner instanceof Record)
                        && !Modifier.isStatic(field.getModifiers())
                        && field.getType().isInstance(value)
                        && field.trySetAccessible()
                        && ReflectionUtils.getField(field, owner) == present);
        return get() == value;
    }

    private static Stream<Method> accessors(Class<?> type) {
        return Stream.of(ReflectionUtils.getAllDeclaredMethods(ClassUtils.getUserClass(type)))
                .filter(ReflectionUtils.USER_DECLARED_METHODS::matches)
                .filter(each -> (each.getModifiers() & (Modifier.PRIVATE | Modifier.PROTECTED | Modifier.STATIC)) == 0)
                .filter(each -> ACCESSOR.matcher(each.getName()).find())
                .filter(each -> each.getParameterCount() == (each.getName().startsWith("set") ? 1 : 0));
    }

    public static String propertyOf(String accessor) {
        return StringUtils.uncapitalizeAsProperty(ACCESSOR.matcher(accessor).replaceFirst(""));
    }

    private static @Nullable Field fieldOf(Method accessor) {
        return ReflectionUtils.findField(accessor.getDeclaringClass(), propertyOf(accessor.getName()));
    }

    private static String nameOf(Method accessor) {
        Field field = fieldOf(accessor);
        Name renamed = field == null ? null : field.getAnnotation(Name.class);
        return renamed == null ? propertyOf(accessor.getName()) : renamed.value();
    }
}
