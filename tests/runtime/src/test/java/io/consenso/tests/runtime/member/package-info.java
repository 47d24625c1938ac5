// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests how a group is founded, and who belongs to it. */
@NullMarked
package io.consenso.tests.runtime.member;

import org.jspecify.annotations.NullMarked;
