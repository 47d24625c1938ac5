// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.store;

/** Every moment from the first point to the last one can be restored. */
public record RestorableRange(LogPoint first, LogPoint last) {
    @Override
    public String toString() {
        return "from " + (first.index() == 0 ? "the beginning" : first) + " to " + last;
    }
}
