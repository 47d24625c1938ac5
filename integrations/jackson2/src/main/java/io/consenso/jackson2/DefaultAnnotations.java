// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson2;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import io.consenso.internal.json.SealedTypes;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Supplies the annotations that the application has left out: for sealed types, and for fields without a value. */
final class DefaultAnnotations extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    /** With the others, the input names a class, or a field that is left out changes the class. */
    private static final Set<JsonTypeInfo.Id> SAFE_IDS =
            Set.of(JsonTypeInfo.Id.NAME, JsonTypeInfo.Id.SIMPLE_NAME, JsonTypeInfo.Id.CUSTOM, JsonTypeInfo.Id.NONE);

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "@type")
    private interface Named {}

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
        JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, annotated);
        if (declared == null) {
            return isHierarchy(annotated)
                    ? JsonTypeInfo.Value.from(Named.class.getAnnotation(JsonTypeInfo.class))
                    : null;
        } else if (!SAFE_IDS.contains(declared.getIdType())) {
            throw new IllegalArgumentException("@JsonTypeInfo uses " + declared.getIdType() + "; use NAME");
        }
        return declared;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(Annotated annotated) {
        if (annotated.hasAnnotation(JsonSubTypes.class)) {
            return super.findSubtypes(annotated);
        }
        return isHierarchy(annotated)
                ? SealedTypes.subtypes(annotated.getRawType()).stream()
                        .map(NamedType::new)
                        .toList()
                : null;
    }

    @Override
    public String findTypeName(AnnotatedClass type) {
        String declared = super.findTypeName(type);
        return declared == null || declared.isEmpty() ? type.getRawType().getSimpleName() : declared;
    }

    @Override
    public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
        JsonInclude.Value declared = super.findPropertyInclusion(annotated);
        if (!(annotated instanceof AnnotatedMember field)) {
            return declared;
        }
        JsonInclude ofClass = field.getDeclaringClass().getAnnotation(JsonInclude.class);
        JsonInclude.Include wanted = declared.getValueInclusion() == JsonInclude.Include.USE_DEFAULTS && ofClass != null
                ? ofClass.value()
                : declared.getValueInclusion();
        if (Boolean.TRUE.equals(hasRequiredMarker(field))) {
            return declared.withValueInclusion(JsonInclude.Include.ALWAYS);
        } else if (wanted == JsonInclude.Include.ALWAYS || wanted == JsonInclude.Include.NON_EMPTY) {
            return declared;
        }
        // Also for NON_NULL, with which a new primitive or Optional would change the old bytes.
        return declared.withValueInclusion(
                field.getRawType().isPrimitive() ? JsonInclude.Include.NON_DEFAULT : JsonInclude.Include.NON_ABSENT);
    }

    /** A field that is left out if it is empty must come back empty, not null. */
    @Override
    public JsonSetter.Value findSetterInfo(Annotated annotated) {
        return super.findPropertyInclusion(annotated).getValueInclusion() == JsonInclude.Include.NON_EMPTY
                ? JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)
                : super.findSetterInfo(annotated);
    }

    private static boolean isHierarchy(Annotated annotated) {
        return annotated instanceof AnnotatedClass && SealedTypes.isHierarchy(annotated.getRawType());
    }
}
