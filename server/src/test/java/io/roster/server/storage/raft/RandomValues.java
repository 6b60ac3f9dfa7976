// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.GrayRule;
import io.roster.server.config.Steps;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.security.principal.PrincipalView;
import io.roster.server.text.Sentence;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Fills every component of a record with a random value. The exceptions are the values that no command can have. */
record RandomValues(Random random) {

    Object of(Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType generic) {
            Object first = of(generic.getActualTypeArguments()[0]);
            if (generic.getRawType() == Map.class) {
                return random.nextInt(4) == 0 ? Map.of() : Map.of(first, of(generic.getActualTypeArguments()[1]));
            }
            List<Object> elements = random.nextInt(4) == 0 ? List.of() : List.of(first);
            return generic.getRawType() == Set.class ? Set.copyOf(elements) : elements;
        }
        Class<?> plain = (Class<?>) type;
        Object special = special(plain);
        if (special != null) {
            return special;
        }
        if (plain.isEnum()) {
            return oneOf(List.of(plain.getEnumConstants()));
        }
        return plain.isRecord() ? filled(plain) : scalar(plain);
    }

    private @Nullable Object special(Class<?> type) throws ReflectiveOperationException {
        if (type == Instance.class) {
            return new Instance(
                            (InstanceKey) of(InstanceKey.class),
                            random.nextDouble(),
                            random.nextBoolean(),
                            random.nextBoolean(),
                            Map.of(text(), text()))
                    .asPersistent();
        } else if (type == InstanceKey.class) {
            return new InstanceKey(text(), random.nextInt(65_536), text());
        } else if (type == Drain.Selector.class) {
            return new Drain.Selector((Drain.By) of(Drain.By.class), text(), random.nextInt(3) - 1);
        } else if (type == GrayRule.class) {
            return new GrayRule(
                    (GrayRule.Kind) of(GrayRule.Kind.class), Integer.toString(random.nextInt(100)), random.nextInt());
        } else if (type == ConfigAttributes.Patch.class) {
            return ConfigAttributes.Patch.of(attribute -> random.nextBoolean() ? text() : null);
        } else if (type == Steps.class) {
            return Steps.of((1 + random.nextInt(99)) + "%:90s,100%:1h");
        } else if (type == Sentence.class) {
            return random.nextBoolean()
                    ? Sentence.of(text())
                    : new Sentence(text(), List.of(Sentence.of(text())), text());
        } else if (type == PrincipalView.Kind.class) {
            // The other kinds of principals are no accounts.
            return oneOf(List.of(PrincipalView.Kind.USER, PrincipalView.Kind.TOKEN));
        } else if (type == ConfigCommand.class) {
            // A part of a batch.
            return of(oneOf(Stream.of(type.getPermittedSubclasses())
                    .filter(kind -> kind != ConfigCommand.SetQuota.class)
                    .toList()));
        }
        return null;
    }

    private Object filled(Class<?> type) throws ReflectiveOperationException {
        List<@Nullable Object> values = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            if (component.getName().equals("hasSecrets")) {
                // Only the users file can set it.
                values.add(false);
            } else if (component.getAnnotatedType().isAnnotationPresent(Nullable.class) && random.nextInt(3) == 0) {
                values.add(null);
            } else if (type == DurableCommand.ConfigureService.class
                    && component.getName().equals("selector")
                    && values.get(values.size() - 1) == null) {
                // It belongs to the declaration before it.
                values.add(Map.of());
            } else {
                values.add(of(component.getGenericType()));
            }
        }
        Class<?>[] types = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        return type.getDeclaredConstructor(types).newInstance(values.toArray());
    }

    private Object scalar(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "String" -> random.nextInt(4) == 0 ? "" : text();
            case "boolean", "Boolean" -> random.nextBoolean();
            case "int" -> 1 + random.nextInt(1_000);
            case "long", "Long" -> random.nextInt(4) == 0 ? 0 : random.nextLong();
            case "double", "Double" -> random.nextInt(4) == 0 ? 0 : random.nextDouble();
            case "byte[]" -> new byte[] {(byte) random.nextInt(), 0};
            default -> throw new IllegalArgumentException("no random value of " + type + " (expected: a case here)");
        };
    }

    private String text() {
        return "ü" + random.nextInt(1_000_000);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
