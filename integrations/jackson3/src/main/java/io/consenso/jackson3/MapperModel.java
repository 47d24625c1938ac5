// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson3;

import io.consenso.internal.json.TypeModel;
import java.io.StringWriter;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.ser.PropertyWriter;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.ser.jackson.JsonValueSerializer;
import tools.jackson.databind.ser.std.ToEmptyObjectSerializer;

/** Reads from the serializers and deserializers of a mapper how it treats a type. */
final class MapperModel implements TypeModel<JavaType> {
    private final JsonMapper mapper;
    private final SerializationContext serializers;
    private final DeserializationContext deserializers;

    MapperModel(JsonMapper mapper) {
        this.mapper = mapper;
        // A mapper hands out its contexts only with a generator or a parser.
        try (JsonGenerator out = mapper.createGenerator(new StringWriter());
                JsonParser in = mapper.createParser("")) {
            serializers = (SerializationContext) out.objectWriteContext();
            deserializers = (DeserializationContext) in.objectReadContext();
        }
    }

    @Override
    public Class<?> raw(JavaType type) {
        return type.getRawClass();
    }

    @Override
    public List<Subtype<JavaType>> hierarchy(JavaType type) {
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
    public Writer writer(JavaType type) {
        ValueSerializer<?> serializer = serializers.findValueSerializer(type);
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
    public Optional<JavaType> key(JavaType type) {
        if (!type.isMapLikeType()) {
            return Optional.empty();
        }
        ValueSerializer<?> serializer = serializers.findKeySerializer(type.getKeyType(), null);
        boolean isChosen = serializer instanceof JsonValueSerializer || !isOfJackson(serializer.getClass());
        return isChosen ? Optional.empty() : Optional.of(type.getKeyType());
    }

    @Override
    public List<Field<JavaType>> writtenFields(JavaType type) {
        List<Field<JavaType>> fields = new ArrayList<>();
        serializers.findValueSerializer(type).properties().forEachRemaining(property -> fields.add(field(property)));
        return fields;
    }

    @Override
    public Set<String> readFields(JavaType type) {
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
    public Optional<Member> creator(JavaType type) {
        return deserializers.findNonContextualValueDeserializer(type) instanceof BeanDeserializerBase bean
                ? Optional.ofNullable(bean.getValueInstantiator().getWithArgsCreator())
                        .map(creator -> creator.getMember())
                : Optional.empty();
    }

    @Override
    public boolean canCreate(JavaType type) {
        // This call also fails if nothing reads the keys of a map.
        deserializers.findRootValueDeserializer(type);
        ValueDeserializer<?> deserializer = deserializers.findNonContextualValueDeserializer(type);
        return deserializer instanceof BeanDeserializerBase bean
                ? bean.getValueInstantiator().canInstantiate()
                : !(deserializer instanceof AbstractDeserializer);
    }

    @Override
    public String text(JavaType type, Object value) {
        return mapper.writerFor(type).writeValueAsString(value);
    }

    @Override
    public Object copy(JavaType type, Object value) {
        return mapper.readValue(text(type, value), type);
    }

    private BeanDescription describe(JavaType type) {
        return serializers.introspectBeanDescription(type);
    }

    private static Field<JavaType> field(PropertyWriter property) {
        boolean isChosen = property.getAnnotation(JsonSerialize.class) != null;
        return new Field<>(property.getName(), isChosen ? Optional.empty() : Optional.of(property.getType()));
    }

    private static boolean isOfJackson(Class<?> type) {
        return type.getName().startsWith("tools.jackson.");
    }
}
