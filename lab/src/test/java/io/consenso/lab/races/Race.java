// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

/** Two uses of a field that nothing orders. At least one of them writes. */
record Race(String field, Use earlier, Use later) {
    @Override
    public String toString() {
        return field + " is " + earlier + ", and " + later;
    }
}
