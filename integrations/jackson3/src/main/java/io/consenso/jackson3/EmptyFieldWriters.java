// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson3;

import io.consenso.internal.json.EmptyFields;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/** Lets {@link EmptyFields} decide about each field that Jackson omits. */
final class EmptyFieldWriters extends ValueSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription.Supplier type, List<BeanPropertyWriter> fields) {
        // A copy would lose the behavior of a subclass.
        return fields.stream()
                .map(field ->
                        field.getClass() == BeanPropertyWriter.class ? new Writer(field, field.getFullName()) : field)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static final class Writer extends BeanPropertyWriter {
        Writer(BeanPropertyWriter field, PropertyName name) {
            super(field, name);
        }

        @Override
        protected BeanPropertyWriter _new(PropertyName name) {
            return new Writer(this, name);
        }

        @Override
        public void serializeAsProperty(Object owner, JsonGenerator out, SerializationContext context)
                throws Exception {
            int written = out.streamWriteContext().getEntryCount();
            super.serializeAsProperty(owner, out, context);
            if (out.streamWriteContext().getEntryCount() == written
                    && context.getAttribute(EmptyFields.class) instanceof EmptyFields empty
                    && empty.mustWrite(owner.getClass(), getName())) {
                out.writeName(getName());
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
