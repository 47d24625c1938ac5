// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.jackson2;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.consenso.internal.json.JsonCodec;
import java.io.IOException;
import java.util.Set;

/** Marks the arrays that are sets, so that {@link JsonCodec} sorts them. */
final class SetMarker extends MinimalPrettyPrinter {
    private static final long serialVersionUID = 1L;

    @Override
    public void writeStartArray(JsonGenerator out) throws IOException {
        out.writeRaw(out.currentValue() instanceof Set ? JsonCodec.SET_START : '[');
    }
}
