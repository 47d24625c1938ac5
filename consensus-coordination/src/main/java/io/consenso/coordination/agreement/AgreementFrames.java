// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.agreement;

import io.consenso.Bytes;

/**
 * Describes frames of the agreement algorithms.
 *
 * @deprecated Use {@link Agreement#describe}.
 */
@Deprecated
public final class AgreementFrames {
    private AgreementFrames() {}

    public static String describe(Bytes frame) {
        return Agreement.describe(frame);
    }
}
