// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson2;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.consenso.Codec;
import io.consenso.CodecException;
import io.consenso.internal.codec.LegacyEncoding;
import io.consenso.internal.json.EmptyFields;
import io.consenso.internal.json.JsonCodec;
import io.consenso.internal.json.TypeCheck;
import io.consenso.internal.json.TypeDescription;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Creates codecs that store records as JSON. Equal values give equal bytes in every JVM, and the same bytes as with
 * Jackson 3.
 *
 * <pre>{@code
 * sealed interface Order {}
 * record Buy(String item, int count) implements Order {}
 *
 * Codec<Order> orders = Jackson2Codec.of(Order.class);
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
 *
 * <p>Among the refused types are {@code Object}, {@code LinkedHashMap}, a class with setters, and two records with one
 * stored name. {@code JsonIgnoreProperties(ignoreUnknown = true)} is refused, too. A priority queue cannot be encoded.
 */
public final class Jackson2Codec {
    private Jackson2Codec() {}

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
        return new JsonCodec<T>(
                type.getRawClass(),
                TypeDescription.of(model, type),
                plainRecords,
                empty -> writer.withAttribute(EmptyFields.class, empty)::writeValueAsString,
                reader(mapper, type));
    }

    /** Some deserializers, such as that for Kotlin's value classes, read a part with the parser's mapper. Tokens follow it. */
    private static <T> Codec.Conversion<String, T> reader(JsonMapper mapper, JavaType type) {
        ObjectReader reader = mapper.readerFor(type);
        var ofParts = mapper.copy().disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        return text -> {
            try (JsonParser in = reader.createParser(text)) {
                in.setCodec(LegacyEncoding.isActive() ? mapper : ofParts);
                return reader.readValue(in);
            }
        };
    }
}
