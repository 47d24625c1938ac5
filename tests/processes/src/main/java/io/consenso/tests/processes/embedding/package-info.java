// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests the library as a part of another application: with other versions of its dependencies, and in class loaders. */
@NullMarked
package io.consenso.tests.processes.embedding;

import org.jspecify.annotations.NullMarked;
