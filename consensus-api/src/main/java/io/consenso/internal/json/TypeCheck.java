// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import io.consenso.internal.json.TypeModel.Field;
import io.consenso.internal.json.TypeModel.Subtype;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** Refuses a type whose values would not come back whole, or whose bytes could differ between JVMs. */
public final class TypeCheck<J> {
    /** Not the floating-point types: as keys, their text depends on the JDK. */
    private static final Set<Class<?>> KEYS =
            Set.of(String.class, Boolean.class, Character.class, Byte.class, Short.class, Integer.class, Long.class);

    private static final Set<Class<?>> VAGUE = Set.of(Object.class, Collection.class, Iterable.class);

    private static final Set<Class<?>> OPTIONALS =
            Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class, AtomicReference.class);

    private static final List<Class<?>> OWN_ORDER =
            List.of(LinkedHashSet.class, LinkedHashMap.class, PriorityQueue.class, PriorityBlockingQueue.class);
    /** Only these interfaces themselves are refused. A list is sequenced too, and keeps its order. */
    private static final Set<Class<?>> SEQUENCED =
            Set.of(SequencedCollection.class, SequencedSet.class, SequencedMap.class);

    private final TypeModel<J> model;
    private final Set<J> seen = new HashSet<>();
    private final Set<Class<?>> plainRecords = new HashSet<>();

    private TypeCheck(TypeModel<J> model) {
        this.model = model;
    }

    /**
     * Throws {@link IllegalArgumentException} with the path to the first part that cannot be stored. Returns the records
     * within the type that cannot tell an omitted field from an empty one.
     */
    public static <J> Set<Class<?>> check(TypeModel<J> model, J type) {
        String path = model.raw(type).getSimpleName();
        try {
            var check = new TypeCheck<>(model);
            check.declared(type, path);
            return Set.copyOf(check.plainRecords);
        } catch (StackOverflowError _) {
            // The library follows type arguments that grow with each level without a limit.
            throw new Refusal(path, "the types are nested too deeply");
        }
    }

    static boolean isAbstract(Class<?> type) {
        return Modifier.isAbstract(type.getModifiers()) && !type.isEnum() && !type.isArray();
    }

    private void declared(J type, String path) {
        Class<?> raw = model.raw(type);
        if (isScalar(raw) || !seen.add(type)) {
            return;
        }
        require(
                !VAGUE.contains(raw),
                path,
                raw.getSimpleName() + " does not say what to decode; declare an exact type");
        try {
            List<Subtype<J>> hierarchy = model.hierarchy(type);
            if (hierarchy.isEmpty()) {
                exact(type, path);
            } else {
                complete(type, hierarchy, path);
                hierarchy(hierarchy, path);
            }
        } catch (Refusal e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw new Refusal(path, e);
        }
    }

    private void hierarchy(List<Subtype<J>> members, String path) throws IOException {
        Map<String, Class<?>> named = new HashMap<>();
        for (Subtype<J> member : members) {
            Class<?> raw = model.raw(member.type());
            if (isAbstract(raw)) {
                boolean hasSubtype = members.stream()
                        .map(other -> model.raw(other.type()))
                        .anyMatch(other -> !isAbstract(other) && raw.isAssignableFrom(other));
                require(hasSubtype, path, raw.getName() + " has no known subtypes; make it sealed");
                require(raw.isSealed(), path, raw.getName() + " may have unknown subtypes; make it sealed");
                AnnotationCheck.check(raw);
                continue;
            }
            Class<?> other = named.put(member.name(), raw);
            if (other != null) {
                throw new Refusal(
                        path,
                        other.getName() + " and " + raw.getName() + " have the stored name '" + member.name()
                                + "'; give one of them another @JsonTypeName");
            }
            // The versions of Jackson write such a subtype differently, and one of them hides that it is a set.
            require(
                    raw.isEnum() || model.writer(member.type()) != TypeModel.Writer.CONTENT,
                    path,
                    "the subtype " + raw.getName()
                            + " must be stored with fields, not as a @JsonValue or a collection");
            exact(member.type(), path + "/" + raw.getSimpleName());
        }
    }

    /** Jackson would write a subtype that is missing in an explicit list, but could not read it. */
    private void complete(J type, List<Subtype<J>> members, String path) {
        List<Class<?>> known = members.stream()
                .<Class<?>>map(member -> model.raw(member.type()))
                .toList();
        for (Class<?> subtype : SealedTypes.subtypes(model.raw(type))) {
            require(known.contains(subtype), path, subtype.getName() + " is missing in @JsonSubTypes");
        }
    }

    private void exact(J type, String path) throws IOException {
        Class<?> raw = model.raw(type);
        if (raw.isEnum()) {
            for (Object constant : raw.getEnumConstants()) {
                require(constant.equals(model.copy(type, constant)), path, "two constants have the same stored name");
            }
            return;
        }
        switch (model.writer(type)) {
            case FIELDS -> fields(type, path);
            case CONTENT -> content(type, path);
            case LIBRARY -> throw new Refusal(path, raw.getName() + " has no fixed format; give it a serializer");
            case APPLICATION -> {}
        }
        require(model.canCreate(type), path, raw.getName() + " cannot be decoded; give it a @JsonCreator");
    }

    private void content(J type, String path) throws IOException {
        Class<?> raw = model.raw(type);
        J content = model.content(type);
        Class<?> element = model.raw(content);
        container(raw, path);
        require(!OPTIONALS.contains(raw) || !OPTIONALS.contains(element), path, "two levels of Optional look the same");
        require(!SortedSet.class.isAssignableFrom(raw) || isOrdered(element), path, "the elements are not Comparable");
        Optional<J> key = model.key(type);
        if (key.isPresent()) {
            Class<?> keys = model.raw(key.get());
            boolean isText = KEYS.contains(keys) || keys.isEnum() || TextForm.covers(keys);
            require(isText, path, keys.getName() + " is no key of a map; use a string, an integer or an enum");
            require(!SortedMap.class.isAssignableFrom(raw) || isOrdered(keys), path, "the keys are not Comparable");
            declared(key.get(), path);
        }
        declared(content, path);
    }

    private static void container(Class<?> type, String path) {
        String name = type.getName();
        AnnotationCheck.check(type);
        require(
                !SEQUENCED.contains(type) && OWN_ORDER.stream().noneMatch(ordered -> ordered.isAssignableFrom(type)),
                path,
                name + " would lose its order; use a List, or a Set or Map if the order does not matter");
        require(type != IdentityHashMap.class, path, name + " does not compare its keys with equals");
        if (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) {
            require(countFields(type) == 0, path, "a field of " + name + " would not be written");
        }
    }

    /** A field that is left out gets null or zero from a constructor. With a setter, it would keep its initial value. */
    private void fields(J type, String path) throws IOException {
        Class<?> raw = model.raw(type);
        boolean isClosed = Modifier.isFinal(raw.getModifiers()) || raw.isSealed();
        require(isClosed, path, raw.getName() + " may have unknown subtypes; make it a record, final or sealed");
        AnnotationCheck.check(raw);
        List<Field<J>> written = model.writtenFields(type);
        require(written.size() >= countFields(raw), path, "a field of " + raw.getName() + " would not be written");
        Set<String> read = model.readFields(type);
        for (Field<J> field : written) {
            String place = path + "." + field.name();
            require(read.contains(field.name()), place, "no constructor takes it; use a record or a @JsonCreator");
            field.type().ifPresent(declared -> declared(declared, place));
        }
        if (raw.isRecord()
                && !isOfKotlin(raw)
                && model.creator(type).filter(TypeCheck::isCanonical).isPresent()) {
            plainRecords.add(raw);
        }
    }

    /** A {@code JvmRecord} can have default arguments. */
    private static boolean isOfKotlin(Class<?> type) {
        return Stream.of(type.getDeclaredAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().endsWith("kotlin.Metadata"));
    }

    private static boolean isCanonical(Member creator) {
        return creator instanceof Constructor<?> constructor
                && Arrays.equals(
                        constructor.getParameterTypes(),
                        Stream.of(creator.getDeclaringClass().getRecordComponents())
                                .map(RecordComponent::getType)
                                .toArray());
    }

    static long countFields(Class<?> type) {
        if (SealedTypes.isOfJdk(type)) {
            return 0;
        }
        long own = Stream.of(type.getDeclaredFields())
                .filter(field ->
                        !Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers()))
                .count();
        return type.getSuperclass() == null ? own : own + countFields(type.getSuperclass());
    }

    static boolean isScalar(Class<?> type) {
        return type.isPrimitive()
                || KEYS.contains(type)
                || type == Double.class
                || type == Float.class
                || TextForm.covers(type);
    }

    private static boolean isOrdered(Class<?> type) {
        return Comparable.class.isAssignableFrom(type);
    }

    private static void require(boolean holds, String path, String otherwise) {
        if (!holds) {
            throw new Refusal(path, otherwise);
        }
    }

    private static final class Refusal extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        Refusal(String path, String reason) {
            super("cannot store " + path + ": " + reason);
        }

        Refusal(String path, Exception cause) {
            super("cannot store " + path + ": " + cause.getMessage(), cause);
        }
    }
}
