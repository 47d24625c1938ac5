// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import io.consenso.CodecException;
import io.consenso.internal.codec.LegacyEncoding;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The only instance of a class without state, such as an {@code object} of Kotlin. A copy would not equal it. */
public record Singleton(Field constant) {
    /** Finds the instance if the class has only private constructors, and it or its outer class has one such constant. */
    public static Optional<Singleton> of(Class<?> type) {
        if (type.isRecord()
                || TypeCheck.countFields(type) > 0
                || !Stream.of(type.getDeclaredConstructors())
                        .allMatch(creator -> creator.isSynthetic() || Modifier.isPrivate(creator.getModifiers()))) {
            return Optional.empty();
        }
        List<Field> constants = constants(type, type);
        if (constants.isEmpty() && type.getDeclaringClass() != null) {
            constants = constants(type.getDeclaringClass(), type);
        }
        return constants.size() == 1 && constants.getFirst().trySetAccessible()
                ? Optional.of(new Singleton(constants.getFirst()))
                : Optional.empty();
    }

    private static List<Field> constants(Class<?> owner, Class<?> type) {
        return Stream.of(owner.getDeclaredFields())
                .filter(field -> field.getType() == type)
                .filter(field -> Modifier.isStatic(field.getModifiers()) && Modifier.isFinal(field.getModifiers()))
                .toList();
    }

    /** Returns what takes the place of a decoded copy. The constant may not exist yet when the codec is created. */
    public Object resolve(Object copy) {
        try {
            return LegacyEncoding.isActive() ? copy : Objects.requireNonNullElse(constant.get(null), copy);
        } catch (IllegalAccessException e) {
            throw new CodecException(e);
        }
    }
}
