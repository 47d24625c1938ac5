// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import java.util.OptionalLong;

/** Formats epochs for scripts, for engines whose epoch numbers are not readable. */
public interface ScriptEpochs {
    /** Writes an epoch as a decimal number. */
    ScriptEpochs NUMBERS = new ScriptEpochs() {
        @Override
        public String write(long epoch) {
            return Long.toString(epoch);
        }

        @Override
        public OptionalLong read(String text) {
            return text.matches("\\d+") ? OptionalLong.of(Long.parseLong(text)) : OptionalLong.empty();
        }
    };

    /** Returns the epoch as one word. */
    String write(long epoch);

    /** Parses the result of {@link #write}. Returns empty if the text is not an epoch. */
    OptionalLong read(String text);
}
