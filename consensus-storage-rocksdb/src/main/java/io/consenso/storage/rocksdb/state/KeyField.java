// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.storage.rocksdb.internal.state.rows.FieldEncoding;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the {@link FieldEncoding} of a class of the application. */
final class KeyField {
    static final int END_BYTES = FieldEncoding.END_BYTES;

    private KeyField() {}

    /** Returns null if the type is a record, or cannot be a field. */
    static @Nullable FieldEncoding find(Class<?> type) {
        return type.isEnum()
                ? FieldEncoding.ofEnum(
                        type,
                        Stream.of(type.getEnumConstants())
                                .map(constant -> storedName((Enum<?>) constant))
                                .toList())
                : FieldEncoding.find(type);
    }

    /** Returns the {@link KeyName} of a constant, or else its Java name. */
    static String storedName(Enum<?> constant) {
        KeyName former;
        try {
            former = constant.getDeclaringClass().getField(constant.name()).getAnnotation(KeyName.class);
        } catch (NoSuchFieldException _) {
            // An obfuscator has renamed the field.
            return constant.name();
        }
        if (former != null && !former.value().matches("\\p{javaJavaIdentifierPart}+")) {
            throw new IllegalArgumentException("the @KeyName of " + constant.name() + " must be its former Java name");
        }
        return former == null ? constant.name() : former.value();
    }
}
