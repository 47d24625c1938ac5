// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson3;

import io.consenso.internal.json.JsonCodec;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.type.LogicalType;

/** Configures a mapper that writes the same in every JVM, and drops nothing that it reads. */
final class StrictMapper {
    private StrictMapper() {}

    static JsonMapper.Builder builder() {
        return JsonMapper.builder(factory())
                .annotationIntrospector(new DefaultAnnotations())
                .accessorNaming(new ComponentsOnly())
                .addModule(TextForms.module())
                .addModule(new SimpleModule("consenso-round-trip")
                        .setSerializerModifier(new EmptyFieldWriters())
                        .setDeserializerModifier(new SingletonReaders()))
                // A state machine may iterate over a decoded set, and hash codes differ between JVMs.
                .addModule(new SimpleModule("consenso-sets").addAbstractTypeMapping(Set.class, LinkedHashSet.class))
                .defaultLocale(Locale.ROOT)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
                .disable(MapperFeature.DETECT_PARAMETER_NAMES, MapperFeature.FIX_FIELD_NAME_UPPER_CASE_PREFIX)
                // As in Jackson 2, so that the annotations of a final field also hold for its parameter.
                .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .withCoercionConfig(
                        LogicalType.Textual,
                        text -> text.setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                                .setCoercion(CoercionInputShape.Float, CoercionAction.Fail)
                                .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail));
    }

    private static JsonFactory factory() {
        return JsonFactory.builder()
                // The digits of a stored number must not depend on the JDK.
                .enable(StreamWriteFeature.USE_FAST_DOUBLE_WRITER)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                // Whether the table of names overflows depends on a random seed and on earlier input.
                .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                // Each string that was written must be readable.
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(JsonCodec.DEPTH_MAX)
                        .maxStringLength(Integer.MAX_VALUE)
                        .maxNameLength(Integer.MAX_VALUE)
                        .build())
                // Protects the stack. The list around the value is one more level.
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(JsonCodec.DEPTH_MAX + 1)
                        .build())
                .build();
    }

    /** Keeps methods such as {@code isEmpty()} from becoming fields of a record. */
    private static final class ComponentsOnly extends DefaultAccessorNamingStrategy.Provider {
        private static final long serialVersionUID = 1L;

        @Override
        public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
            return new DefaultAccessorNamingStrategy.RecordNaming(config, type) {
                @Override
                public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
                    return null;
                }

                @Override
                public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
                    return name.equals(super.findNameForRegularGetter(method, name)) ? name : null;
                }
            };
        }
    }
}
