// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The rules of stored JSON, which the modules for Jackson 2 and 3 share. Needs no library of JSON. */
@NullMarked
package io.consenso.internal.json;

import org.jspecify.annotations.NullMarked;
