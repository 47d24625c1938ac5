// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson2;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.consenso.internal.json.TextForm;
import java.io.IOException;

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
        module.addSerializer(form.type(), new JsonSerializer<T>() {
            @Override
            public void serialize(T value, JsonGenerator out, SerializerProvider context) throws IOException {
                out.writeString(form.format().apply(value));
            }
        });
        module.addDeserializer(form.type(), new JsonDeserializer<T>() {
            @Override
            public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
                return in.hasToken(JsonToken.VALUE_STRING)
                                || (form.isNumber() && in.currentToken().isNumeric())
                        ? form.parse().apply(in.getText())
                        : form.type().cast(context.handleUnexpectedToken(form.type(), in));
            }
        });
    }

    private static <T> void addKey(SimpleModule module, TextForm<T> form) {
        module.addKeySerializer(form.type(), new JsonSerializer<T>() {
            @Override
            public void serialize(T key, JsonGenerator out, SerializerProvider context) throws IOException {
                out.writeFieldName(form.format().apply(key));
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
