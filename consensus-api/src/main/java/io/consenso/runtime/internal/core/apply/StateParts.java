// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.wire.EntryCodec;
import java.util.List;

/** The parts of one state, in their order. They are set once, before anything is restored or applied. */
final class StateParts {
    StatePart[] all = {};
    StatePart[] ofCommands = {};

    void register(List<StatePart> parts) {
        all = parts.toArray(StatePart[]::new);
        ofCommands = parts.stream().filter(StatePart::seesCommands).toArray(StatePart[]::new);
    }

    /** Returns the parts that see this entry. */
    StatePart[] of(EntryCodec.Batch batch) {
        return batch.blocks().isEmpty() ? all : ofCommands;
    }
}
