// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson2;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.consenso.internal.json.JsonCodec;
import java.io.IOException;
import java.util.Set;

/** Marks the arrays that are sets, so that {@link JsonCodec} sorts them, and shows it each container. */
final class SetMarker extends MinimalPrettyPrinter {
    private static final long serialVersionUID = 1L;

    @Override
    public void writeStartArray(JsonGenerator out) throws IOException {
        JsonCodec.requireStorableOrder(out.currentValue());
        out.writeRaw(out.currentValue() instanceof Set ? JsonCodec.SET_START : '[');
    }

    @Override
    public void writeStartObject(JsonGenerator out) throws IOException {
        JsonCodec.requireStorableOrder(out.currentValue());
        super.writeStartObject(out);
    }
}
