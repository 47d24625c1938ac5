// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson3;

import io.consenso.Codec;
import io.consenso.CodecException;
import io.consenso.internal.json.EmptyFields;
import io.consenso.internal.json.JsonCodec;
import io.consenso.internal.json.TypeCheck;
import io.consenso.internal.json.TypeDescription;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * Creates codecs that store records as JSON. Equal values give equal bytes in every JVM, and the same bytes as with
 * Jackson 2.
 *
 * <pre>{@code
 * sealed interface Order {}
 * record Buy(String item, int count) implements Order {}
 *
 * Codec<Order> orders = Jackson3Codec.of(Order.class);
 * }</pre>
 *
 * <ul>
 *   <li>A field is left out if it is null, an empty {@code Optional}, or a primitive with zero or false. So a new field
 *       changes no bytes until it has a value. With {@code @JsonInclude(NON_EMPTY)}, a collection, a map, an array or a
 *       string is also left out if it is empty, and is never decoded as null.
 *   <li>Such a field is written if a default would otherwise replace it, such as a default argument of Kotlin. An
 *       {@code object} of Kotlin is decoded as its only instance.
 *   <li>Sets and maps are stored sorted, so they lose the order of insertion. A comparator fails with {@link CodecException}.
 *   <li>A value of a sealed type is stored with the simple name of its class.
 *   <li>To rename a class, keep its stored name with {@code @JsonTypeName}. For a field or an enum constant, use
 *       {@code @JsonProperty}.
 *   <li>An unknown class, field or constant fails with {@link CodecException}, like all other bad input.
 * </ul>
 *
 * <p>The methods throw {@link IllegalArgumentException} for a type or an annotation with which a value would not come
 * back whole. They inspect the whole type, so create each codec once. Codecs are thread-safe.
 */
public final class Jackson3Codec {
    private Jackson3Codec() {}

    /** Returns a codec for a class. */
    public static <T> Codec<T> of(Class<T> type) {
        return of(type, _ -> {});
    }

    /** Returns a codec for a type with arguments, such as {@code new TypeReference<List<Order>>() {}}. */
    public static <T> Codec<T> of(TypeReference<T> type) {
        return of(type, _ -> {});
    }

    /**
     * Returns a codec for a class, with further settings such as serializers or mix-ins. They override those of this class,
     * and must be equal on all replicas and clients.
     */
    public static <T> Codec<T> of(Class<T> type, Consumer<JsonMapper.Builder> settings) {
        return create(type, settings);
    }

    /** Returns a codec for a type with arguments, with further settings; see {@link #of(Class, Consumer)}. */
    public static <T> Codec<T> of(TypeReference<T> type, Consumer<JsonMapper.Builder> settings) {
        return create(type.getType(), settings);
    }

    private static <T> Codec<T> create(Type declared, Consumer<JsonMapper.Builder> settings) {
        JsonMapper.Builder builder = StrictMapper.builder();
        settings.accept(builder);
        JsonMapper mapper = builder.build();
        JavaType type = mapper.constructType(declared);
        var model = new MapperModel(mapper);
        Set<Class<?>> plainRecords = TypeCheck.check(model, type);
        ObjectWriter writer = mapper.writerFor(mapper.getTypeFactory().constructCollectionType(List.class, type))
                .with(new SetMarker());
        ObjectReader reader = mapper.readerFor(type);
        return new JsonCodec<T>(
                type.getRawClass(),
                TypeDescription.of(model, type),
                plainRecords,
                empty -> writer.withAttribute(EmptyFields.class, empty)::writeValueAsString,
                reader::readValue);
    }
}
