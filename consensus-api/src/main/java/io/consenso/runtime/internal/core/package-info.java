// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** The path of a command and of a read, in the packages below this one. The core imports no feature. */
@NullMarked
package io.consenso.runtime.internal.core;

import org.jspecify.annotations.NullMarked;
