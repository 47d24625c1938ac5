// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import io.consenso.internal.codec.StoredType;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Lists the stored names and types within a type that has passed the {@link TypeCheck}. */
public final class TypeDescription<J> {
    private static final StoredType CUSTOM = new StoredType("custom", Map.of());

    private final TypeModel<J> model;
    private final List<StoredType> types = new ArrayList<>();
    private final Map<Use<J>, Integer> positions = new HashMap<>();

    /** A class of a hierarchy has two descriptions: its subtypes where it is declared, and its fields as a subtype. */
    private record Use<T>(T type, boolean isSubtype) {}

    private TypeDescription(TypeModel<J> model) {
        this.model = model;
    }

    /** Returns the description of the type, followed by those of the types within it. */
    public static <J> List<StoredType> of(TypeModel<J> model, J type) {
        var description = new TypeDescription<>(model);
        try {
            description.positionOf(type, false);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot store " + model.raw(type).getName(), e);
        }
        return List.copyOf(description.types);
    }

    private int positionOf(J type, boolean isSubtype) throws IOException {
        var use = new Use<>(type, isSubtype);
        Integer known = positions.get(use);
        if (known != null) {
            return known;
        }
        int position = addCustom();
        positions.put(use, position);
        types.set(position, describe(type, isSubtype, position));
        return position;
    }

    private int positionOf(Optional<J> type) throws IOException {
        return type.isPresent() ? positionOf(type.get(), false) : addCustom();
    }

    private int addCustom() {
        types.add(CUSTOM);
        return types.size() - 1;
    }

    private StoredType describe(J type, boolean isSubtype, int position) throws IOException {
        Class<?> raw = model.raw(type);
        Map<String, Integer> members = new HashMap<>();
        if (TypeCheck.isScalar(raw)) {
            return new StoredType(raw.getSimpleName(), members);
        } else if (!isSubtype && !model.hierarchy(type).isEmpty()) {
            for (TypeModel.Subtype<J> subtype : model.hierarchy(type)) {
                if (!TypeCheck.isAbstract(model.raw(subtype.type()))) {
                    members.put(String.valueOf(subtype.name()), positionOf(subtype.type(), true));
                }
            }
            return new StoredType("sealed", members);
        } else if (raw.isEnum()) {
            for (Object constant : raw.getEnumConstants()) {
                members.put(model.text(type, constant).replace("\"", ""), position);
            }
            return new StoredType("enum", members);
        } else if (model.writer(type) == TypeModel.Writer.FIELDS) {
            for (TypeModel.Field<J> field : model.writtenFields(type)) {
                members.put(field.name(), positionOf(field.type()));
            }
            return new StoredType("object", members, raw);
        }
        return model.writer(type) == TypeModel.Writer.CONTENT ? container(type) : CUSTOM;
    }

    private StoredType container(J type) throws IOException {
        Class<?> raw = model.raw(type);
        J content = model.content(type);
        if (Map.class.isAssignableFrom(raw)) {
            return new StoredType(
                    "map", Map.of("key", positionOf(model.key(type)), "element", positionOf(content, false)));
        } else if (raw.isArray() || Collection.class.isAssignableFrom(raw)) {
            return new StoredType(
                    Set.class.isAssignableFrom(raw) ? "set" : "list", Map.of("element", positionOf(content, false)));
        }
        // An Optional or a wrapper is stored as its content, but a missing one is not read as zero.
        Class<?> boxed = MethodType.methodType(model.raw(content)).wrap().returnType();
        return TypeCheck.isScalar(boxed)
                ? new StoredType(boxed.getSimpleName(), Map.of())
                : new StoredType("wrapper", Map.of("element", positionOf(content, false)));
    }
}
