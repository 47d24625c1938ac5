// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson2;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.CoercionAction;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AccessorNamingStrategy;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.LogicalType;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import io.consenso.internal.json.JsonCodec;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Configures a mapper that writes the same in every JVM, and drops nothing that it reads. */
final class StrictMapper {
    private StrictMapper() {}

    static JsonMapper.Builder builder() {
        return JsonMapper.builder(factory())
                .annotationIntrospector(new DefaultAnnotations())
                .accessorNaming(new ComponentsOnly())
                .addModule(new Jdk8Module())
                .addModule(TextForms.module())
                .addModule(new SimpleModule("consenso-round-trip")
                        .setSerializerModifier(new EmptyFieldWriters())
                        .setDeserializerModifier(new SingletonReaders()))
                // A state machine may iterate over a decoded set, and hash codes differ between JVMs.
                .addModule(new SimpleModule("consenso-sets").addAbstractTypeMapping(Set.class, LinkedHashSet.class))
                .defaultLocale(Locale.ROOT)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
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
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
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
