// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConverterNotFoundException;

/**
 * Binds the defaults to a section of {@link ConsensoProperties} that has a value, but no keys. YAML has an empty value if the
 * keys are commented out, and the consenso command has the variable CONSENSO_TLS. {@link PropertyNames} reports other values.
 */
final class EmptySections extends AbstractBindHandler {
    EmptySections(BindHandler parent) {
        super(parent);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        Class<?> type = target.getType().toClass();
        if (error instanceof ConverterNotFoundException
                && type.isRecord()
                && type.getNestHost() == ConsensoProperties.class) {
            return new Binder(List.of()).bindOrCreate(name, target, null);
        }
        return super.onFailure(name, target, context, error);
    }
}
