// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.codecs;

import io.consenso.Codec;
import io.consenso.jackson3.Jackson3Codec;
import io.consenso.tests.codecs.Everything.Result;
import io.consenso.tests.codecs.Everything.Shape;
import java.net.URI;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

class Jackson3CodecTest extends JsonContract {
    @Override
    <T> Codec<T> codec(Class<T> type) {
        return Jackson3Codec.of(type);
    }

    @Override
    Codec<Result<Shape>> results() {
        return Jackson3Codec.of(new TypeReference<Result<Shape>>() {});
    }

    @Override
    Codec<Link> customized() {
        SimpleModule links = new SimpleModule("links").addSerializer(URI.class, new ValueSerializer<URI>() {
            @Override
            public void serialize(URI value, JsonGenerator out, SerializationContext context) {
                out.writeString(value.toASCIIString());
            }
        });
        return Jackson3Codec.of(
                Link.class,
                mapper -> mapper.addModule(links).propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE));
    }
}
