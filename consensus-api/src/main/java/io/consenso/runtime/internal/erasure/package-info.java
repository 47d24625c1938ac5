// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Removes earlier commands and deleted data from the files of all members. */
@NullMarked
package io.consenso.runtime.internal.erasure;

import org.jspecify.annotations.NullMarked;
