// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.codecs;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.consenso.Codec;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.tests.codecs.Everything.Result;
import io.consenso.tests.codecs.Everything.Shape;
import java.io.IOException;
import java.net.URI;

class Jackson2CodecTest extends JsonContract {
    @Override
    <T> Codec<T> codec(Class<T> type) {
        return Jackson2Codec.of(type);
    }

    @Override
    Codec<Result<Shape>> results() {
        return Jackson2Codec.of(new TypeReference<Result<Shape>>() {});
    }

    @Override
    Codec<Link> customized() {
        SimpleModule links = new SimpleModule("links").addSerializer(URI.class, new JsonSerializer<URI>() {
            @Override
            public void serialize(URI value, JsonGenerator out, SerializerProvider context) throws IOException {
                out.writeString(value.toASCIIString());
            }
        });
        return Jackson2Codec.of(
                Link.class,
                mapper -> mapper.addModule(links).propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE));
    }
}
