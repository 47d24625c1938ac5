// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson3;

import io.consenso.internal.json.TextForm;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleModule;

/** Registers each {@link TextForm} with Jackson, for values and for keys. */
final class TextForms {
    private TextForms() {}

    static SimpleModule module() {
        SimpleModule module = new SimpleModule("consenso-text-forms");
        for (TextForm<?> form : TextForm.ALL) {
            addValue(module, form);
            addKey(module, form);
        }
        TextForm.INTEGER_KEYS.forEach(form -> addKey(module, form));
        return module;
    }

    private static <T> void addValue(SimpleModule module, TextForm<T> form) {
        module.addSerializer(form.type(), new ValueSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator out, SerializationContext context) {
                out.writeString(form.format().apply(value));
            }
        });
        module.addDeserializer(form.type(), new ValueDeserializer<T>() {
            @Override
            public T deserialize(JsonParser in, DeserializationContext context) {
                return in.hasToken(JsonToken.VALUE_STRING)
                                || (form.isNumber() && in.currentToken().isNumeric())
                        ? form.parse().apply(in.getString())
                        : form.type().cast(context.handleUnexpectedToken(form.type(), in));
            }
        });
    }

    private static <T> void addKey(SimpleModule module, TextForm<T> form) {
        module.addKeySerializer(form.type(), new ValueSerializer<T>() {
            @Override
            public void serialize(T key, JsonGenerator out, SerializationContext context) {
                out.writeName(form.format().apply(key));
            }
        });
        module.addKeyDeserializer(form.type(), new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                return form.parseKey(key);
            }
        });
    }
}
