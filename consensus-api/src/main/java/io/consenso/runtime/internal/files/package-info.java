// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps a state in files, and its snapshots as directories: captures, stores, fetches and checks them. */
@NullMarked
package io.consenso.runtime.internal.files;

import org.jspecify.annotations.NullMarked;
