// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
/** Tests how a replica drives its engine and sends its messages. */
@NullMarked
package io.consenso.tests.runtime.loop;

import org.jspecify.annotations.NullMarked;
