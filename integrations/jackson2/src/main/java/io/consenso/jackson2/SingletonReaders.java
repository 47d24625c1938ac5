// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson2;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import io.consenso.internal.json.Singleton;
import java.io.IOException;

/** Decodes a {@link Singleton} as its only instance. */
final class SingletonReaders extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription type, BeanDeserializerBuilder builder) {
        Singleton.of(type.getBeanClass())
                .ifPresent(singleton ->
                        builder.setValueInstantiator(resolving(builder.getValueInstantiator(), singleton)));
        return builder;
    }

    private static ValueInstantiator resolving(ValueInstantiator copies, Singleton singleton) {
        return new ValueInstantiator.Delegating(copies) {
            private static final long serialVersionUID = 1L;

            @Override
            public Object createUsingDefault(DeserializationContext context) throws IOException {
                return singleton.resolve(super.createUsingDefault(context));
            }
        };
    }
}
