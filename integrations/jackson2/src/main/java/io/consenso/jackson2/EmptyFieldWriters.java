// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson2;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import io.consenso.internal.json.EmptyFields;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Lets {@link EmptyFields} decide about each field that Jackson omits. */
final class EmptyFieldWriters extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription type, List<BeanPropertyWriter> fields) {
        // A copy would lose the behavior of a subclass.
        return fields.stream()
                .map(field ->
                        field.getClass() == BeanPropertyWriter.class ? new Writer(field, field.getFullName()) : field)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static final class Writer extends BeanPropertyWriter {
        private static final long serialVersionUID = 1L;

        Writer(BeanPropertyWriter field, PropertyName name) {
            super(field, name);
        }

        @Override
        protected BeanPropertyWriter _new(PropertyName name) {
            return new Writer(this, name);
        }

        @Override
        public void serializeAsField(Object owner, JsonGenerator out, SerializerProvider context) throws Exception {
            int written = out.getOutputContext().getEntryCount();
            super.serializeAsField(owner, out, context);
            if (out.getOutputContext().getEntryCount() == written
                    && context.getAttribute(EmptyFields.class) instanceof EmptyFields empty
                    && empty.mustWrite(owner.getClass(), getName())) {
                out.writeFieldName(getName());
                Object value = get(owner);
                if (value == null) {
                    out.writeNull();
                } else if (hasSerializer()) {
                    getSerializer().serialize(value, out, context);
                } else {
                    context.findPrimaryPropertySerializer(value.getClass(), this)
                            .serialize(value, out, context);
                }
            }
        }
    }
}
