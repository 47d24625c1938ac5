// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Decides who belongs to a group: formation, storage ids, changes of the members, and their common version. */
@NullMarked
package io.consenso.runtime.internal.member;

import org.jspecify.annotations.NullMarked;
