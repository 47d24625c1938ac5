// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.codec;

import io.consenso.Bytes;
import java.util.List;
import java.util.Set;

/** A codec of the library that describes its bytes for the manifest of a state. Manifests store these descriptions. */
public interface DescribedCodec {
    /** Returns the name of the format, such as {@code json}. */
    String kind();

    /** Returns the type of the values, followed by all types within it. Returns none unless the format is JSON. */
    default List<StoredType> types() {
        return List.of();
    }

    /** A field of the type at this position of {@link #types}. */
    record Member(int position, String name) {}

    /**
     * Returns whether the codec would write these bytes again for their value, if it never left out these fields. Throws if
     * it cannot decode the bytes.
     */
    default boolean hasFields(Bytes stored, Set<Member> fields) {
        return false;
    }
}
