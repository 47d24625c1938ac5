// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests state machines whose state is in files. */
@NullMarked
package io.consenso.tests.runtime.files;

import org.jspecify.annotations.NullMarked;
