// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson3;

import io.consenso.internal.json.JsonCodec;
import java.util.Set;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.MinimalPrettyPrinter;

/** Marks the arrays that are sets, so that {@link JsonCodec} sorts them. */
final class SetMarker extends MinimalPrettyPrinter {
    private static final long serialVersionUID = 1L;

    @Override
    public void writeStartArray(JsonGenerator out) {
        out.writeRaw(out.currentValue() instanceof Set ? JsonCodec.SET_START : '[');
    }
}
