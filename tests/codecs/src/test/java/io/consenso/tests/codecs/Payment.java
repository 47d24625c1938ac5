// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.codecs;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;

/** Has defaults for missing fields, like a data class of Kotlin. The default of the tax depends on the fee. */
record Payment(long fee, long tax, boolean isPaid) {
    static final Payment FREE = new Payment(0, 0, false);

    @JsonCreator
    static Payment of(
            @JsonProperty("fee") Long fee, @JsonProperty("tax") Long tax, @JsonProperty("isPaid") boolean isPaid) {
        long charged = fee == null ? 150 : fee;
        return new Payment(charged, tax == null ? charged / 10 : tax, isPaid);
    }
}
