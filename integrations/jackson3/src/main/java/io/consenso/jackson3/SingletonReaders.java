// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson3;

import io.consenso.internal.json.Singleton;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;

/** Decodes a {@link Singleton} as its only instance. */
final class SingletonReaders extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription.Supplier type, BeanDeserializerBuilder builder) {
        Singleton.of(type.getBeanClass())
                .ifPresent(singleton ->
                        builder.setValueInstantiator(resolving(builder.getValueInstantiator(), singleton)));
        return builder;
    }

    private static ValueInstantiator resolving(ValueInstantiator copies, Singleton singleton) {
        return new ValueInstantiator.Delegating(copies) {
            @Override
            public Object createUsingDefault(DeserializationContext context) {
                return singleton.resolve(super.createUsingDefault(context));
            }
        };
    }
}
