// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.codec;

import java.util.List;

/** A codec of the library that describes its bytes for the manifest of a state. Manifests store these descriptions. */
public interface DescribedCodec {
    /** Returns the name of the format, such as {@code json}. */
    String kind();

    /** Returns the type of the values, followed by all types within it. Returns none unless the format is JSON. */
    default List<StoredType> types() {
        return List.of();
    }
}
