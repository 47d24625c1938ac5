// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The pods of a StatefulSet as the wanted members of a group. */
@NullMarked
package io.consenso.kubernetes;

import org.jspecify.annotations.NullMarked;
