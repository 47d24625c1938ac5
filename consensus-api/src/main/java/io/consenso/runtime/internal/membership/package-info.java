// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Changes the members of a group, and replaces lost storages. */
@NullMarked
package io.consenso.runtime.internal.membership;

import org.jspecify.annotations.NullMarked;
