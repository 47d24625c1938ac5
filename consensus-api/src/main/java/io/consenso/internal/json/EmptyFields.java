// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.json;

/** Decides about the empty fields that Jackson omits. */
@FunctionalInterface
public interface EmptyFields {
    /** Returns whether to write the field with this stored name nevertheless. */
    boolean mustWrite(Class<?> owner, String name);
}
