// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Allows only those annotations of Jackson that keep a value whole. Both versions of Jackson share them. */
final class AnnotationCheck {
    private static final String PACKAGE = "com.fasterxml.jackson.annotation";

    /** These do no harm, or {@link TypeCheck} sees their effect. */
    private static final Set<String> ALLOWED = Set.of(
            "JacksonAnnotation",
            "JacksonAnnotationsInside",
            "JsonAlias",
            "JsonAutoDetect",
            "JsonClassDescription",
            "JsonCreator",
            "JsonGetter",
            "JsonIgnore",
            "JsonKey",
            "JsonProperty",
            "JsonPropertyDescription",
            "JsonPropertyOrder",
            "JsonRootName",
            "JsonSubTypes",
            "JsonTypeName",
            "JsonValue",
            "JsonView");

    private AnnotationCheck() {}

    /** Throws {@link IllegalArgumentException} for a harmful annotation of the class, its members or its supertypes. */
    static void check(Class<?> type) {
        if (SealedTypes.isOfJdk(type)) {
            return;
        }
        check(type, type);
        Stream.of(type.getDeclaredFields()).forEach(field -> check(field, field.getType()));
        Stream.of(type.getDeclaredMethods()).forEach(method -> check(method, method.getReturnType()));
        Stream.<Executable>concat(Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .flatMap(executable -> Stream.of(executable.getParameters()))
                .forEach(parameter -> check(parameter, parameter.getType()));
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .forEach(AnnotationCheck::check);
    }

    private static void check(AnnotatedElement element, Class<?> type) {
        Set<Annotation> annotations = new HashSet<>();
        collect(element, annotations);
        for (Annotation annotation : annotations) {
            if (annotation.annotationType().getPackageName().equals(PACKAGE)) {
                check(annotation, element instanceof Class, type);
            }
        }
    }

    private static void check(Annotation annotation, boolean isOnClass, Class<?> type) {
        String name = annotation.annotationType().getSimpleName();
        switch (name) {
            case "JsonIgnoreProperties" -> {
                require(isOnClass, "@JsonIgnoreProperties on a field would drop a part of its value");
                require(
                        attribute(annotation, "ignoreUnknown").equals(false),
                        "with ignoreUnknown, an old build would drop the fields of a new one");
            }
            case "JsonTypeInfo" ->
                require(
                        attribute(annotation, "defaultImpl").equals(annotation.annotationType()),
                        "with defaultImpl, an old build would take a new class for an old one");
            case "JsonInclude" -> {
                String value = attribute(annotation, "value").toString();
                String content = attribute(annotation, "content").toString();
                require(
                        comesBack(value, isOnClass, type),
                        "what @JsonInclude(" + value + ") drops would not come back");
                require(
                        List.of("ALWAYS", "USE_DEFAULTS").contains(content),
                        "the content that @JsonInclude drops would not come back");
            }
            default -> require(ALLOWED.contains(name), "@" + name + " is not supported; remove it");
        }
    }

    private static boolean comesBack(String inclusion, boolean isOnClass, Class<?> type) {
        return switch (inclusion) {
            case "ALWAYS", "USE_DEFAULTS", "NON_NULL", "NON_ABSENT" -> true;
            case "NON_DEFAULT" -> type.isPrimitive();
            case "NON_EMPTY" ->
                !isOnClass
                        && (type == String.class
                                || type.isArray()
                                || Collection.class.isAssignableFrom(type)
                                || Map.class.isAssignableFrom(type));
            default -> false;
        };
    }

    /** An annotation of the application can bundle those of Jackson. */
    private static void collect(AnnotatedElement element, Set<Annotation> found) {
        for (Annotation annotation : element.getDeclaredAnnotations()) {
            if (found.add(annotation)) {
                collect(annotation.annotationType(), found);
            }
        }
    }

    private static Object attribute(Annotation annotation, String name) {
        try {
            return annotation.annotationType().getMethod(name).invoke(annotation);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot read " + annotation, e);
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
