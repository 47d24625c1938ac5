// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson2;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.ser.PropertyWriter;
import com.fasterxml.jackson.databind.ser.impl.UnknownSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.JsonValueSerializer;
import com.fasterxml.jackson.databind.ser.std.ToEmptyObjectSerializer;
import io.consenso.internal.json.TypeModel;
import java.io.IOException;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads from the serializers and deserializers of a mapper how it treats a type. */
final class MapperModel implements TypeModel<JavaType> {
    private final JsonMapper mapper;
    private final SerializerProvider serializers;
    private final DeserializationContext deserializers;

    MapperModel(JsonMapper mapper) {
        this.mapper = mapper;
        serializers = mapper.getSerializerProviderInstance();
        deserializers = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig());
    }

    @Override
    public Class<?> raw(JavaType type) {
        return type.getRawClass();
    }

    @Override
    public List<Subtype<JavaType>> hierarchy(JavaType type) throws IOException {
        if (serializers.findTypeSerializer(type) == null) {
            return List.of();
        }
        var config = serializers.getConfig();
        return config
                .getSubtypeResolver()
                .collectAndResolveSubtypesByClass(config, describe(type).getClassInfo())
                .stream()
                .filter(named -> type.isTypeOrSuperTypeOf(named.getType()))
                .map(named ->
                        new Subtype<>(named.getName(), serializers.constructSpecializedType(type, named.getType())))
                .toList();
    }

    @Override
    public Writer writer(JavaType type) throws IOException {
        JsonSerializer<?> serializer = serializers.findValueSerializer(type);
        if (!isOfJackson(serializer.getClass())) {
            return Writer.APPLICATION;
        } else if (serializer instanceof JsonValueSerializer || type.getContentType() != null) {
            return Writer.CONTENT;
        } else if (raw(type).getName().startsWith("java.") || isOfJackson(raw(type))) {
            return Writer.LIBRARY;
        }
        boolean hasFields = serializer instanceof BeanSerializerBase
                || serializer instanceof UnknownSerializer
                || serializer instanceof ToEmptyObjectSerializer;
        return hasFields ? Writer.FIELDS : Writer.APPLICATION;
    }

    @Override
    public JavaType content(JavaType type) {
        return type.getContentType() != null
                ? type.getContentType()
                : describe(type).findJsonValueAccessor().getType();
    }

    @Override
    public Optional<JavaType> key(JavaType type) throws IOException {
        if (!type.isMapLikeType()) {
            return Optional.empty();
        }
        JsonSerializer<?> serializer = serializers.findKeySerializer(type.getKeyType(), null);
        boolean isChosen = serializer instanceof JsonValueSerializer || !isOfJackson(serializer.getClass());
        return isChosen ? Optional.empty() : Optional.of(type.getKeyType());
    }

    @Override
    public List<Field<JavaType>> writtenFields(JavaType type) throws IOException {
        List<Field<JavaType>> fields = new ArrayList<>();
        serializers.findValueSerializer(type).properties().forEachRemaining(property -> fields.add(field(property)));
        return fields;
    }

    @Override
    public Set<String> readFields(JavaType type) throws IOException {
        Set<String> names = new HashSet<>();
        if (deserializers.findNonContextualValueDeserializer(type) instanceof BeanDeserializerBase bean) {
            bean.creatorProperties().forEachRemaining(property -> names.add(property.getName()));
        } else {
            // A deserializer of the application does not tell what it reads.
            writtenFields(type).forEach(field -> names.add(field.name()));
        }
        return names;
    }

    @Override
    public Optional<Member> creator(JavaType type) throws IOException {
        return deserializers.findNonContextualValueDeserializer(type) instanceof BeanDeserializerBase bean
                ? Optional.ofNullable(bean.getValueInstantiator().getWithArgsCreator())
                        .map(creator -> creator.getMember())
                : Optional.empty();
    }

    @Override
    public boolean canCreate(JavaType type) throws IOException {
        // This call also fails if nothing reads the keys of a map.
        deserializers.findRootValueDeserializer(type);
        JsonDeserializer<?> deserializer = deserializers.findNonContextualValueDeserializer(type);
        return deserializer instanceof BeanDeserializerBase bean
                ? bean.getValueInstantiator().canInstantiate()
                : !(deserializer instanceof AbstractDeserializer);
    }

    @Override
    public String text(JavaType type, Object value) throws IOException {
        return mapper.writerFor(type).writeValueAsString(value);
    }

    @Override
    public Object copy(JavaType type, Object value) throws IOException {
        return mapper.readValue(text(type, value), type);
    }

    private BeanDescription describe(JavaType type) {
        return serializers.getConfig().introspect(type);
    }

    private static Field<JavaType> field(PropertyWriter property) {
        boolean isChosen = property.getAnnotation(JsonSerialize.class) != null;
        return new Field<>(property.getName(), isChosen ? Optional.empty() : Optional.of(property.getType()));
    }

    private static boolean isOfJackson(Class<?> type) {
        return type.getName().startsWith("com.fasterxml.jackson.");
    }
}
