// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson3;

import io.consenso.internal.json.JsonCodec;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.MinimalPrettyPrinter;

/** Marks the arrays that are sets, so that {@link JsonCodec} sorts them, and shows it each container. */
final class SetMarker extends MinimalPrettyPrinter {
    private static final long serialVersionUID = 1L;

    @Override
    public void writeStartArray(JsonGenerator out) {
        JsonCodec.requireStorableOrder(out.currentValue());
        out.writeRaw(out.currentValue() instanceof Set ? JsonCodec.SET_START : '[');
    }

    @Override
    public void writeStartObject(JsonGenerator out) {
        JsonCodec.requireStorableOrder(out.currentValue());
        super.writeStartObject(out);
    }
}
